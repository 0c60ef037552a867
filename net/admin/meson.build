admin_deps = [archive_dep, cluster_backups_dep, offload_dep, rest_dep, transfer_dep]
admin_lib = static_library('waggle_admin',
  custom_target(kwargs: async_unit, output: 'admin.unity.cpp', input: [
    'backup_routes.cpp', 'cluster_backup_routes.cpp', 'job_routes.cpp', 'past_routes.cpp', 'schedule_routes.cpp',
    'transfer_routes.cpp', 'migration.cpp', 'new_owner.cpp', 'routes.cpp', 'services.cpp', 'audit.cpp',
    'billing.cpp', 'cluster.cpp', 'offload.cpp', 'usage_history.cpp', 'exports.cpp', 'file_download.cpp', 'tenant_catalog.cpp']),
  custom_target(kwargs: async_unit, output: 'accounts.unity.cpp', input: [
    'compaction.cpp', 'replication.cpp', 'usage_shapes.cpp', 'auth_addresses.cpp', 'auth_keys.cpp', 'auth_sessions.cpp', 'auth_users.cpp',
    'auth_wire.cpp', 'encryption.cpp', 'keys.cpp', 'nodes.cpp', 'quota_override.cpp', 'shard_moves.cpp', 'tenants.cpp', 'usage.cpp',
    'accounts.cpp', 'costs.cpp', 'damage.cpp', 'tenant_lookup.cpp', 'scrub.cpp', 'upgrade.cpp']),
  custom_target(kwargs: async_unit, output: 'archive.unity.cpp', input: ['archive.cpp']),
  override_options: cold_code, include_directories: root_inc, dependencies: admin_deps)
admin_dep = declare_dependency(link_with: admin_lib, dependencies: admin_deps)
