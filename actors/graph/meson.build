# The chain needs no node: a library of its own, for tests.
version_chain_lib = static_library('waggle_version_chain',
  custom_target(kwargs: core_unit, output: 'version_chain.unity.cpp', input: ['version_chain.cpp']),
  include_directories: root_inc, dependencies: graph_store_dep)
version_chain_dep = declare_dependency(link_with: version_chain_lib, dependencies: graph_store_dep)
graph_deps = [data_dep, version_chain_dep]
graph_lib = static_library('waggle_graph',
  custom_target(kwargs: async_unit, output: 'graph.unity.cpp', input: [
    'pending_memory.cpp', 'plan_cache.cpp', 'running_statements.cpp', 'tenant_graph.cpp',
    'transaction_table.cpp', 'writer_lock.cpp']),
  include_directories: root_inc, dependencies: graph_deps)
graph_dep = declare_dependency(link_with: graph_lib, dependencies: graph_deps)
