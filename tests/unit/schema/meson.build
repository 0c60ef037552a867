t = executable('test_schema',
  custom_target(kwargs: core_unit, output: 'test_schema.unity.cpp', input: [
    'test_collection_schema.cpp', 'test_filter_builder.cpp']),
  dependencies: [schema_dep, test_dep], include_directories: root_inc)
test('schema', t)
