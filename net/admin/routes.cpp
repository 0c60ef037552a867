// The administrative routes.
#include "net/admin/handlers.hpp"

namespace waggle::rest {

// NOLINTBEGIN(bugprone-throwing-static-initialization): rows are built at compile time
// clang-format off
constinit const route_group<identity_context> identity_routes = {
    {"POST", "/auth/login", needs::nothing, "auth.login", auth_login, "Log in: exchange a user name and password for a token", R"({"username":"annie","password":"a long password"})"},
    {"GET", "/auth/me", needs::identity, "auth.me", auth_me, "Show the caller's identity", ""},
    {"POST", "/auth/logout", needs::identity, "auth.logout", auth_logout, "Revoke the caller's token", ""},
    {"POST", "/auth/refresh", needs::identity, "auth.refresh", auth_refresh, "Exchange the caller's token for a new one", ""},
    {"POST", "/auth/introspect", needs::identity, "auth.introspect", auth_introspect, "Check whether one of the caller's tokens is active",
     R"({"token":"eyJhbGciOiJIUzI1NiJ9.e30.c2lnbmF0dXJl"})"},
    {"POST", "/auth/validate-password", needs::identity, "auth.validate_password", auth_validate_password, "Check a password against the password rules",
     R"({"password":"a long password"})"},
    {"POST", "/auth/keys", needs::tenant_admin, "auth.keys.create", auth_create_key, "Create an API key", R"({"name":"ci","permissions":["read","write"],"expires_in":2592000})"},
    {"GET", "/auth/keys", needs::tenant_admin, "auth.keys.list", auth_list_keys, "List API keys, without their secrets", ""},
    {"GET", "/auth/keys/{id}/usage", needs::tenant_admin, "auth.keys.list", auth_key_usage, "Show an API key's uses per day", ""},
    {"PUT", "/auth/keys/{id}/permissions", needs::tenant_admin, "auth.keys.update", auth_change_key, "Change an API key's permissions", R"({"permissions":["read"]})"},
    {"DELETE", "/auth/keys/{id}", needs::tenant_admin, "auth.keys.revoke", auth_revoke_key, "Revoke an API key and those that it created", ""},
    {"POST", "/auth/keys/{id}/rotate", needs::tenant_admin, "auth.keys.rotate", auth_rotate_key, "Rotate an API key", ""},
    {"POST", "/auth/users", needs::node_operator, "auth.users.create", auth_create_user, "Create a user", R"({"username":"annie","password":"a long password","roles":["User"]})"},
    {"GET", "/auth/users", needs::node_operator, "auth.users.list", auth_list_users, "List users", ""},
    {"DELETE", "/auth/users/{name}", needs::node_operator, "auth.users.delete", auth_delete_user, "Delete a user", ""},
    {"PUT", "/auth/users/{name}/password", needs::identity, "auth.users.password", auth_set_password, "Change your own password, or as an operator any user's",
     R"({"password":"another long one"})"},
    {"GET", "/auth/unsettled", needs::node_operator, "auth.accounts.list", auth_unsettled_accounts, "List accounts with neither a tenant nor an operator's grant", ""},
    {"PUT", "/auth/keys/{id}/owner", needs::node_operator, "auth.accounts.settle", auth_settle_key, "Bind a key to a tenant, or make it an operator's", R"({"operator":true})"},
    {"PUT", "/auth/users/{name}/owner", needs::node_operator, "auth.accounts.settle", auth_settle_user, "Bind a user to a tenant, or make it an operator", R"({"operator":true})"},
    {"POST", "/hub/validate-key", needs::nothing, "keys.validate_self", validate_own_key, "Show an API key's permissions", R"({"key":"hh_test_00000000000000000000000000000001"})"},
    {"GET", "/hub/tenant/{id}/ip_lists", needs::node_operator, "tenant.ip_lists", tenant_addresses, "Show a tenant's IP rules", ""},
    {"PUT", "/hub/tenant/{id}/ip_lists", needs::node_operator, "tenant.ip_lists", set_tenant_addresses, "Set a tenant's IP rules",
     R"({"allowlist":["127.0.0.0/8"],"blocklist":["127.0.0.9"]})"},
    {"POST", "/cluster/keys/validate", needs::identity, "keys.validate", validate_key, "Check whether an API key is valid",
     R"({"api_key":"hh_live_00000000000000000000000000000000"})"},
};

constinit const route_group<audit_context> audit_routes = {
    {"GET", "/auth/audit", needs::tenant_admin, "audit.read", read_audit, "List audit records, newest first", ""},
};

constinit const route_group<usage_context> usage_routes = {
    {"GET", "/hub/usage/statistics", needs::read, "usage.statistics", usage_statistics, "Show a tenant's metered usage", ""},
    {"GET", "/hub/usage/quota", needs::read, "usage.quota", usage_quota, "Show a tenant's quotas and their use", ""},
};

constinit const route_group<tenant_admin_context> tenant_admin_routes = {
    {"POST", "/hub/events", needs::node_operator, "hub.events", hub_events_route, "Receive events from HiveHub",
     R"({"events":[{"id":"1","type":"quota.changed","tenant_id":"11111111-1111-4111-8111-111111111111"}]})"},
    {"GET", "/cluster/stats/self", needs::read, "get_stats", own_cluster_stats, "Show the caller's storage and request rates with their limits", ""},
    {"POST", "/hub/tenant/cleanup", needs::node_operator, "tenant.cleanup", tenant_cleanup, "Erase a tenant and its data",
     R"({"tenant_id":"11111111-1111-4111-8111-111111111111","confirm":true})"},
    {"GET", "/hub/tenant/{id}/stats", needs::read, "tenant.stats", tenant_stats, "Show a tenant's state, collections and size", ""},
    {"GET", "/hub/tenant/{id}/exists", needs::node_operator, "tenant.exists", tenant_existence, "Check whether the cluster or HiveHub knows a tenant", ""},
    {"POST", "/hub/tenant/{id}/suspend", needs::node_operator, "tenant.lifecycle", tenant_suspend, "Suspend a tenant", ""},
    {"POST", "/hub/tenant/{id}/resume", needs::node_operator, "tenant.lifecycle", tenant_resume, "Resume a tenant", ""},
    {"POST", "/hub/tenant/{id}/hibernate", needs::node_operator, "tenant.lifecycle", tenant_hibernate, "Hibernate a tenant", ""},
    {"POST", "/hub/tenant/{id}/wake", needs::node_operator, "tenant.lifecycle", tenant_wake, "Load a hibernated tenant", ""},
    {"PUT", "/hub/tenant/{id}/quota", needs::node_operator, "tenant.quota", tenant_set_quota, "Change a tenant's limits", R"({"limits":{"vector_count":100000}})"},
    {"GET", "/cluster/health", needs::node_operator, "cluster.health", cluster_health, "Show the cluster's health", ""},
    {"GET", "/cluster/tenants", needs::node_operator, "cluster.tenants", list_tenants, "List tenants", ""},
    {"POST", "/cluster/tenants", needs::node_operator, "tenant.create", create_tenant, "Create a tenant", R"({"name":"acme","limits":{"vector_count":1000000}})"},
    {"GET", "/cluster/tenants/{id}", needs::node_operator, "tenant.get", get_tenant, "Describe a tenant", ""},
    {"PATCH", "/cluster/tenants/{id}", needs::node_operator, "tenant.rename", rename_tenant, "Rename a tenant", R"({"name":"acme-eu"})"},
    {"GET", "/cluster/usage", needs::read, "cluster.usage", cluster_usage, "Show a tenant's storage and rate-limit usage", R"({"tenant_id":"11111111-1111-4111-8111-111111111111"})"},
    {"GET", "/cluster/encryption", needs::node_operator, "encryption.status", encryption_status, "Show the status of encryption at rest", ""},
    {"POST", "/cluster/encryption/rotate", needs::node_operator, "encryption.rotate", rotate_operator_key, "Rewrap all data keys with a new master key", ""},
};

constinit const route_group<transfer_context> transfer_routes = {
    {"PATCH", "/collections/{name}", needs::node_operator, "tenant.set_owner", set_owner, "Transfer a collection to another tenant",
     R"({"owner_id":"22222222-2222-4222-8222-222222222222"})"},
    {"POST", "/hub/tenant/{id}/migrate", needs::node_operator, "tenant.migrate", tenant_migrate, "Clone, transfer or export a tenant's collections",
     R"({"migration_type":"clone","target_tenant_id":"22222222-2222-4222-8222-222222222222"})"},
    {"GET", "/hub/migration", needs::node_operator, "tenant.migration", migration_scan, "List unowned collections left from standalone mode", ""},
    {"POST", "/hub/migration/plan", needs::node_operator, "tenant.migration", migration_make_plan, "Plan the migration of unowned collections to tenants",
     R"({"default_owner":"11111111-1111-4111-8111-111111111111"})"},
    {"POST", "/hub/migration/execute", needs::node_operator, "tenant.migration", migration_execute, "Execute a migration plan: copy the collections to their owners",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/rollback", needs::node_operator, "tenant.migration", migration_rollback, "Roll back a migration plan: delete the copied collections",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/finish", needs::node_operator, "tenant.migration", migration_finish, "Finish a migration plan: delete the original collections",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"GET", "/hub/migration/{plan_id}", needs::node_operator, "tenant.migration", migration_status, "Show a migration plan and its progress", ""},
};

constinit const route_group<tenant_backup_context> backup_routes = {
    {"GET", "/hub/backups", needs::read, "backup.list", list_backups, "List a tenant's backups", ""},
    {"POST", "/hub/backups", needs::write, "backup.create", create_backup, "Create a backup", R"({"name":"daily","collections":["docs"]})"},
    {"GET", "/hub/backups/{id}", needs::read, "backup.get", get_backup, "Describe a backup", ""},
    {"DELETE", "/hub/backups/{id}", needs::tenant_admin, "backup.delete", delete_backup, "Delete a backup", ""},
    {"GET", "/hub/backups/{id}/download", needs::read, "backup.download", download_backup, "Download a backup", ""},
    {"POST", "/hub/backups/{id}/verify", needs::read, "backup.verify", verify_backup, "Verify a backup's checksums", ""},
    {"POST", "/hub/backups/restore", needs::manage, "backup.restore", restore_backup, "Restore a backup or a point in time",
     R"({"backup_id":"66666666-6666-4666-8666-666666666666","overwrite":true})"},
    {"GET", "/hub/restore-points", needs::read, "backup.list", list_restore_points, "Show the range available for point-in-time recovery", ""},
    {"POST", "/hub/backups/upload", needs::manage, "backup.upload", upload_backup, "Upload a backup",
     R"({"collections":[{"name":"docs","dimension":2,"metric":"Cosine","vectors":[{"id":"v1","data":[0.1,0.2]}]}]})"},
    {"POST", "/hub/backups/{id}/consolidate", needs::write, "backup.consolidate", consolidate_backup, "Merge an incremental backup and its bases into a full backup", ""},
    {"GET", "/hub/backups/schedule", needs::read, "backup.schedule", get_backup_schedule, "Show the backup schedule", ""},
    {"PUT", "/hub/backups/schedule", needs::write, "backup.set_schedule", set_backup_schedule, "Set the backup schedule",
     R"({"every_hours":24,"mode":"incremental","full_every":7,"keep":10})"},
    {"DELETE", "/hub/backups/schedule", needs::write, "backup.set_schedule", delete_backup_schedule, "Remove the backup schedule", ""},
    {"GET", "/hub/jobs", needs::read, "backup.jobs", list_backup_jobs, "List running and recent backup and restore jobs", ""},
    {"GET", "/hub/jobs/{id}", needs::read, "backup.jobs", get_backup_job, "Show the progress or result of a backup or restore job", ""},
    {"DELETE", "/hub/jobs/{id}", needs::manage, "backup.cancel", cancel_backup_job, "Cancel a backup or restore job and discard its partial results", ""},
};

constinit const route_group<cluster_backup_context> cluster_backup_routes = {
    {"GET", "/cluster/backups", needs::node_operator, "cluster.backups", list_cluster_backups, "List cluster backups and their jobs", ""},
    {"POST", "/cluster/backups", needs::node_operator, "cluster.backups.create", create_cluster_backup, "Back up the whole cluster", ""},
    {"GET", "/cluster/backups/{id}", needs::node_operator, "cluster.backups", show_cluster_backup, "Describe a cluster backup", ""},
    {"DELETE", "/cluster/backups/{id}", needs::node_operator, "cluster.backups.delete", delete_cluster_backup, "Delete a cluster backup", ""},
    {"POST", "/cluster/backups/{id}/verify", needs::node_operator, "cluster.backups", verify_cluster_backup, "Verify the checksums of a cluster backup", ""},
    {"POST", "/cluster/backups/{id}/restore", needs::node_operator, "cluster.backups.restore", restore_cluster_backup, "Restore a cluster backup into an empty cluster", ""},
    {"POST", "/cluster/backups/cancel", needs::node_operator, "cluster.backups.cancel", cancel_cluster_backup, "Cancel the running cluster backup job", ""},
};

constinit const route_group<cluster_context> cluster_routes = {
    {"GET", "/cluster/nodes", needs::node_operator, "cluster.nodes", list_nodes, "List the cluster's nodes", ""},
    {"GET", "/cluster/nodes/{id}", needs::node_operator, "cluster.nodes", show_node, "Describe a node", ""},
    {"DELETE", "/cluster/nodes/{id}", needs::node_operator, "cluster.nodes.remove", remove_node, "Remove a node", ""},
    {"POST", "/cluster/nodes/{id}/drain", needs::node_operator, "cluster.nodes.drain", drain_node, "Drain a node: move leadership and replicas off it", ""},
    {"POST", "/cluster/nodes/{id}/undrain", needs::node_operator, "cluster.nodes.drain", undrain_node, "End the drain of a node", ""},
    {"POST", "/cluster/nodes", needs::node_operator, "cluster.nodes.add", add_node, "Always refused: nodes join with a token", ""},
    {"POST", "/cluster/peers", needs::node_operator, "cluster.nodes.add", add_node, "Always refused: nodes join with a token", ""},
    {"POST", "/cluster/rebalance", needs::node_operator, "cluster.rebalance", rebalance, "Distribute replicas evenly across the nodes", R"({"dry_run":true})"},
    {"GET", "/cluster/rebalance/status", needs::node_operator, "cluster.rebalance", rebalance_status, "Show the progress of the rebalance", ""},
    {"POST", "/cluster/groups", needs::node_operator, "cluster.groups.add", add_groups, "Add replication groups", R"({"total":3})"},
    {"GET", "/cluster/migrations", needs::node_operator, "cluster.migrations", list_migrations, "List moves of tenants and replication groups", ""},
    {"GET", "/cluster/migrations/{id}", needs::node_operator, "cluster.migrations", show_migration, "Describe a move of a tenant or replication group", ""},
    {"DELETE", "/cluster/migrations/{id}", needs::node_operator, "cluster.migrations.cancel", cancel_migration, "Cancel a move of a tenant or replication group", ""},
    {"POST", "/cluster/tenants/{id}/move", needs::node_operator, "cluster.tenants.move", move_tenant, "Move a tenant to a node, which becomes its leader", R"({"to":"2","with_shard":true})"},
    {"POST", "/cluster/replicas/{id}/resync", needs::node_operator, "cluster.resync", resync_replica, "Rebuild a node's replicas from their leaders",
     R"({"shard_id":"1"})"},
    {"POST", "/cluster/tokens", needs::node_operator, "cluster.tokens.create", create_join_token, "Create a single-use join token", R"({"ttl_seconds":600})"},
    {"GET", "/cluster/leader", needs::node_operator, "cluster.leader", cluster_leader, "Show the current leader", ""},
    {"GET", "/cluster/role", needs::node_operator, "cluster.role", cluster_role, "Show this node's role", ""},
    {"GET", "/cluster/shard-distribution", needs::node_operator, "cluster.shards", shard_distribution, "List the replicas and leader of each replication group", ""},
    {"POST", "/cluster/failover", needs::node_operator, "cluster.failover", cluster_failover, "Transfer leadership to a node", R"({"replica_id":"2"})"},
};

constinit const route_group<store_context> store_routes = {
    {"POST", "/cluster/compaction", needs::node_operator, "store.compact", start_compaction, "Start a compaction of this node's store", ""},
    {"GET", "/cluster/compaction", needs::node_operator, "store.compaction", compaction_status, "Status of this node's latest compaction", ""},
};

constinit const route_group<scrub_context> scrub_routes = {
    {"POST", "/cluster/scrub", needs::node_operator, "store.scrub", start_scrub, "Start a scrub, which verifies a node's files and repairs them", ""},
    {"GET", "/cluster/scrub", needs::node_operator, "store.scrub_status", scrub_status, "Status and findings of a node's latest scrub", ""},
};

constinit const route_group<replication_context> replication_routes = {
    {"GET", "/replication/status", needs::identity, "replication.status", replication_status, "Show this node's replication role", ""},
    {"GET", "/replication/stats", needs::identity, "replication.status", replication_stats, "Show replication lag and volume", ""},
    {"GET", "/replication/replicas", needs::identity, "replication.replicas", replication_replicas, "List the replicas of replication group 0", ""},
    {"POST", "/replication/configure", needs::node_operator, "replication.configure", replication_configure, "Always refused: replication follows membership", ""},
};
// clang-format on
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace waggle::rest
