vectorizer_lib = static_library('waggle_vectorizer',
  custom_target(kwargs: async_unit, output: 'vectorizer.unity.cpp', input: [
    'collection_routes.cpp', 'hits.cpp', 'routes.cpp', 'search_bodies.cpp', 'search_routes.cpp', 'write_routes.cpp']),
  include_directories: root_inc, dependencies: rest_dep)
vectorizer_dep = declare_dependency(link_with: vectorizer_lib, dependencies: rest_dep)
