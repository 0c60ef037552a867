t = executable('test_raft',
  custom_target(kwargs: core_unit, output: 'test_raft.unity.cpp', input: [
    'test_offline_log.cpp', 'test_raft_cluster.cpp', 'test_raft_core.cpp', 'test_raft_leadership.cpp',
    'test_raft_keepalive.cpp', 'test_raft_safety.cpp', 'test_raft_schedule.cpp', 'test_raft_storage.cpp']),
  dependencies: [raft_core_dep, raft_dep, test_dep], include_directories: root_inc)
test('raft', t, timeout: 120)
