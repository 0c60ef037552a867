cypher_deps = [graph_dep, operations_dep]
cypher_lib = static_library('waggle_cypher',
  custom_target(kwargs: async_unit, output: 'cypher.unity.cpp', input: [
    'batches.cpp', 'execution.cpp', 'graph_copy.cpp', 'graph_migration.cpp', 'graph_session.cpp', 'graph_writes.cpp', 'paused_thread.cpp',
    'query_failure.cpp', 'replay.cpp', 'statements.cpp', 'transactions.cpp', 'vector_candidates.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: cypher_deps)
cypher_dep = declare_dependency(link_with: cypher_lib, dependencies: cypher_deps)
