# Reading import sources needs no server: a library of its own, for tests and fuzzers.
import_readers_lib = static_library('wagglectl_import_readers',
  custom_target(kwargs: core_unit, output: 'import_readers.unity.cpp', input: [
    'import/array_set_reader.cpp', 'import/buffered_input.cpp', 'import/byte_source.cpp', 'import/document_reader.cpp',
    'import/npy_array.cpp', 'import/npy_reader.cpp', 'import/payload_builder.cpp', 'import/record_reader.cpp',
    'import/source_format.cpp', 'import/temporary_file.cpp', 'import/text_decoder.cpp', 'import/vecs_reader.cpp']),
  custom_target(kwargs: core_unit, output: 'import_text.unity.cpp', input: [
    'import/column_types.cpp', 'import/csv_dialect.cpp', 'import/csv_reader.cpp', 'import/csv_rows.cpp',
    'import/field_roles.cpp', 'import/field_survey.cpp', 'import/json_splitter.cpp', 'import/jsonl_reader.cpp',
    'import/lenient_json.cpp', 'import/text_values.cpp']),
  custom_target(kwargs: core_unit, output: 'import_paths.unity.cpp', input: [
    'import/path_reader.cpp', 'import/path_roles.cpp', 'import/path_survey.cpp', 'import/vector_routes.cpp',
    'import/weighted_fields.cpp']),
  custom_target(kwargs: core_unit, output: 'import_notations.unity.cpp', input: [
    'import/column_notations.cpp', 'import/date_notations.cpp', 'import/json_columns.cpp', 'import/json_scanner.cpp',
    'import/sparse_matrix.cpp', 'import/vector_notations.cpp', 'import/word_vector_reader.cpp']),
  include_directories: root_inc, dependencies: [base_dep, icu_dep, uchardet_dep])
import_readers_dep = declare_dependency(link_with: import_readers_lib, include_directories: root_inc,
  dependencies: [base_dep, icu_dep, uchardet_dep])
# Opening them needs libraries that the node and the fuzzers do without.
import_file_deps = [import_readers_dep, hdf5_dep, zip_dep, zlib_dep, zstd_dep]
import_files_lib = static_library('wagglectl_import_files',
  custom_target(kwargs: core_unit, output: 'import_files.unity.cpp', input: [
    'import/decompression.cpp', 'import/export_manifest.cpp', 'import/hdf5_file.cpp', 'import/npz_file.cpp',
    'import/opened_source.cpp', 'import/overwrite_guard.cpp', 'import/parquet_rows.cpp', 'import/source_chain.cpp', 'import/source_list.cpp',
    'import/source_stream.cpp', 'import/child_process.cpp', 'import/extractor.cpp', 'import/folder_walk.cpp',
    'import/ignore_rules.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: import_file_deps)
import_files_dep = declare_dependency(link_with: import_files_lib, dependencies: import_readers_dep)
# The graph commands. Only they need Cypher's temporal types and a line editor.
graph_commands_lib = static_library('wagglectl_graph',
  custom_target(kwargs: core_unit, output: 'cypher.unity.cpp', input: [
    'graph/cypher_command.cpp', 'graph/cypher_session.cpp', 'graph/line_editor.cpp', 'graph/result_text.cpp',
    'graph/script_splitter.cpp']),
  custom_target(kwargs: core_unit, output: 'graph_sources.unity.cpp', input: [
    'graph/graph_header.cpp', 'graph/graph_source.cpp', 'graph/json_source.cpp', 'graph/property_types.cpp',
    'graph/source_arguments.cpp', 'graph/table_source.cpp']),
  custom_target(kwargs: core_unit, output: 'graph_import.unity.cpp', input: [
    'graph/graph_batch.cpp', 'graph/graph_check.cpp', 'graph/graph_client.cpp', 'graph/graph_import.cpp',
    'graph/graph_stats.cpp', 'graph/graph_writer.cpp']),
  custom_target(kwargs: core_unit, output: 'graph_export.unity.cpp', input: ['graph/graph_export.cpp']),
  override_options: cold_code, include_directories: root_inc,
  dependencies: [import_files_dep, graph_store_dep, cpp.find_library('edit', has_headers: 'histedit.h')])
# The command-line client is a library plus a small main, so that tests run whole commands in-process.
wagglectl_lib = static_library('wagglectl',
  custom_target(kwargs: core_unit, output: 'parser.unity.cpp', input: [
    'archive_commands.cpp', 'backup_schedule.cpp', 'backups.cpp', 'cli.cpp', 'cluster.cpp', 'cluster_backups.cpp', 'founding.cpp',
    'dry_run.cpp', 'duration_option.cpp', 'help.cpp', 'import_arguments.cpp', 'moves.cpp', 'node_names.cpp', 'point_commands.cpp',
    'decrypt.cpp', 'tenancy.cpp', 'tenant_copies.cpp', 'graph/graph_commands.cpp', 'accounts.cpp', 'tenant_arguments.cpp', 'upgrade.cpp',
    'number_options.cpp', 'reembed_command.cpp', 'deleted_collections.cpp', 'fork_command.cpp', 'tenant_billing.cpp', 'tenant_names.cpp', 'usage_command.cpp']),
  custom_target(kwargs: core_unit, output: 'shared_with_node.unity.cpp', input: ['completion.cpp', 'unlock.cpp']),
  custom_target(kwargs: async_unit, output: 'http_client.unity.cpp', input: ['http_client.cpp']),
  custom_target(kwargs: core_unit, output: 'import.unity.cpp', input: [
    'import/batch.cpp', 'import/batch_sender.cpp', 'import/import_ledger.cpp', 'import/import_state.cpp',
    'import/import_summary.cpp', 'import/importer.cpp', 'import/interruption.cpp', 'import/target_collection.cpp',
    'import/collection_checks.cpp', 'import/searched_texts.cpp', 'import_command.cpp']),
  custom_target(kwargs: core_unit, output: 'documents.unity.cpp', input: [
    'documents/document_client.cpp', 'documents/document_files.cpp', 'documents/document_import.cpp',
    'documents/document_progress.cpp', 'documents/document_run.cpp', 'documents/reembedding_run.cpp',
    'documents/renames.cpp']),
  custom_target(kwargs: core_unit, output: 'commands.unity.cpp', input: [
    'api.cpp', 'backup_drill.cpp', 'backup_transfer.cpp', 'private_file.cpp', 'backup_work.cpp', 'collections.cpp',
    'console.cpp', 'disk_probe.cpp', 'doctor.cpp', 'doctor_judge.cpp', 'endpoint.cpp', 'doctor_hub.cpp', 'hub_connection.cpp', 'hub_keys.cpp',
    'mcp.cpp', 'migrate.cpp', 'node_settings.cpp', 'search.cpp', 'status.cpp', 'audit.cpp',
    'compact.cpp', 'scrub.cpp', 'doctor_damage.cpp', 'doctor_security.cpp', 'payload_cells.cpp']),
  custom_target(kwargs: core_unit, output: 'tenant_commands.unity.cpp', input: [
    'export_download.cpp', 'ip_lists.cpp', 'keys.cpp', 'tenant_tiers.cpp', 'tenants.cpp', 'usage.cpp', 'usage_listing.cpp']),
  override_options: cold_code, cpp_args: version_arg, link_with: graph_commands_lib,
  include_directories: root_inc,
  dependencies: [import_files_dep, apply_dep, audit_chain_dep, base_dep, boost_dep, hub_cores_dep, config_dep, net_http_dep, openssl_dep, peer_files_dep, cli11_dep, markdown_fields_dep, threads_dep])
wagglectl_dep = declare_dependency(link_with: wagglectl_lib, include_directories: root_inc,
  dependencies: [import_files_dep, apply_dep, audit_chain_dep, base_dep, boost_dep, hub_cores_dep, config_dep, net_http_dep, openssl_dep, peer_files_dep, threads_dep])
wagglectl_exe = executable('wagglectl', 'main.cpp', dependencies: wagglectl_dep, include_directories: root_inc,
  install: true)
