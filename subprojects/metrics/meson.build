net_metrics_lib = static_library('waggle_net_metrics',
  custom_target(kwargs: core_unit, output: 'metrics.unity.cpp', input: [
    'exposition.cpp', 'metrics.cpp', 'process_metrics.cpp']),
  include_directories: root_inc, dependencies: [base_dep, prometheus_dep, spdlog_dep, fmt_dep, threads_dep])
net_metrics_dep = declare_dependency(link_with: net_metrics_lib,
  dependencies: [base_dep, prometheus_dep, spdlog_dep, fmt_dep, threads_dep])
