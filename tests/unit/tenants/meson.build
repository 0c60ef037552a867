t = executable('test_tenants',
  custom_target(kwargs: async_unit, output: 'test_tenants.unity.cpp', input: ['test_tenants.cpp']),
  dependencies: [tenancy_dep, test_dep], include_directories: root_inc)
test('tenants', t)
