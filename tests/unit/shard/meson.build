t = executable('test_shard', 'shard_world.cpp', 'test_history.cpp', 'test_segment_file.cpp',
  'test_search.cpp', 'test_recall.cpp', 'test_recovery.cpp', 'test_build_plan.cpp', 'test_search_plan.cpp', 'test_ends.cpp', 'test_concurrent.cpp',
  'test_carried_graph.cpp', 'test_encodings.cpp', 'test_filtered_search.cpp', 'test_text_search.cpp',
  dependencies: [shard_dep, test_dep], include_directories: root_inc,
  cpp_args: '-DWAGGLE_GOLDEN="@0@"'.format(meson.project_source_root() / 'tests' / 'golden'))
test('shard', t, timeout: 900)
