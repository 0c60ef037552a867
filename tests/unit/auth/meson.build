test_auth = executable('test_auth',
  custom_target(kwargs: core_unit, output: 'test_auth.unity.cpp', input: [
    'test_auth_failures.cpp', 'test_ip.cpp', 'test_permissions.cpp', 'test_rate_windows.cpp',
    'test_request_signature.cpp']),
  dependencies: [auth_dep, test_dep, rapidcheck_dep, threads_dep], include_directories: root_inc)
test('auth', test_auth)
