manifest_model = executable('manifest-model',
  custom_target(kwargs: core_unit, output: 'manifest_model.unity.cpp', input: [
    'main.cpp', 'node.cpp', 'oracle.cpp', 'part_store.cpp', 'run.cpp', 'state.cpp', 'transfer.cpp', 'upkeep.cpp',
    'workload.cpp']),
  dependencies: [mimalloc_dep, raft_core_dep], include_directories: root_inc)
test('manifest model', manifest_model, args: ['--runs', '40'], timeout: 120)
test('manifest model, more seeds', manifest_model, args: ['--seed', '41', '--runs', '400'], timeout: 600, suite: 'full')
foreach mutant : ['no-file-sync', 'no-store-sync', 'unverified-file', 'trusts-leader', 'forgets-snapshots',
                  'early-install', 'recipes-stay-home', 'unguarded-patch']
  test('manifest model finds ' + mutant, manifest_model, args: ['--mutant', mutant, '--runs', '400'], timeout: 600,
    suite: 'full')
endforeach
