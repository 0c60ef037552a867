test_config = executable('test_config',
  custom_target(kwargs: core_unit, output: 'test_config.unity.cpp', input: [
    'test_config.cpp', 'test_every_key.cpp', 'test_maps.cpp', 'test_metrics.cpp', 'test_operator_key.cpp']),
  cpp_args: '-DWAGGLE_EXAMPLES="deploy/config"',
  dependencies: [config_dep, metrics_dep, test_dep], include_directories: root_inc)
test('config', test_config, workdir: meson.project_source_root())
