t = executable('test_backups',
  custom_target(kwargs: async_unit, output: 'test_backups.unity.cpp', input: [
    'test_backup_schedule.cpp', 'test_bucket_signature.cpp', 'test_native_format.cpp', 'test_native_history.cpp',
    'test_past.cpp', 'test_job_runner.cpp', 'test_migration_records.cpp']),
  custom_target(kwargs: core_unit, output: 'test_archive.unity.cpp', input: ['test_archive_objects.cpp', 'test_archive_streams.cpp']),
  dependencies: [archive_objects_dep, backup_files_dep, jobs_dep, request_signature_dep, test_dep, rapidcheck_dep], include_directories: root_inc,
  cpp_args: '-DWAGGLE_GOLDEN_DIR="tests/golden"')
test('backups', t, timeout: 120, workdir: meson.project_source_root())
