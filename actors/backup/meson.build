# What is in a backup's file needs no node either, and a native one no JSON of ours.
native_backups_lib = static_library('waggle_native_backups',
  custom_target(kwargs: core_unit, output: 'native_backups.unity.cpp', input: [
    'json_pieces.cpp', 'native_codec.cpp', 'native_file.cpp', 'native_merkle.cpp']),
  include_directories: root_inc, dependencies: [base_dep, log_dep, payload_dep])
native_backups_dep = declare_dependency(link_with: native_backups_lib, dependencies: [base_dep, log_dep, payload_dep])
backup_files_deps = [apply_dep, bridge_dep, http_reading_dep, native_backups_dep, rest_requests_dep]
backup_files_lib = static_library('waggle_backup_files',
  custom_target(kwargs: async_unit, output: 'archives.unity.cpp', input: [
    'archive_reader.cpp', 'archive_writer.cpp', 'backup_file.cpp', 'backup_job.cpp', 'backup_schedule.cpp',
    'canonical_json.cpp', 'collection_settings.cpp', 'json_archive_reader.cpp', 'tenant_view.cpp']),
  custom_target(kwargs: async_unit, output: 'native_archives.unity.cpp', input: [
    'backup_record.cpp', 'native_archive_reader.cpp', 'native_changes.cpp', 'native_join.cpp', 'native_output.cpp',
    'native_writer.cpp', 'past_reader.cpp', 'reading_pace.cpp', 'restore_points.cpp']),
  include_directories: root_inc, dependencies: backup_files_deps)
backup_files_dep = declare_dependency(link_with: backup_files_lib, dependencies: backup_files_deps)
backups_lib = static_library('waggle_backups',
  custom_target(kwargs: async_unit, output: 'routes.unity.cpp', input: [
    'backup_jobs.cpp', 'backup_past.cpp', 'backup_replicas.cpp', 'backup_schedules.cpp', 'backup_upload.cpp',
    'job_routes.cpp', 'past_routes.cpp', 'routes.cpp', 'schedule_routes.cpp']),
  custom_target(kwargs: async_unit, output: 'service.unity.cpp', input: [
    'backup_arrival.cpp', 'backup_consolidate.cpp', 'backup_copies.cpp', 'backup_create.cpp', 'backup_keeper.cpp',
    'backup_offsite.cpp', 'backup_restore.cpp', 'backup_threads.cpp', 'backup_upkeep.cpp', 'graph_source.cpp',
    'native_chain.cpp', 'remote_copies.cpp', 'tenant_entries.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: [backup_files_dep, objects_dep, rest_dep])
backups_dep = declare_dependency(link_with: backups_lib, dependencies: [backup_files_dep, objects_dep, rest_dep])
