# A node whose only tools are those that the official conformance suites ask for; for tests, never installed. Everything but the table
# of tools, and what they do, is the product's.
executable('fixture_node',
  custom_target(kwargs: async_unit, output: 'fixture_node.unity.cpp', input: ['tools.cpp']),
  objects: waggled_exe.extract_all_objects(recursive: false), include_directories: root_inc,
  dependencies: [mimalloc_dep, routes_dep, spread_dep, identity_dep, tenancy_dep, replication_dep, net_config_dep, wagglectl_dep, cli11_dep])
