# Reading requests needs no node: a library of its own, for tests and fuzzers.
graphql_requests_lib = static_library('waggle_graphql_requests',
  custom_target(kwargs: core_unit, output: 'graphql_requests.unity.cpp', input: ['exchange.cpp', 'served_schema.cpp']),
  include_directories: root_inc, dependencies: [graphql_dep, http_reading_dep])
graphql_requests_dep = declare_dependency(link_with: graphql_requests_lib, dependencies: [graphql_dep, http_reading_dep])
graphql_front_lib = static_library('waggle_graphql_front',
  custom_target(kwargs: async_unit, output: 'graphql_front.unity.cpp', input: [
    'collection_fields.cpp', 'field_arguments.cpp', 'page.cpp', 'point_fields.cpp', 'root_fields.cpp', 'routes.cpp',
    'search_fields.cpp']),
  include_directories: root_inc, dependencies: [graphql_requests_dep, rest_dep])
graphql_front_dep = declare_dependency(link_with: graphql_front_lib, dependencies: [graphql_requests_dep, rest_dep])
