copies_lib = static_library('waggle_copies',
  custom_target(kwargs: async_unit, output: 'copies.unity.cpp', input: [
    'collection_copier.cpp', 'copy_job.cpp', 'export_file.cpp', 'export_folder.cpp', 'export_jobs.cpp',
    'routes.cpp', 'tenant_copies.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: backups_dep)
copies_dep = declare_dependency(link_with: copies_lib, dependencies: backups_dep)
