t = executable('test_payload',
  custom_target(kwargs: core_unit, output: 'test_payload.unity.cpp', input: [
    'datetime_test.cpp', 'filter_hostile_test.cpp', 'filter_property_test.cpp', 'filter_test.cpp', 'geo_test.cpp',
    'model.cpp', 'naive_filter.cpp', 'path_test.cpp', 'payload_test.cpp', 'pick.cpp', 'value_index_test.cpp']),
  'growing_index_test.cpp',
  dependencies: [payload_dep, test_dep, rapidcheck_dep], include_directories: root_inc)
test('payload', t)
