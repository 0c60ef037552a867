t = executable('test_bolt',
  custom_target(kwargs: core_unit, output: 'test_bolt.unity.cpp', input: ['test_bolt_session.cpp', 'test_packstream.cpp']),
  dependencies: [bolt_session_dep, test_dep], include_directories: root_inc)
test('bolt', t)
