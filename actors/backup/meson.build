backups_deps = [graph_store_dep, backup_files_dep, control_dep, jobs_dep, metering_dep]
backups_lib = static_library('waggle_backups',
  custom_target(kwargs: async_unit, output: 'schedules.unity.cpp', input: [
    'backup_catalog.cpp', 'backup_jobs.cpp', 'backup_past.cpp', 'backup_replicas.cpp', 'backup_retention.cpp',
    'backup_schedules.cpp', 'backup_service.cpp', 'backup_upload.cpp']),
  custom_target(kwargs: async_unit, output: 'service.unity.cpp', input: [
    'backup_arrival.cpp', 'backup_consolidate.cpp', 'backup_copies.cpp', 'backup_create.cpp', 'backup_files.cpp',
    'backup_offsite.cpp', 'backup_publisher.cpp', 'backup_restore.cpp', 'backup_threads.cpp', 'backup_upkeep.cpp',
    'graph_source.cpp', 'native_chain.cpp', 'remote_copies.cpp', 'tenant_entries.cpp']),
  custom_target(kwargs: async_unit, output: 'snapshot_files.unity.cpp', input: [
    'abandoned_staging.cpp', 'retention_plan.cpp', 'snapshot_backups.cpp', 'snapshot_carrier.cpp', 'snapshot_files.cpp',
    'snapshot_listing.cpp', 'staged_graph.cpp']),
  custom_target(kwargs: async_unit, output: 'resumer.unity.cpp', input: ['backup_resumer.cpp', 'suspended_job.cpp']),
  custom_target(kwargs: async_unit, output: 'encryption.unity.cpp', input: ['encrypted_bucket.cpp', 'key_rotation.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: backups_deps)
backups_dep = declare_dependency(link_with: backups_lib, dependencies: backups_deps)
