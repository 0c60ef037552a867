project('metrics', 'cpp', license: 'Apache-2.0')
deps = [subproject('base').get_variable('base_dep'), dependency('prometheus-cpp-core'), dependency('threads')]
unity = [find_program('waggle-unity'), '@OUTPUT@', '@INPUT@']
metrics_lib = static_library('waggle_metrics',
  custom_target(command: unity, output: 'metrics.unity.cpp', input: [
    'metrics/exposition.cpp', 'metrics/metrics.cpp', 'metrics/process_metrics.cpp']),
  cpp_args: ['-Wno-unused-parameter', '-Wno-missing-field-initializers'], dependencies: deps)
metrics_dep = declare_dependency(link_with: metrics_lib, include_directories: include_directories('.'), dependencies: deps)
