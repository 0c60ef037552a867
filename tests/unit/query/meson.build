t = executable('test_query',
  custom_target(kwargs: core_unit, output: 'test_query.unity.cpp', input: ['test_rank_fusion.cpp']),
  custom_target(kwargs: core_unit, output: 'shard_questions.unity.cpp', input: ['test_shard_questions.cpp']),
  dependencies: [query_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('query', t, workdir: meson.project_source_root())
