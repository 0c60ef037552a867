t = executable('test_replication',
  custom_target(kwargs: async_unit, output: 'test_replication.unity.cpp', input: [
    'test_group_commit.cpp', 'test_stopping.cpp', 'test_write_queue.cpp', 'test_write_window.cpp']),
  dependencies: [replication_dep, test_dep],
  include_directories: root_inc)
test('replication', t)
