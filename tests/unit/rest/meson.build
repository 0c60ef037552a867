t = executable('test_rest',
  custom_target(kwargs: async_unit, output: 'test_rest.unity.cpp', input: [
    'test_copy_job.cpp', 'test_routes.cpp', 'test_tenant_metrics.cpp']),
  dependencies: [routes_dep, test_dep], include_directories: root_inc)
test('rest', t)
