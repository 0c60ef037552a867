t = executable('test_base',
  custom_target(kwargs: core_unit, output: 'test_base.unity.cpp', input: [
    'available_cores_test.cpp', 'codec_test.cpp', 'crypto_test.cpp', 'error_test.cpp', 'ids_test.cpp', 'json_test.cpp', 'names_test.cpp',
    'memory_budget_test.cpp', 'mapping_guard_test.cpp', 'text_out_test.cpp']),
  dependencies: [base_dep, test_dep, rapidcheck_dep, icu_dep], include_directories: root_inc)
test('base', t)
