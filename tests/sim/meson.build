sim = executable('sim',
  custom_target(kwargs: async_unit, output: 'sim.unity.cpp', input: [
    'client.cpp', 'consensus_checks.cpp', 'control_plane.cpp', 'disk.cpp', 'main.cpp', 'member.cpp',
    'member_staging.cpp', 'truth.cpp', 'world.cpp', 'zone_world.cpp']),
  dependencies: [mimalloc_dep, replication_dep, control_dep, raft_dep], include_directories: root_inc)
test('simulator', sim, args: ['--seconds', '30'], timeout: 120)
test('simulator replays', sim, args: ['--twice', '--seconds', '10'], timeout: 120)
test('simulator loses a zone', sim, args: ['--zones'], timeout: 300)
foreach mutant : ['no-fsync', 'early-answer', 'no-fence', 'no-owner-check', 'double-apply', 'own-group', 'no-witness',
                  'misplaced-members', 'own-timeout-lease', 'second-vote', 'shown-steps', 'no-zones']
  test('simulator finds ' + mutant, sim, args: ['--mutant', mutant, '--seconds', '300'], timeout: 400, suite: 'full')
endforeach
subdir('manifests')
