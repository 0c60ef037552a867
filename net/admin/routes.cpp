// The administrative routes.
#include "net/admin/handlers.hpp"

namespace waggle::rest {

// NOLINTBEGIN(bugprone-throwing-static-initialization): rows are built at compile time
// clang-format off
constinit const route_group<identity_context> identity_routes = {
    {"POST", "/auth/login", needs::nothing, "auth.login", auth_login, "A token for a user name and password", R"({"username":"annie","password":"a long password"})"},
    {"GET", "/auth/me", needs::identity, "auth.me", auth_me, "Who the credential is", ""},
    {"POST", "/auth/logout", needs::identity, "auth.logout", auth_logout, "Revoke the token that is shown", ""},
    {"POST", "/auth/refresh", needs::identity, "auth.refresh", auth_refresh, "A new token for the one that is shown", ""},
    {"POST", "/auth/introspect", needs::identity, "auth.introspect", auth_introspect, "Whether a token of one's own is active",
     R"({"token":"eyJhbGciOiJIUzI1NiJ9.e30.c2lnbmF0dXJl"})"},
    {"POST", "/auth/validate-password", needs::identity, "auth.validate_password", auth_validate_password, "Whether a password may be used",
     R"({"password":"a long password"})"},
    {"POST", "/auth/keys", needs::tenant_admin, "auth.keys.create", auth_create_key, "Make an API key", R"({"name":"ci","permissions":["read","write"],"expires_in":2592000})"},
    {"GET", "/auth/keys", needs::tenant_admin, "auth.keys.list", auth_list_keys, "API keys, without their secrets", ""},
    {"GET", "/auth/keys/{id}/usage", needs::tenant_admin, "auth.keys.list", auth_key_usage, "Uses of an API key by day", ""},
    {"PUT", "/auth/keys/{id}/permissions", needs::tenant_admin, "auth.keys.update", auth_change_key, "Change what an API key may do", R"({"permissions":["read"]})"},
    {"DELETE", "/auth/keys/{id}", needs::tenant_admin, "auth.keys.revoke", auth_revoke_key, "Revoke an API key, at once", ""},
    {"POST", "/auth/keys/{id}/rotate", needs::tenant_admin, "auth.keys.rotate", auth_rotate_key, "Replace an API key", ""},
    {"POST", "/auth/users", needs::node_operator, "auth.users.create", auth_create_user, "Make a user", R"({"username":"annie","password":"a long password","roles":["User"]})"},
    {"GET", "/auth/users", needs::node_operator, "auth.users.list", auth_list_users, "All users", ""},
    {"DELETE", "/auth/users/{name}", needs::node_operator, "auth.users.delete", auth_delete_user, "Delete a user", ""},
    {"PUT", "/auth/users/{name}/password", needs::identity, "auth.users.password", auth_set_password, "Change one's own password, or as operator any",
     R"({"password":"another long one"})"},
    {"POST", "/hub/validate-key", needs::nothing, "keys.validate_self", validate_own_key, "What a key may do", R"({"key":"hh_test_00000000000000000000000000000001"})"},
    {"GET", "/hub/tenant/{id}/ip_lists", needs::node_operator, "tenant.ip_lists", tenant_addresses, "From where a tenant's clients may come", ""},
    {"PUT", "/hub/tenant/{id}/ip_lists", needs::node_operator, "tenant.ip_lists", set_tenant_addresses, "Set from where they may come",
     R"({"allowlist":["127.0.0.0/8"],"blocklist":["127.0.0.9"]})"},
    {"POST", "/cluster/keys/validate", needs::identity, "keys.validate", validate_key, "Whether a key is valid",
     R"({"api_key":"hh_live_00000000000000000000000000000000"})"},
};

constinit const route_group<audit_context> audit_routes = {
    {"GET", "/auth/audit", needs::tenant_admin, "audit.read", read_audit, "What was done, newest first", ""},
};

constinit const route_group<usage_context> usage_routes = {
    {"GET", "/hub/usage/statistics", needs::read, "usage.statistics", usage_statistics, "Usage of a user", ""},
    {"GET", "/hub/usage/quota", needs::read, "usage.quota", usage_quota, "Quota of a user", ""},
};

constinit const route_group<tenant_admin_context> tenant_admin_routes = {
    {"POST", "/hub/events", needs::node_operator, "hub.events", hub_events_route, "News from HiveHub",
     R"({"events":[{"id":"1","type":"quota.changed","tenant_id":"11111111-1111-4111-8111-111111111111"}]})"},
    {"POST", "/hub/tenant/cleanup", needs::node_operator, "tenant.cleanup", tenant_cleanup, "Delete a tenant",
     R"({"tenant_id":"11111111-1111-4111-8111-111111111111","confirm":true})"},
    {"GET", "/hub/tenant/{id}/stats", needs::read, "tenant.stats", tenant_stats, "Figures of a tenant", ""},
    {"POST", "/hub/tenant/{id}/suspend", needs::node_operator, "tenant.lifecycle", tenant_suspend, "Suspend a tenant", ""},
    {"POST", "/hub/tenant/{id}/resume", needs::node_operator, "tenant.lifecycle", tenant_resume, "Resume a tenant", ""},
    {"POST", "/hub/tenant/{id}/hibernate", needs::node_operator, "tenant.lifecycle", tenant_hibernate, "Hibernate a tenant", ""},
    {"POST", "/hub/tenant/{id}/wake", needs::node_operator, "tenant.lifecycle", tenant_wake, "Wake a tenant", ""},
    {"PUT", "/hub/tenant/{id}/quota", needs::node_operator, "tenant.quota", tenant_set_quota, "Set limits of a tenant", R"({"limits":{"vector_count":100000}})"},
    {"GET", "/cluster/health", needs::node_operator, "cluster.health", cluster_health, "Health of the cluster", ""},
    {"GET", "/cluster/tenants", needs::node_operator, "cluster.tenants", cluster_tenants, "All tenants", ""},
    {"GET", "/cluster/usage", needs::read, "cluster.usage", cluster_usage, "Usage of a tenant", R"({"tenant_id":"11111111-1111-4111-8111-111111111111"})"},
    {"GET", "/cluster/encryption", needs::node_operator, "encryption.status", encryption_status, "Whether the node's data is encrypted", ""},
    {"POST", "/cluster/encryption/rotate", needs::node_operator, "encryption.rotate", rotate_operator_key, "Wrap all data keys with the operator's new key", ""},
};

constinit const route_group<transfer_context> transfer_routes = {
    {"PATCH", "/collections/{name}", needs::node_operator, "tenant.set_owner", set_owner, "Give a tenant's collection to another tenant",
     R"({"owner_id":"22222222-2222-4222-8222-222222222222"})"},
    {"POST", "/hub/tenant/{id}/migrate", needs::node_operator, "tenant.migrate", tenant_migrate, "Copy all that a tenant has to another tenant, or into files",
     R"({"migration_type":"clone","target_tenant_id":"22222222-2222-4222-8222-222222222222"})"},
    {"GET", "/hub/migration", needs::node_operator, "tenant.migration", migration_scan, "Collections that are nobody's", ""},
    {"POST", "/hub/migration/plan", needs::node_operator, "tenant.migration", migration_make_plan, "Plan who gets them",
     R"({"default_owner":"11111111-1111-4111-8111-111111111111"})"},
    {"POST", "/hub/migration/execute", needs::node_operator, "tenant.migration", migration_execute, "Give them to tenants",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/rollback", needs::node_operator, "tenant.migration", migration_rollback, "Take the copies away",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/finish", needs::node_operator, "tenant.migration", migration_finish, "Delete what was given to tenants",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"GET", "/hub/migration/{plan_id}", needs::node_operator, "tenant.migration", migration_status, "How far a migration is", ""},
};

constinit const route_group<tenant_backup_context> backup_routes = {
    {"GET", "/hub/backups", needs::read, "backup.list", list_backups, "Backups of a user", ""},
    {"POST", "/hub/backups", needs::write, "backup.create", create_backup, "Make a backup", R"({"name":"daily","collections":["docs"]})"},
    {"GET", "/hub/backups/{id}", needs::read, "backup.get", get_backup, "One backup", ""},
    {"DELETE", "/hub/backups/{id}", needs::manage, "backup.delete", delete_backup, "Delete a backup", ""},
    {"GET", "/hub/backups/{id}/download", needs::read, "backup.download", download_backup, "A backup as a file", ""},
    {"POST", "/hub/backups/{id}/verify", needs::read, "backup.verify", verify_backup, "Check a backup against its checksum", ""},
    {"POST", "/hub/backups/restore", needs::manage, "backup.restore", restore_backup, "Restore a backup",
     R"({"backup_id":"66666666-6666-4666-8666-666666666666","overwrite":true})"},
    {"GET", "/hub/restore-points", needs::read, "backup.list", list_restore_points, "Where in its past a user can go back to", ""},
    {"POST", "/hub/backups/upload", needs::manage, "backup.upload", upload_backup, "Bring a backup in",
     R"({"collections":[{"name":"docs","dimension":2,"metric":"Cosine","vectors":[{"id":"v1","data":[0.1,0.2]}]}]})"},
    {"POST", "/hub/backups/{id}/consolidate", needs::write, "backup.consolidate", consolidate_backup, "Make one full backup of an incremental one and all that it adds to", ""},
    {"GET", "/hub/backups/schedule", needs::read, "backup.schedule", get_backup_schedule, "When backups of a user are made by themselves", ""},
    {"PUT", "/hub/backups/schedule", needs::write, "backup.set_schedule", set_backup_schedule, "Make backups by themselves from now on",
     R"({"every_hours":24,"mode":"incremental","full_every":7,"keep":14})"},
    {"DELETE", "/hub/backups/schedule", needs::write, "backup.set_schedule", delete_backup_schedule, "Make none by themselves any more", ""},
    {"GET", "/hub/jobs", needs::read, "backup.jobs", list_backup_jobs, "Backups and restores at work, and the last ones", ""},
    {"GET", "/hub/jobs/{id}", needs::read, "backup.jobs", get_backup_job, "How far one of them is, or how it ended", ""},
    {"DELETE", "/hub/jobs/{id}", needs::manage, "backup.cancel", cancel_backup_job, "Cancel one: nothing of it is left", ""},
};

constinit const route_group<cluster_backup_context> cluster_backup_routes = {
    {"GET", "/cluster/backups", needs::node_operator, "cluster.backups", list_cluster_backups, "Backups of the whole cluster, and work on them", ""},
    {"POST", "/cluster/backups", needs::node_operator, "cluster.backups.create", create_cluster_backup, "Back up the whole cluster", ""},
    {"GET", "/cluster/backups/{id}", needs::node_operator, "cluster.backups", show_cluster_backup, "What one of them has", ""},
    {"DELETE", "/cluster/backups/{id}", needs::node_operator, "cluster.backups.delete", delete_cluster_backup, "Delete one", ""},
    {"POST", "/cluster/backups/{id}/verify", needs::node_operator, "cluster.backups", verify_cluster_backup, "Read and compare all its files", ""},
    {"POST", "/cluster/backups/{id}/restore", needs::node_operator, "cluster.backups.restore", restore_cluster_backup, "Bring all of it back onto an empty cluster", ""},
    {"POST", "/cluster/backups/cancel", needs::node_operator, "cluster.backups.cancel", cancel_cluster_backup, "End the work on backups of the cluster", ""},
};

constinit const route_group<cluster_context> cluster_routes = {
    {"GET", "/cluster/nodes", needs::node_operator, "cluster.nodes", list_nodes, "Nodes of the cluster", ""},
    {"GET", "/cluster/nodes/{id}", needs::node_operator, "cluster.nodes", show_node, "One node", ""},
    {"DELETE", "/cluster/nodes/{id}", needs::node_operator, "cluster.nodes.remove", remove_node, "Remove a node", ""},
    {"POST", "/cluster/nodes/{id}/drain", needs::node_operator, "cluster.nodes.drain", drain_node, "Let a node lead nothing, so that it can go", ""},
    {"POST", "/cluster/nodes/{id}/undrain", needs::node_operator, "cluster.nodes.drain", undrain_node, "Let it lead again", ""},
    {"POST", "/cluster/nodes", needs::node_operator, "cluster.nodes.add", add_node, "Not here: a node joins by itself", ""},
    {"POST", "/cluster/peers", needs::node_operator, "cluster.nodes.add", add_node, "Not here: a node joins by itself", ""},
    {"POST", "/cluster/rebalance", needs::node_operator, "cluster.rebalance", rebalance, "Share out the shards' replicas evenly", R"({"dry_run":true})"},
    {"GET", "/cluster/rebalance/status", needs::node_operator, "cluster.rebalance", rebalance_status, "How far that is", ""},
    {"POST", "/cluster/groups", needs::node_operator, "cluster.groups.add", add_groups, "Raise the number of replication groups", R"({"total":3})"},
    {"GET", "/cluster/migrations", needs::node_operator, "cluster.migrations", list_migrations, "Tenants and shards that move or have moved", ""},
    {"GET", "/cluster/migrations/{id}", needs::node_operator, "cluster.migrations", show_migration, "One of them", ""},
    {"DELETE", "/cluster/migrations/{id}", needs::node_operator, "cluster.migrations.cancel", cancel_migration, "Leave it where it was", ""},
    {"POST", "/cluster/tenants/{id}/move", needs::node_operator, "cluster.tenants.move", move_tenant, "Move a tenant to a node that leads it then", R"({"to":"2","with_shard":true})"},
    {"POST", "/cluster/replicas/{id}/resync", needs::node_operator, "cluster.resync", resync_replica, "Let a node copy its shards anew from who leads them",
     R"({"shard_id":"1"})"},
    {"POST", "/cluster/tokens", needs::node_operator, "cluster.tokens.create", create_join_token, "A token that lets one node join", R"({"ttl_seconds":600})"},
    {"GET", "/cluster/leader", needs::node_operator, "cluster.leader", cluster_leader, "Who leads", ""},
    {"GET", "/cluster/role", needs::node_operator, "cluster.role", cluster_role, "What this node is", ""},
    {"GET", "/cluster/shard-distribution", needs::node_operator, "cluster.shards", shard_distribution, "Where the data are, and who leads them", ""},
    {"POST", "/cluster/failover", needs::node_operator, "cluster.failover", cluster_failover, "Let another node lead", R"({"replica_id":"2"})"},
};

constinit const route_group<store_context> store_routes = {
    {"POST", "/cluster/compaction", needs::node_operator, "store.compact", start_compaction, "Start a compaction of this node's store", ""},
    {"GET", "/cluster/compaction", needs::node_operator, "store.compaction", compaction_status, "Status of this node's latest compaction", ""},
};

constinit const route_group<replication_context> replication_routes = {
    {"GET", "/replication/status", needs::identity, "replication.status", replication_status, "This node's part in replication", ""},
    {"GET", "/replication/stats", needs::identity, "replication.status", replication_stats, "How much was replicated, and what lags", ""},
    {"GET", "/replication/replicas", needs::identity, "replication.replicas", replication_replicas, "The nodes that have copies", ""},
    {"POST", "/replication/configure", needs::node_operator, "replication.configure", replication_configure, "Not here: replication follows membership", ""},
};
// clang-format on
// NOLINTEND(bugprone-throwing-static-initialization)

}  // namespace waggle::rest
