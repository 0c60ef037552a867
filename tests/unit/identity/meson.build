t = executable('test_identity',
  custom_target(kwargs: async_unit, output: 'test_identity.unity.cpp', input: [
    'test_credentials.cpp', 'test_identity_book.cpp', 'test_jwt.cpp', 'test_local_key.cpp',
    'test_local_permissions.cpp', 'test_login_guard.cpp', 'test_password.cpp', 'test_account_records.cpp']),
  cpp_args: '-DWAGGLE_GOLDEN_DIR="tests/golden"',
  dependencies: [identity_dep, test_dep],
  include_directories: root_inc)
test('identity', t, workdir: meson.project_source_root())
