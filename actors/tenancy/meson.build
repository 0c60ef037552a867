tenancy_lib = static_library('waggle_tenancy',
  custom_target(kwargs: async_unit, output: 'tenancy.unity.cpp', input: ['tenant_directory.cpp', 'tenant_state.cpp']),
  include_directories: root_inc, dependencies: data_dep)
tenancy_dep = declare_dependency(link_with: tenancy_lib, dependencies: data_dep)
