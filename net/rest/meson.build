# Reading request bodies needs no node: a library of its own, for tests and fuzzers.
rest_requests_lib = static_library('waggle_rest_requests',
  custom_target(kwargs: core_unit, output: 'rest_requests.unity.cpp', input: [
    'client_hints.cpp', 'request_shape.cpp', 'query_decoder.cpp', 'search_decoders.cpp', 'text_request.cpp',
    'value_maps.cpp', 'write_forms.cpp']),
  'form_reader.cpp',
  include_directories: root_inc, dependencies: [auth_dep, json_dep, query_dep, text_dep])
rest_requests_dep = declare_dependency(link_with: rest_requests_lib, dependencies: [json_dep, query_dep, text_dep])
rest_deps = [rest_requests_dep, audit_dep, operations_dep, documents_dep, peers_dep, identity_dep, config_dep,
  markdown_fields_dep, metrics_dep, tenancy_dep, metering_dep]
rest_lib = static_library('waggle_rest',
  custom_target(kwargs: hot_unit, output: 'pipeline.unity.cpp', input: [
    'audit_trail.cpp', 'credential_recheck.cpp', 'encoded_request.cpp', 'handler.cpp', 'node_lines.cpp', 'open_stream.cpp', 'openapi.cpp', 'operation_call.cpp', 'pipeline.cpp',
    'graph_reads.cpp', 'pipeline_records.cpp', 'pipeline_rights.cpp', 'request_budget.cpp', 'request_scope.cpp', 'response_compression.cpp', 'route_caller.cpp', 'route_place.cpp', 'route_schemas.cpp',
    'route_shapes.cpp', 'route_table.cpp', 'routes.cpp', 'schema_notation.cpp', 'server.cpp', 'qdrant_prefix.cpp', 'vectorizer_prefix.cpp', 'write_intent.cpp',
    'archive_waits.cpp', 'operator_action.cpp']),
  custom_target(kwargs: async_unit, output: 'data.unity.cpp', input: [
    'collection_calls.cpp', 'collections.cpp', 'data_request.cpp', 'deleted_collection_routes.cpp',
    'embedded_text.cpp', 'fork_route.cpp', 'shapes.cpp', 'step_rights.cpp', 'vector_pages.cpp', 'vectors.cpp']),
  custom_target(kwargs: async_unit, output: 'point_routes.unity.cpp', input: ['point_routes.cpp', 'point_writes.cpp']),
  custom_target(kwargs: async_unit, output: 'documents.unity.cpp', input: [
    'document_listing.cpp', 'document_order.cpp', 'document_puts.cpp', 'document_routes.cpp', 'file_routes.cpp', 'uploaded_file.cpp']),
  custom_target(kwargs: async_unit, output: 'search.unity.cpp', input: ['item_report.cpp', 'search_responses.cpp', 'search_routes.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: rest_deps)
rest_dep = declare_dependency(link_with: rest_lib, dependencies: rest_deps)
