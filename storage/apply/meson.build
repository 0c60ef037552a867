# The bytes of the records need no store: a library of its own, for tests and fuzzers.
records_lib = static_library('waggle_records',
  custom_target(kwargs: core_unit, output: 'records.unity.cpp', input: ['records.cpp']),
  include_directories: root_inc,
  dependencies: [base_dep, log_dep])
records_dep = declare_dependency(link_with: records_lib, dependencies: [base_dep, log_dep])
apply_lib = static_library('waggle_apply',
  custom_target(kwargs: core_unit, output: 'apply.unity.cpp', input: [
    'apply_apart.cpp', 'apply_aside.cpp', 'apply_catalog.cpp', 'apply_filter_writes.cpp', 'apply_graph.cpp', 'apply_history.cpp', 'apply_points.cpp',
    'apply_records.cpp', 'apply_residence.cpp', 'apply_snapshots.cpp', 'apply_spread.cpp', 'apply_usage.cpp', 'shard_writer.cpp', 'vector_rules.cpp',
    'apply_damage.cpp', 'spread.cpp', 'state_machine.cpp', 'change_trim.cpp', 'transaction.cpp', 'write_overlay.cpp']),
  custom_target(kwargs: core_unit, output: 'shard_history.unity.cpp', input: [
    'apply_deletion.cpp', 'apply_forks.cpp', 'deleted_collection.cpp', 'file_loans.cpp', 'fork_writer.cpp',
    'apply_documents.cpp', 'apply_offload.cpp', 'apply_replacement.cpp', 'apply_shard_history.cpp', 'settings_changes.cpp',
    'shard_history.cpp', 'snapshot_handover.cpp', 'staged_chunks.cpp', 'tier_record.cpp']),
  custom_target(kwargs: core_unit, output: 'staged_writes.unity.cpp', input: [
    'apply_staged_writes.cpp', 'change_feed.cpp', 'staged_changes.cpp', 'staged_writer.cpp']),
  custom_target(kwargs: core_unit, output: 'stores.unity.cpp', input: [
    'account.cpp', 'collection_store.cpp', 'graph_header.cpp', 'group_scan.cpp', 'history.cpp', 'history_reader.cpp', 'home_group.cpp',
    'keyspace.cpp', 'late_changes.cpp', 'layout.cpp', 'layout_convert.cpp', 'parents.cpp', 'reported.cpp', 'residence.cpp', 'stored_point.cpp',
    'lost_points.cpp', 'nearby_points.cpp', 'preconditions.cpp', 'request_queue.cpp', 'snapshot_task.cpp']),
  custom_target(kwargs: core_unit, output: 'archive.unity.cpp', input: [
    'apply_archive.cpp', 'archive_journal.cpp', 'archive_stream.cpp', 'scratch_tenant.cpp']),
  'usage_history.cpp',
  include_directories: root_inc, dependencies: [records_dep, base_dep, kv_dep, log_dep, payload_dep])
apply_dep = declare_dependency(link_with: apply_lib, dependencies: [records_dep, base_dep, kv_dep, log_dep, payload_dep])
