transfer_deps = [backups_dep, tenancy_dep]
transfer_lib = static_library('waggle_transfer',
  custom_target(kwargs: async_unit, output: 'transfer.unity.cpp', input: [
    'abandoned_copies.cpp', 'collection_copier.cpp', 'export_files.cpp', 'export_jobs.cpp', 'migration_source.cpp',
    'owner_changes.cpp', 'source_removal.cpp', 'stored_collection.cpp', 'tenant_copies.cpp', 'tenant_migration.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: transfer_deps)
transfer_dep = declare_dependency(link_with: transfer_lib, dependencies: transfer_deps)
