# Reading what Qdrant's clients send needs no node: a library of its own, for tests and fuzzers.
qdrant_requests_lib = static_library('waggle_qdrant_requests',
  custom_target(kwargs: core_unit, output: 'qdrant_requests.unity.cpp', input: [
    'formula.cpp', 'members.cpp', 'ordering.cpp', 'payload_parts.cpp', 'points.cpp', 'query.cpp']),
  include_directories: root_inc, dependencies: [rest_requests_dep, shard_dep])
qdrant_requests_dep = declare_dependency(link_with: qdrant_requests_lib, dependencies: [rest_requests_dep, shard_dep])
qdrant_lib = static_library('waggle_qdrant',
  custom_target(kwargs: async_unit, output: 'search.unity.cpp', input: [
    'collection_config.cpp', 'collections.cpp', 'envelope.cpp', 'groups.cpp', 'query_run.cpp', 'search.cpp',
    'shard_questions.cpp', 'targets.cpp', 'uuid_ids.cpp']),
  custom_target(kwargs: async_unit, output: 'points.unity.cpp', input: [
    'aliases.cpp', 'notes.cpp', 'payload_writes.cpp', 'reads.cpp', 'service.cpp', 'snapshots.cpp',
    'payload_indexes.cpp', 'update_batch.cpp', 'write_bodies.cpp', 'writes.cpp']),
  include_directories: root_inc, dependencies: [qdrant_requests_dep, rest_dep])
qdrant_dep = declare_dependency(link_with: qdrant_lib, dependencies: [qdrant_requests_dep, rest_dep])
