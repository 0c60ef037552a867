# The other process of test_kv: started by it, not a suite of its own.
kv_child = executable('kv_child', 'kv_child.cpp', dependencies: [kv_dep, doctest_dep], include_directories: root_inc)
t = executable('test_kv',
  custom_target(kwargs: core_unit, output: 'test_kv.unity.cpp', input: [
    'test_kv_compaction.cpp', 'test_kv_recovery.cpp', 'test_kv_store.cpp', 'test_tenant_databases.cpp', 'test_value_sharing.cpp',
    'test_lost_record_transfer.cpp', 'test_wal_gate.cpp', 'test_write_journal.cpp']),
  dependencies: [kv_dep, test_dep], include_directories: root_inc)
test('kv', t, depends: kv_child, timeout: 120, workdir: meson.project_source_root())
