project('config', 'cpp', license: 'Apache-2.0')
deps = [subproject('base').get_variable('base_dep'), subproject('auth').get_variable('auth_dep'),
  dependency('yaml-cpp')]
unity = [find_program('waggle-unity'), '@OUTPUT@', '@INPUT@']
config_lib = static_library('waggle_config',
  custom_target(command: unity, output: 'config.unity.cpp', input: [
    'config/archive_settings.cpp', 'config/config.cpp', 'config/file_layer.cpp', 'config/flat_layers.cpp', 'config/home_path.cpp', 'config/qdrant_defaults.cpp',
    'config/key_table.cpp', 'config/keys.cpp', 'config/operator_key.cpp', 'config/raw_tree.cpp', 'config/rules.cpp',
    'config/map_keys.cpp', 'config/plan_settings.cpp', 'config/reloading.cpp',
    'config/protections.cpp', 'config/request_settings.cpp', 'config/s3_credentials.cpp', 'config/values.cpp']),
  cpp_args: ['-Wno-unused-parameter', '-Wno-missing-field-initializers'], override_options: ['optimization=1'],
  dependencies: deps)
config_dep = declare_dependency(link_with: config_lib, include_directories: include_directories('.'), dependencies: deps)
