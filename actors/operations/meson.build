# Query execution needs no node: a library of its own, for tests and fuzzers.
query_deps = [json_dep, shard_dep, text_dep]
query_lib = static_library('waggle_query',
  custom_target(kwargs: core_unit, output: 'query.unity.cpp', input: [
    'distance_matrix.cpp', 'example_scores.cpp', 'formula.cpp', 'ordering.cpp',
    'payload_parts.cpp', 'query_run.cpp', 'shard_questions.cpp', 'text_chunks.cpp', 'write_request.cpp']),
  custom_target(kwargs: core_unit, output: 'query_plans.unity.cpp', input: [
    'diversity.cpp', 'empty_results.cpp', 'example_search.cpp', 'fusion.cpp', 'fusion_step.cpp', 'group_search.cpp', 'query_stages.cpp',
    'chunk_windows.cpp', 'hashed_texts.cpp', 'retriever.cpp']),
  include_directories: root_inc, dependencies: query_deps)
query_dep = declare_dependency(link_with: query_lib, dependencies: query_deps)
operations_deps = [query_dep, bm25_vectors_dep, client_dep, metering_dep, tenancy_dep, versions_dep]
operations_lib = static_library('waggle_operations',
  custom_target(kwargs: async_unit, output: 'inference.unity.cpp', input: ['inference.cpp']),
  custom_target(kwargs: async_unit, output: 'reads.unity.cpp', input: [
    'admission.cpp', 'archived_snapshots.cpp', 'collections.cpp', 'deleted_collections.cpp', 'forks.cpp',
    'lost_vectors.cpp', 'notes.cpp', 'queries.cpp']),
  custom_target(kwargs: async_unit, output: 'searches.unity.cpp', input: [
    'execution.cpp', 'multi_search.cpp', 'search_planner.cpp', 'searches.cpp', 'text_similarity.cpp']),
  custom_target(kwargs: async_unit, output: 'writes.unity.cpp', input: [
    'chunked_texts.cpp', 'default_provider.cpp', 'growth.cpp', 'match_queue.cpp', 'point_reads.cpp', 'text_write.cpp', 'transfer.cpp',
    'uuid_ids.cpp', 'vector_declarations.cpp', 'vector_source.cpp', 'write_support.cpp']),
  custom_target(kwargs: async_unit, output: 'write_run.unity.cpp', input: [
    'listed_writes.cpp', 'match_writes.cpp', 'payload_edits.cpp', 'point_rewrites.cpp', 'point_updates.cpp', 'rewrite_steps.cpp',
    'text_filters.cpp', 'upsert.cpp', 'write.cpp', 'write_run.cpp']),
  custom_target(kwargs: async_unit, output: 'document_rewrites.unity.cpp', input: [
    'derived_texts.cpp', 'document_rewrites.cpp', 'document_updates.cpp', 'pending_writes.cpp']),
  cpp_args: hot_args, include_directories: root_inc, dependencies: operations_deps)
operations_dep = declare_dependency(link_with: operations_lib, dependencies: operations_deps)
