native_backups_deps = [base_dep, log_dep, payload_dep]
native_backups_lib = static_library('waggle_native_backups',
  custom_target(kwargs: core_unit, output: 'native_backups.unity.cpp', input: [
    'json_pieces.cpp', 'native_codec.cpp', 'native_file.cpp', 'native_merkle.cpp']),
  include_directories: root_inc, dependencies: native_backups_deps)
native_backups_dep = declare_dependency(link_with: native_backups_lib, dependencies: native_backups_deps)
backup_files_deps = [apply_dep, compression_dep, json_dep, native_backups_dep, shard_dep]
backup_files_lib = static_library('waggle_backup_files',
  custom_target(kwargs: core_unit, output: 'native_archives.unity.cpp', input: [
    'backup_record.cpp', 'cluster_folder.cpp', 'cluster_job.cpp', 'cluster_manifest.cpp', 'native_archive_reader.cpp',
    'native_changes.cpp', 'native_join.cpp', 'native_output.cpp', 'native_writer.cpp', 'past_reader.cpp',
    'reading_pace.cpp', 'restore_points.cpp', 'snapshot_file.cpp']),
  custom_target(kwargs: core_unit, output: 'archives.unity.cpp', input: [
    'archive_reader.cpp', 'archive_writer.cpp', 'backup_file.cpp', 'backup_job.cpp', 'backup_schedule.cpp',
    'canonical_json.cpp', 'collection_settings.cpp', 'export_file.cpp', 'json_archive_reader.cpp',
    'tenant_view.cpp']),
  custom_target(kwargs: core_unit, output: 'exports.unity.cpp', input: [
    'cluster_encryption.cpp', 'copy_job.cpp', 'export_folder.cpp', 'migration_plan.cpp', 'past_shards.cpp']),
  include_directories: root_inc, dependencies: backup_files_deps)
backup_files_dep = declare_dependency(link_with: backup_files_lib, dependencies: backup_files_deps)
