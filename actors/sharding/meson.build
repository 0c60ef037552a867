spread_lib = static_library('waggle_spread',
  custom_target(kwargs: async_unit, output: 'spread.unity.cpp', input: [
    'shard_calls.cpp', 'shard_host.cpp', 'shard_lines.cpp', 'shard_wire.cpp', 'spread_collections.cpp',
    'spread_writer.cpp', 'spreader.cpp']),
  include_directories: root_inc, dependencies: peers_dep)
spread_dep = declare_dependency(link_with: spread_lib, dependencies: peers_dep)
