cluster_backups_deps = [backups_dep, tenancy_dep]
cluster_backups_lib = static_library('waggle_cluster_backups',
  custom_target(kwargs: async_unit, output: 'cluster_backups.unity.cpp', input: [
    'cluster_calls.cpp', 'cluster_create.cpp', 'cluster_keeper.cpp', 'cluster_restore.cpp', 'tenant_packer.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: cluster_backups_deps)
cluster_backups_dep = declare_dependency(link_with: cluster_backups_lib, dependencies: cluster_backups_deps)
