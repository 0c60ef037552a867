project('graphql', 'cpp', license: 'Apache-2.0')
meson.get_compiler('cpp').has_header('tao/pegtl.hpp', required: true)
deps = [subproject('base').get_variable('base_dep')]
unity = [find_program('waggle-unity'), '@OUTPUT@', '@INPUT@']
graphql_lib = static_library('waggle_graphql',
  custom_target(command: unity, output: 'graphql.unity.cpp', input: [
    'graphql/answer.cpp', 'graphql/cost.cpp', 'graphql/input.cpp', 'graphql/introspection.cpp', 'graphql/parser.cpp',
    'graphql/plan.cpp', 'graphql/schema.cpp', 'graphql/syntax.cpp', 'graphql/text_value.cpp',
    'graphql/tree_builder.cpp', 'graphql/validation.cpp']),
  cpp_args: ['-Wno-unused-parameter', '-Wno-missing-field-initializers'], dependencies: deps)
graphql_dep = declare_dependency(link_with: graphql_lib, include_directories: include_directories('.'), dependencies: deps)
