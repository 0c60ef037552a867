# A node whose only tools are those that the official conformance suites ask for; for tests, never installed. Everything but the table
# of tools, and what they do, is the product's.
executable('fixture_node',
  custom_target(kwargs: async_unit, output: 'fixture_node.unity.cpp', input: ['tools.cpp']),
  include_directories: root_inc, dependencies: waggled_dep)
