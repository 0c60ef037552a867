metering_deps = [client_dep]
metering_lib = static_library('waggle_metering',
  custom_target(kwargs: async_unit, output: 'metering.unity.cpp', input: [
    'gauge_reports.cpp', 'growth_adviser.cpp', 'hub_accounts.cpp', 'limits_source.cpp', 'metering.cpp',
    'limit_layers.cpp', 'plan_record.cpp', 'plan_registry.cpp',
    'operation_log.cpp', 'operation_record.cpp', 'quota_ledger.cpp', 'quota_ledgers.cpp', 'slow_searches.cpp',
    'tenant_metrics.cpp', 'usage_meter.cpp', 'usage_recount.cpp', 'usage_report.cpp', 'usage_reporter.cpp',
    'totals_report.cpp', 'unacked_usage.cpp', 'usage_rounds.cpp', 'usage_writer.cpp', 'work_metrics.cpp']),
  custom_target(kwargs: async_unit, output: 'usage_archive.unity.cpp', input: ['usage_archive.cpp']),
  include_directories: root_inc, dependencies: metering_deps)
metering_dep = declare_dependency(link_with: metering_lib, dependencies: metering_deps)
