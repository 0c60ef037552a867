archive_deps = [archive_objects_dep, audit_chain_dep, backups_dep, tenancy_dep]
archive_lib = static_library('waggle_archive',
  custom_target(kwargs: async_unit, output: 'uploads.unity.cpp', input: [
    'archive_collector.cpp', 'archive_context.cpp', 'archive_ownership.cpp', 'archive_uploader.cpp', 'audit_shipper.cpp',
    'batch_writer.cpp', 'checkpoint_writer.cpp', 'directory_store.cpp', 'stream_keys.cpp']),
  custom_target(kwargs: async_unit, output: 'restores.unity.cpp', input: [
    'archive_fetcher.cpp', 'archive_registry.cpp', 'archive_restorer.cpp', 'archive_service.cpp', 'restored_keys.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: archive_deps)
archive_dep = declare_dependency(link_with: archive_lib, dependencies: archive_deps)
