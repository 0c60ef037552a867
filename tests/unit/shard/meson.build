t = executable('test_shard',
  custom_target(kwargs: core_unit, output: 'search.unity.cpp', input: [
    'shard_world.cpp', 'test_filtered_search.cpp', 'test_search.cpp', 'test_search_plan.cpp', 'test_text_search.cpp',
    'test_ends.cpp']),
  custom_target(kwargs: core_unit, output: 'search_costs.unity.cpp', input: ['test_search_costs.cpp']),
  custom_target(kwargs: core_unit, output: 'builds.unity.cpp', input: [
    'test_build_plan.cpp', 'test_carried_graph.cpp', 'test_concurrent.cpp', 'test_recall.cpp', 'test_encodings.cpp']),
  custom_target(kwargs: core_unit, output: 'value_reads.unity.cpp', input: ['test_value_reads.cpp']),
  custom_target(kwargs: core_unit, output: 'files.unity.cpp', input: [
    'test_history.cpp', 'test_recovery.cpp', 'test_segment_file.cpp', 'test_vector_formats.cpp', 'test_analysis_change.cpp']),
  custom_target(kwargs: core_unit, output: 'recall.unity.cpp', input: ['test_distributions.cpp', 'test_paging.cpp', 'test_listing.cpp', 'test_graph_checkpoint.cpp',
    'test_four_bit_scan.cpp']),
  custom_target(kwargs: core_unit, output: 'reuse.unity.cpp', input: ['test_link_reuse.cpp', 'test_text_reuse.cpp']),
  custom_target(kwargs: core_unit, output: 'seal_policy.unity.cpp', input: ['test_seal_policy.cpp']),
  'test_indexed_reads.cpp', 'test_offload_formats.cpp', 'test_paged_builds.cpp', 'test_paged_reads.cpp',
  'test_paged_segments.cpp', 'test_updated_rows.cpp', 'test_upkeep.cpp',
  dependencies: [offloaded_objects_dep, apply_dep, shard_dep, test_dep], include_directories: root_inc,
  cpp_args: '-DWAGGLE_GOLDEN="tests/golden"')
test('shard', t, timeout: 900, workdir: meson.project_source_root())
