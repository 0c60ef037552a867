graphql_lib = static_library('waggle_graphql',
  custom_target(kwargs: core_unit, output: 'graphql.unity.cpp', input: [
    'answer.cpp', 'cost.cpp', 'input.cpp', 'introspection.cpp', 'parser.cpp', 'plan.cpp', 'schema.cpp',
    'syntax.cpp', 'text_value.cpp', 'tree_builder.cpp', 'validation.cpp']),
  include_directories: root_inc, dependencies: base_dep)
graphql_dep = declare_dependency(link_with: graphql_lib, dependencies: base_dep)
