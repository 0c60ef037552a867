t = executable('test_identity',
  custom_target(kwargs: async_unit, output: 'test_identity.unity.cpp', input: [
    'test_credentials.cpp', 'test_identity_book.cpp', 'test_jwt.cpp', 'test_local_key.cpp',
    'test_local_permissions.cpp', 'test_login_guard.cpp', 'test_password.cpp']),
  dependencies: [identity_dep, test_dep],
  include_directories: root_inc)
test('identity', t)
