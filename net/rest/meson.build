# GCC 12 takes Asio's coroutine frames for a new/delete mismatch (GCC bug 104475).
coroutine_args = cpp.get_supported_arguments('-Wno-mismatched-new-delete')
# Reading request bodies needs no node: a library of its own, for tests and fuzzers.
rest_requests_lib = static_library('waggle_rest_requests',
  'collection_request.cpp', 'decoder.cpp', 'point_request.cpp', 'search_request.cpp', 'text_request.cpp',
  include_directories: root_inc, dependencies: [base_dep, payload_dep, text_dep])
rest_requests_dep = declare_dependency(link_with: rest_requests_lib, dependencies: [base_dep, payload_dep, text_dep])
# What is in a backup's file needs no node either, and a native one no JSON of ours.
native_backups_lib = static_library('waggle_native_backups', '../backups/json_pieces.cpp', '../backups/native_codec.cpp', '../backups/native_file.cpp',
  '../backups/native_merkle.cpp', include_directories: root_inc, dependencies: [base_dep, log_dep, payload_dep])
native_backups_dep = declare_dependency(link_with: native_backups_lib, dependencies: [base_dep, log_dep, payload_dep])
backup_files_deps = [apply_dep, bridge_dep, http_reading_dep, native_backups_dep, rest_requests_dep]
backup_files_lib = static_library('waggle_backup_files',
  '../backups/archive_reader.cpp', '../backups/archive_writer.cpp', '../backups/backup_file.cpp', '../backups/backup_job.cpp',
  '../backups/backup_record.cpp', '../backups/canonical_json.cpp', '../backups/collection_settings.cpp', '../backups/json_archive_reader.cpp',
  '../backups/backup_schedule.cpp', '../backups/native_archive_reader.cpp', '../backups/native_changes.cpp', '../backups/native_join.cpp', '../backups/native_output.cpp',
  '../backups/native_writer.cpp', '../backups/past_reader.cpp', '../backups/reading_pace.cpp', '../backups/restore_points.cpp',
  '../backups/tenant_view.cpp', include_directories: root_inc, dependencies: backup_files_deps)
backup_files_dep = declare_dependency(link_with: backup_files_lib, dependencies: backup_files_deps)
backups = files('../backups/backup_arrival.cpp', '../backups/backup_consolidate.cpp', '../backups/backup_copies.cpp', '../backups/backup_create.cpp', '../backups/backup_jobs.cpp', '../backups/backup_keeper.cpp',
  '../backups/backup_offsite.cpp', '../backups/backup_past.cpp', '../backups/backup_replicas.cpp', '../backups/backup_restore.cpp', '../backups/backup_schedules.cpp', '../backups/backup_threads.cpp', '../backups/backup_upkeep.cpp', '../backups/backup_upload.cpp',
  '../backups/graph_source.cpp', '../backups/job_routes.cpp', '../backups/native_chain.cpp', '../backups/past_routes.cpp', '../backups/remote_copies.cpp', '../backups/routes.cpp', '../backups/schedule_routes.cpp', '../backups/tenant_entries.cpp')
cluster_backups = files('../cluster_backups/cluster_calls.cpp', '../cluster_backups/cluster_create.cpp', '../cluster_backups/cluster_folder.cpp',
  '../cluster_backups/cluster_job.cpp', '../cluster_backups/cluster_keeper.cpp', '../cluster_backups/cluster_manifest.cpp',
  '../cluster_backups/cluster_restore.cpp', '../cluster_backups/routes.cpp', '../cluster_backups/tenant_packer.cpp')
copies = files('../copies/collection_copier.cpp', '../copies/copy_job.cpp', '../copies/export_file.cpp', '../copies/export_folder.cpp',
  '../copies/export_jobs.cpp', '../copies/routes.cpp', '../copies/tenant_copies.cpp')
# As is reading what Qdrant's clients send.
qdrant_requests_lib = static_library('waggle_qdrant_requests',
  '../qdrant/formula.cpp', '../qdrant/ordering.cpp', '../qdrant/payload_parts.cpp', '../qdrant/points.cpp', '../qdrant/query.cpp',
  include_directories: root_inc, dependencies: [rest_requests_dep, shard_dep])
qdrant_requests_dep = declare_dependency(link_with: qdrant_requests_lib, dependencies: [rest_requests_dep, shard_dep])
qdrant_handlers = files('../qdrant/aliases.cpp', '../qdrant/collection_config.cpp', '../qdrant/collections.cpp', '../qdrant/envelope.cpp', '../qdrant/groups.cpp',
  '../qdrant/notes.cpp', '../qdrant/payload_writes.cpp', '../qdrant/query_run.cpp', '../qdrant/reads.cpp', '../qdrant/search.cpp', '../qdrant/service.cpp', '../qdrant/shard_questions.cpp',
  '../qdrant/snapshots.cpp', '../qdrant/targets.cpp', '../qdrant/update_batch.cpp', '../qdrant/write_bodies.cpp', '../qdrant/writes.cpp')
rest_deps = [backup_files_dep, graphql_requests_dep, qdrant_requests_dep, rest_requests_dep, mcp_messages_dep, audit_dep, bridge_dep, peers_dep, identity_dep, net_config_dep, net_metrics_dep, tenants_dep, usage_dep, objects_dep]
rest_lib = static_library('waggle_rest', backups, cluster_backups, copies, graphql_front, mcp_handlers, qdrant_handlers,
  'audit.cpp', 'audit_trail.cpp', 'auth_addresses.cpp', 'auth_keys.cpp', 'auth_sessions.cpp', 'auth_users.cpp', 'auth_wire.cpp', 'cluster.cpp', 'collections.cpp',
  'discovery.cpp', 'encryption.cpp', 'expiry.cpp', 'growth.cpp', 'handler.cpp', 'insert.cpp', 'keys.cpp', 'migration.cpp', 'node_lines.cpp', 'nodes.cpp', 'open_stream.cpp', 'openapi.cpp', 'pipeline.cpp', 'pipeline_records.cpp', 'replication.cpp', 'route_caller.cpp', 'route_place.cpp', 'route_schemas.cpp', 'routes.cpp', 'schema_notation.cpp', 'search.cpp',
  'search_support.cpp', 'server.cpp', 'shapes.cpp', 'shard_moves.cpp', 'slow_searches.cpp', 'tenant_census.cpp', 'tenant_gates.cpp', 'tenant_metrics.cpp', 'tenant_services.cpp', 'tenants.cpp', 'transfer.cpp', 'usage.cpp', 'usage_shapes.cpp',
  'vector_pages.cpp', 'vectors.cpp', 'work_metrics.cpp', 'write_support.cpp',
  cpp_args: coroutine_args, cpp_pch: '../../actors/pch.hpp', include_directories: root_inc, dependencies: rest_deps)
rest_dep = declare_dependency(link_with: rest_lib, dependencies: rest_deps)
