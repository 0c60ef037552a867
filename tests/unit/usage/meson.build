t = executable('test_usage',
  custom_target(kwargs: async_unit, output: 'test_usage.unity.cpp', input: ['test_operation_record.cpp', 'test_plans.cpp', 'test_usage.cpp']),
  dependencies: [metering_dep, test_dep], include_directories: root_inc)
test('usage', t, workdir: meson.project_source_root())
