t = executable('test_graph_query',
  custom_target(kwargs: core_unit, output: 'test_graph_query.unity.cpp', input: [
    'test_compile_budget.cpp', 'test_persistent_map.cpp', 'test_graph_snapshots.cpp', 'test_memory_graph.cpp',
    'test_persistent_array.cpp']),
  dependencies: [graph_query_dep, test_dep, threads_dep], include_directories: root_inc)
test('graph_query', t)
