packstream_lib = static_library('waggle_packstream',
  custom_target(kwargs: core_unit, output: 'packstream.unity.cpp', input: ['packstream.cpp', 'wire.cpp']),
  include_directories: root_inc, dependencies: [base_dep, graph_query_dep])
packstream_dep = declare_dependency(link_with: packstream_lib, dependencies: [base_dep, graph_query_dep])
