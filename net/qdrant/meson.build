# Reading what Qdrant's clients send needs no node: a library of its own, for tests and fuzzers.
qdrant_requests_lib = static_library('waggle_qdrant_requests',
  custom_target(kwargs: core_unit, output: 'qdrant_requests.unity.cpp', input: [
    'collection_rates.cpp', 'documents.cpp', 'example_queries.cpp', 'form_data.cpp', 'index_params.cpp',
    'members.cpp', 'points.cpp', 'query.cpp']),
  custom_target(kwargs: core_unit, output: 'read_decoder.unity.cpp', input: ['read_decoder.cpp', 'read_request.cpp']),
  custom_target(kwargs: core_unit, output: 'write_decoder.unity.cpp', input: ['write_decoder.cpp']),
  custom_target(kwargs: core_unit, output: 'strict.unity.cpp', input: [
    'strict_checks.cpp', 'strict_config.cpp', 'strict_filters.cpp', 'strict_request.cpp']),
  include_directories: root_inc, dependencies: [rest_requests_dep, query_dep])
qdrant_requests_dep = declare_dependency(link_with: qdrant_requests_lib,
  dependencies: [rest_requests_dep, query_dep, bm25_vectors_dep])
qdrant_lib = static_library('waggle_qdrant',
  custom_target(kwargs: async_unit, output: 'qdrant.unity.cpp', input: [
    'aliases.cpp', 'collection_config.cpp', 'collections.cpp', 'envelope.cpp', 'matrix.cpp', 'payload_indexes.cpp',
    'strict_admission.cpp',
    'routes.cpp', 'service.cpp', 'snapshots.cpp', 'vector_params.cpp']),
  custom_target(kwargs: async_unit, output: 'point_reads.unity.cpp', input: [
    'json_results.cpp', 'point_reads.cpp', 'read_routes.cpp']),
  custom_target(kwargs: async_unit, output: 'point_writes.unity.cpp', input: ['point_writes.cpp', 'write_routes.cpp']),
  custom_target(kwargs: async_unit, output: 'snapshot_transfer.unity.cpp', input: [
    'shards.cpp', 'snapshot_checksums.cpp', 'snapshot_transfer.cpp']),
  include_directories: root_inc, dependencies: [qdrant_requests_dep, rest_dep])
qdrant_dep = declare_dependency(link_with: qdrant_lib, dependencies: [qdrant_requests_dep, rest_dep, backups_dep])
