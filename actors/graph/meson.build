graph_deps = [data_dep, graph_store_dep]
graph_lib = static_library('waggle_graph',
  custom_target(kwargs: async_unit, output: 'graph.unity.cpp', input: [
    'plan_cache.cpp', 'tenant_graph.cpp', 'transaction_table.cpp', 'version_chain.cpp', 'writer_lock.cpp']),
  include_directories: root_inc, dependencies: graph_deps)
graph_dep = declare_dependency(link_with: graph_lib, dependencies: graph_deps)
