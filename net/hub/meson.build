# What is said to HiveHub and remembered needs no network: a library of its own, for tests.
hub_cores_lib = static_library('waggle_hub_cores',
  custom_target(kwargs: core_unit, output: 'hub_cores.unity.cpp', input: ['hub_plan.cpp', 'hub_probe.cpp',
    'circuit_breaker.cpp', 'hub_access_keys.cpp', 'hub_wire.cpp', 'item_breakers.cpp', 'sdk_claims.cpp',
    'sdk_graph_usage.cpp', 'sdk_increments.cpp', 'sdk_usage_plan.cpp', 'sdk_vector_limit.cpp', 'sdk_wire.cpp']),
  include_directories: root_inc,
  dependencies: [auth_dep, config_dep])
hub_cores_dep = declare_dependency(link_with: hub_cores_lib, dependencies: [auth_dep, config_dep])
hub_deps = [hub_cores_dep, actors_runtime_dep, config_dep, net_http_dep, metrics_dep]
hub_lib = static_library('waggle_hub',
  custom_target(kwargs: async_unit, output: 'hub.unity.cpp', input: [
    'hub_client.cpp', 'hub_detector.cpp', 'hub_line.cpp', 'sdk_client.cpp', 'sdk_reports.cpp']),
  include_directories: root_inc, dependencies: hub_deps)
hub_dep = declare_dependency(link_with: hub_lib, dependencies: hub_deps)
