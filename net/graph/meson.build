graph_front_deps = [cypher_dep, packstream_dep, rest_dep]
graph_front_lib = static_library('waggle_graph_front',
  custom_target(kwargs: async_unit, output: 'graph_front.unity.cpp', input: [
    'agent_tools.cpp', 'cypher.cpp', 'entities.cpp', 'entity_request.cpp', 'ingest.cpp', 'json_values.cpp', 'knn_traverse.cpp',
    'result_formats.cpp', 'routes.cpp', 'schema.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: graph_front_deps)
graph_front_dep = declare_dependency(link_with: graph_front_lib, dependencies: graph_front_deps)
