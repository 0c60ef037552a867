t = executable('test_wagglectl',
  custom_target(kwargs: async_unit, output: 'test_wagglectl.unity.cpp', input: [
    'scripted_node.cpp', 'test_binary_readers.cpp', 'test_cli.cpp', 'test_doctor.cpp', 'test_drill.cpp',
    'test_import.cpp', 'test_text_readers.cpp', 'test_tls.cpp', 'test_usage.cpp', 'wire.cpp']),
  cpp_args: version_arg,
  dependencies: [wagglectl_dep, test_dep], include_directories: root_inc)
test('wagglectl', t, timeout: 120)
