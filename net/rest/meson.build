# Reading request bodies needs no node: a library of its own, for tests and fuzzers.
rest_requests_lib = static_library('waggle_rest_requests',
  custom_target(kwargs: core_unit, output: 'rest_requests.unity.cpp', input: [
    'member_names.cpp', 'request_shape.cpp',
    'search_request.cpp', 'text_chunks.cpp', 'text_request.cpp']),
  include_directories: root_inc, dependencies: [json_dep, text_dep])
rest_requests_dep = declare_dependency(link_with: rest_requests_lib, dependencies: [json_dep, text_dep])
rest_deps = [rest_requests_dep, audit_dep, client_dep, peers_dep, identity_dep, config_dep,
  metrics_dep, tenancy_dep, metering_dep]
rest_lib = static_library('waggle_rest',
  custom_target(kwargs: hot_unit, output: 'pipeline.unity.cpp', input: [
    'audit_trail.cpp', 'handler.cpp', 'open_stream.cpp', 'pipeline.cpp', 'pipeline_records.cpp', 'route_caller.cpp',
    'route_place.cpp', 'route_table.cpp', 'routes.cpp', 'node_lines.cpp', 'server.cpp', 'tenant_gates.cpp',
    'request_scope.cpp']),
  custom_target(kwargs: async_unit, output: 'points.unity.cpp', input: [
    'collections.cpp', 'expiry.cpp', 'insert.cpp', 'shapes.cpp', 'transfer.cpp', 'vector_pages.cpp', 'vectors.cpp',
    'write_support.cpp', 'chunked_texts.cpp']),
  custom_target(kwargs: async_unit, output: 'search.unity.cpp', input: [
    'discovery.cpp', 'growth.cpp', 'openapi.cpp', 'route_schemas.cpp', 'schema_notation.cpp', 'search.cpp',
    'search_support.cpp', 'route_shapes.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: rest_deps)
rest_dep = declare_dependency(link_with: rest_lib, dependencies: rest_deps)
