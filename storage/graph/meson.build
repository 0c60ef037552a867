graph_store_deps = [graph_query_dep, apply_dep, text_dep]
graph_store_lib = static_library('waggle_graph_store',
  custom_target(kwargs: core_unit, output: 'graph_store.unity.cpp', input: [
    'analyzers.cpp', 'commit.cpp', 'embedding_points.cpp', 'entity_codec.cpp', 'external_ids.cpp', 'loader.cpp', 'property_codec.cpp',
    'schema.cpp']),
  include_directories: root_inc, dependencies: graph_store_deps)
graph_store_dep = declare_dependency(link_with: graph_store_lib, dependencies: graph_store_deps)
