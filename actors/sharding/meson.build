sharding_deps = [client_dep, control_dep, jobs_dep]
sharding_lib = static_library('waggle_sharding',
  custom_target(kwargs: async_unit, output: 'sharding.unity.cpp', input: [
    'change_page.cpp', 'shard_calls.cpp', 'shard_host.cpp', 'shard_lines.cpp', 'shard_wire.cpp', 'spread_collections.cpp',
    'shard_retention.cpp', 'snapshot_copy.cpp', 'spread_writer.cpp', 'spreader.cpp', 'spreader_copy.cpp',
    'write_gate.cpp']),
  include_directories: root_inc, dependencies: sharding_deps)
sharding_dep = declare_dependency(link_with: sharding_lib, dependencies: sharding_deps)
