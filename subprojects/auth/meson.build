net_auth_lib = static_library('waggle_net_auth',
  custom_target(kwargs: core_unit, output: 'auth.unity.cpp', input: [
    'auth_failures.cpp', 'client_address.cpp', 'ip_address.cpp', 'ip_rules.cpp', 'nonce_store.cpp',
    'permissions.cpp', 'rate_windows.cpp', 'request_signature.cpp']),
  include_directories: root_inc, dependencies: base_dep)
net_auth_dep = declare_dependency(link_with: net_auth_lib, dependencies: base_dep)
