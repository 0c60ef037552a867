metering_deps = [client_dep]
metering_lib = static_library('waggle_metering',
  custom_target(kwargs: async_unit, output: 'metering.unity.cpp', input: [
    'slow_searches.cpp', 'tenant_metrics.cpp', 'work_metrics.cpp',
    'collection_registrar.cpp', 'gauge_reports.cpp', 'growth_adviser.cpp', 'hub_limits.cpp', 'operation_log.cpp',
    'usage_meter.cpp', 'usage_recount.cpp', 'usage_report.cpp', 'usage_reporter.cpp', 'usage_writer.cpp']),
  include_directories: root_inc, dependencies: metering_deps)
metering_dep = declare_dependency(link_with: metering_lib, dependencies: metering_deps)
