cluster_backups_lib = static_library('waggle_cluster_backups',
  custom_target(kwargs: async_unit, output: 'cluster_backups.unity.cpp', input: [
    'cluster_calls.cpp', 'cluster_create.cpp', 'cluster_folder.cpp', 'cluster_job.cpp', 'cluster_keeper.cpp',
    'cluster_manifest.cpp', 'cluster_restore.cpp', 'routes.cpp', 'tenant_packer.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: backups_dep)
cluster_backups_dep = declare_dependency(link_with: cluster_backups_lib, dependencies: backups_dep)
