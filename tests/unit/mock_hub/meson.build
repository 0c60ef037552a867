t = executable('test_mock_hub',
  custom_target(kwargs: core_unit, output: 'test_mock_hub.unity.cpp', input: [
    'test_faults.cpp', 'test_records.cpp', 'test_usage.cpp']),
  dependencies: [mock_hub_dep, test_dep], include_directories: root_inc)
test('mock_hub', t)
