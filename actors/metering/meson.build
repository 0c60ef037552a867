usage_deps = [bridge_dep, hub_dep, net_auth_dep, net_metrics_dep]
usage_lib = static_library('waggle_usage',
  custom_target(kwargs: async_unit, output: 'usage.unity.cpp', input: [
    'collection_registrar.cpp', 'gauge_reports.cpp', 'growth_adviser.cpp', 'hub_limits.cpp', 'operation_log.cpp',
    'usage_meter.cpp', 'usage_recount.cpp', 'usage_report.cpp', 'usage_reporter.cpp', 'usage_writer.cpp']),
  include_directories: root_inc,
  dependencies: usage_deps)
usage_dep = declare_dependency(link_with: usage_lib, dependencies: usage_deps)
