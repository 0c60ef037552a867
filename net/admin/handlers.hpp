#pragma once
// The handlers of this folder, for routes.cpp. On the handler's executor.
#include "net/admin/services.hpp"

namespace waggle::rest {

// auth_sessions.cpp
answer auth_login(identity_context& c);
answer auth_logout(identity_context& c);
answer auth_refresh(identity_context& c);
answer auth_me(identity_context& c);
answer auth_introspect(identity_context& c);
answer auth_validate_password(identity_context& c);

// accounts.cpp
answer auth_unsettled_accounts(identity_context& c);
answer auth_settle_key(identity_context& c);
answer auth_settle_user(identity_context& c);

// tenant_lookup.cpp
answer tenant_existence(tenant_admin_context& c);
/// Whether the cluster has any record or backup of the tenant, or HiveHub knows it.
boost::asio::awaitable<result<bool>> is_known_tenant(tenant_admin_context& c, tenant_id tenant);

// auth_keys.cpp
answer auth_create_key(identity_context& c);
answer auth_list_keys(identity_context& c);
answer auth_key_usage(identity_context& c);
answer auth_change_key(identity_context& c);
answer auth_rotate_key(identity_context& c);
answer auth_revoke_key(identity_context& c);

// auth_users.cpp
answer auth_create_user(identity_context& c);
answer auth_list_users(identity_context& c);
answer auth_delete_user(identity_context& c);
answer auth_set_password(identity_context& c);

// auth_addresses.cpp
answer tenant_addresses(identity_context& c);
answer set_tenant_addresses(identity_context& c);

// keys.cpp
answer validate_own_key(identity_context& c);
answer validate_key(identity_context& c);

// audit.cpp
answer read_audit(audit_context& c);

// usage.cpp
answer usage_statistics(usage_context& c);
answer usage_quota(usage_context& c);

// cluster.cpp
answer cluster_health(tenant_admin_context& c);
answer own_cluster_stats(tenant_admin_context& c);
answer cluster_usage(tenant_admin_context& c);
answer tenant_stats(tenant_admin_context& c);

// tenant_catalog.cpp
answer create_tenant(tenant_admin_context& c);
answer list_tenants(tenant_admin_context& c);
answer get_tenant(tenant_admin_context& c);
answer rename_tenant(tenant_admin_context& c);

// tenants.cpp
answer tenant_suspend(tenant_admin_context& c);
answer tenant_resume(tenant_admin_context& c);
answer tenant_hibernate(tenant_admin_context& c);
answer tenant_wake(tenant_admin_context& c);
answer tenant_set_quota(tenant_admin_context& c);
answer tenant_cleanup(tenant_admin_context& c);
answer hub_events_route(tenant_admin_context& c);

// compaction.cpp
answer start_compaction(store_context& c);
answer compaction_status(store_context& c);
answer start_scrub(scrub_context& c);
answer scrub_status(scrub_context& c);

// encryption.cpp
answer encryption_status(tenant_admin_context& c);
answer rotate_operator_key(tenant_admin_context& c);

// migration.cpp
answer migration_scan(transfer_context& c);
answer migration_make_plan(transfer_context& c);
answer migration_execute(transfer_context& c);
answer migration_rollback(transfer_context& c);
answer migration_finish(transfer_context& c);
answer migration_status(transfer_context& c);

// transfer_routes.cpp
answer tenant_migrate(transfer_context& c);
answer set_owner(transfer_context& c);

// backup_routes.cpp
answer list_backups(tenant_backup_context& c);
answer get_backup(tenant_backup_context& c);
answer create_backup(tenant_backup_context& c);
answer consolidate_backup(tenant_backup_context& c);
answer delete_backup(tenant_backup_context& c);
answer download_backup(tenant_backup_context& c);
answer verify_backup(tenant_backup_context& c);
answer restore_backup(tenant_backup_context& c);
answer upload_backup(tenant_backup_context& c);

// job_routes.cpp
answer list_backup_jobs(tenant_backup_context& c);
answer get_backup_job(tenant_backup_context& c);
answer cancel_backup_job(tenant_backup_context& c);

// past_routes.cpp
answer list_restore_points(tenant_backup_context& c);

// schedule_routes.cpp
answer get_backup_schedule(tenant_backup_context& c);
answer set_backup_schedule(tenant_backup_context& c);
answer delete_backup_schedule(tenant_backup_context& c);

// cluster_backup_routes.cpp
answer list_cluster_backups(cluster_backup_context& c);
answer create_cluster_backup(cluster_backup_context& c);
answer show_cluster_backup(cluster_backup_context& c);
answer delete_cluster_backup(cluster_backup_context& c);
answer verify_cluster_backup(cluster_backup_context& c);
answer restore_cluster_backup(cluster_backup_context& c);
answer cancel_cluster_backup(cluster_backup_context& c);

// nodes.cpp
answer list_nodes(cluster_context& c);
answer show_node(cluster_context& c);
answer remove_node(cluster_context& c);
answer drain_node(cluster_context& c);
answer undrain_node(cluster_context& c);
answer add_node(cluster_context& c);
answer create_join_token(cluster_context& c);
answer cluster_leader(cluster_context& c);
answer cluster_role(cluster_context& c);
answer shard_distribution(cluster_context& c);
answer cluster_failover(cluster_context& c);

// shard_moves.cpp
answer add_groups(cluster_context& c);
answer rebalance(cluster_context& c);
answer rebalance_status(cluster_context& c);
answer list_migrations(cluster_context& c);
answer resync_replica(cluster_context& c);
answer show_migration(cluster_context& c);
answer cancel_migration(cluster_context& c);
answer move_tenant(cluster_context& c);

// replication.cpp
answer replication_status(replication_context& c);
answer replication_stats(replication_context& c);
answer replication_replicas(replication_context& c);
answer replication_configure(replication_context& c);

}  // namespace waggle::rest
