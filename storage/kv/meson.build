kv_lib = static_library('waggle_kv',
  custom_target(kwargs: core_unit, output: 'kv.unity.cpp', input: [
    'directory.cpp', 'encrypt_database.cpp', 'encrypted_env.cpp', 'kv_batch.cpp', 'kv_resume.cpp', 'kv_store.cpp',
    'missing_wals.cpp', 'rocks_database.cpp', 'tenant_databases.cpp', 'tenant_route.cpp', 'tenant_values.cpp',
    'erased_ranges.cpp', 'kv_compaction.cpp', 'wal_gate.cpp', 'write_journal.cpp']),
  custom_target(kwargs: core_unit, output: 'sharing.unity.cpp', input: [
    'damage_registry.cpp', 'file_parity.cpp', 'format_version.cpp', 'linked_files.cpp', 'opened_link.cpp',
    'reference_reader.cpp', 'value_reference.cpp', 'value_sharing.cpp']),
  custom_target(kwargs: core_unit, output: 'quarantine.unity.cpp', input: [
    'lost_record_transfer.cpp', 'quarantined_records.cpp', 'store_damage.cpp', 'background_cpu.cpp', 'sync_mark.cpp']),
  custom_target(kwargs: core_unit, output: 'scrub.unity.cpp', input: ['store_scrub.cpp']),
  include_directories: root_inc, dependencies: [base_dep, seal_dep, rocksdb_dep])
kv_dep = declare_dependency(link_with: kv_lib, dependencies: [base_dep, seal_dep, rocksdb_dep])
