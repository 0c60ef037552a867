shard_lib = static_library('waggle_shard',
  custom_target(kwargs: core_unit, output: 'vector_search.unity.cpp', input: [
    'candidate_pool.cpp', 'duplicate_scan.cpp', 'ef_choice.cpp', 'ranking.cpp', 'recall_sampler.cpp', 'scatter.cpp', 'search_plan.cpp',
    'shared_scan.cpp', 'sketch_excerpts.cpp', 'vector_search.cpp']),
  custom_target(kwargs: core_unit, output: 'value_reads.unity.cpp', input: [
    'facets.cpp', 'indexed_values.cpp', 'ordered_rows.cpp']),
  custom_target(kwargs: core_unit, output: 'shard.unity.cpp', input: [
    'build_job.cpp', 'build_plan.cpp', 'byte_arena.cpp', 'match_scan.cpp', 'mutable_segment.cpp', 'row_run.cpp',
    'shard_core.cpp', 'shard_view.cpp', 'stored_vectors.cpp',
    'paging.cpp', 'row_gatherer.cpp', 'spill.cpp',
    'incomplete_rows.cpp', 'space_indexes.cpp', 'space_search.cpp', 'view_damage.cpp']),
  custom_target(kwargs: core_unit, output: 'listing.unity.cpp', input: [
    'growing_id_order.cpp', 'id_order.cpp', 'listing.cpp', 'match_cache.cpp', 'sparse_search.cpp', 'text_search.cpp']),
  custom_target(kwargs: core_unit, output: 'seal_policy.unity.cpp', input: ['seal_policy.cpp', 'shard_jobs.cpp', 'upkeep_jobs.cpp', 'write_pace.cpp',
    'updated_rows.cpp', 'updated_run.cpp']),
  custom_target(kwargs: core_unit, output: 'matching_rows.unity.cpp', input: ['key_counts.cpp', 'matching_rows.cpp']),
  dependencies: [segment_dep], include_directories: root_inc)
shard_dep = declare_dependency(link_with: shard_lib, dependencies: [schema_dep, segment_dep])
