t = executable('test_apply',
  custom_target(kwargs: core_unit, output: 'test_apply.unity.cpp', input: [
    'test_accounts.cpp', 'test_apply_apart.cpp', 'test_aside.cpp', 'test_catalog.cpp', 'test_ends.cpp', 'test_preconditions.cpp', 'test_record_versions.cpp',
    'test_group_scan.cpp', 'test_home_group.cpp', 'test_layout.cpp', 'test_records.cpp', 'test_reports.cpp', 'test_request_queue.cpp',
    'test_change_trim.cpp', 'test_residence.cpp', 'test_snapshot_tasks.cpp', 'test_spread.cpp', 'test_staged_writes.cpp', 'test_state_machine.cpp',
    'test_deleted_collections.cpp', 'test_forks.cpp', 'test_usage_history.cpp']),
  dependencies: [apply_dep, test_dep], include_directories: root_inc,
  cpp_args: '-DWAGGLE_GOLDEN_DIR="tests/golden"')
test('apply', t, workdir: meson.project_source_root())
