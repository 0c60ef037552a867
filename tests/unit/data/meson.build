t = executable('test_data',
  custom_target(kwargs: async_unit, output: 'test_data.unity.cpp', input: [
    'test_build_pool.cpp', 'test_dropped_shard.cpp', 'test_memory_waits.cpp', 'test_reclaim_plan.cpp',
    'test_segment_transfer.cpp', 'test_shard_loader.cpp']),
  dependencies: [data_dep, replication_dep, test_dep], include_directories: root_inc)
test('data', t, workdir: meson.project_source_root())
