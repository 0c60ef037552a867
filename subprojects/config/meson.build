net_config_lib = static_library('waggle_net_config',
  custom_target(kwargs: core_unit, output: 'config.unity.cpp', input: [
    'config.cpp', 'file_layer.cpp', 'flat_layers.cpp', 'home_path.cpp', 'key_table.cpp', 'keys.cpp',
    'operator_key.cpp', 'raw_tree.cpp', 'rules.cpp', 's3_credentials.cpp', 'values.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: [base_dep, net_auth_dep, yaml_dep])
net_config_dep = declare_dependency(link_with: net_config_lib, dependencies: [base_dep, net_auth_dep, yaml_dep])
