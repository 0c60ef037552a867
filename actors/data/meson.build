data_lib = static_library('waggle_data',
  custom_target(kwargs: async_unit, output: 'data.unity.cpp', input: [
    'collection_reader.cpp', 'collection_shards.cpp', 'collection_state.cpp', 'delta_queue.cpp', 'disk_mode.cpp', 'reclaim_plan.cpp', 'segment_transfer.cpp',
    'shard_builder.cpp', 'live_rows.cpp', 'shard_loader.cpp', 'shard_memory.cpp', 'shard_state.cpp', 'shared_vectors.cpp',
    'build_schedule.cpp', 'entry_proposer.cpp', 'segment_vectors.cpp', 'write_size.cpp', 'write_split.cpp', 'write_throttle.cpp']),
  'update_scan.cpp',
  include_directories: root_inc, dependencies: [protocol_dep, shard_dep, log_dep])
data_dep = declare_dependency(link_with: data_lib, dependencies: [protocol_dep, shard_dep, log_dep])
