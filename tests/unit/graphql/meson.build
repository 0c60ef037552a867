t = executable('test_graphql',
  custom_target(kwargs: core_unit, output: 'test_graphql.unity.cpp', input: ['test_parser.cpp', 'test_requests.cpp']),
  dependencies: [graphql_dep, test_dep], include_directories: root_inc)
test('graphql', t)
