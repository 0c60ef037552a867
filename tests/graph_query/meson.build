executable('cypher-driver',
  custom_target(kwargs: core_unit, output: 'cypher_driver.unity.cpp', input: ['driver.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: graph_query_dep)
