#include "net/rest/routes.hpp"

#include <algorithm>
#include <unordered_map>

#include "net/admin/encryption.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/rest/backup_handlers.hpp"
#include "net/rest/cluster_handlers.hpp"
#include "net/rest/front_handlers.hpp"
#include "net/rest/handlers.hpp"

namespace waggle::rest {
namespace {

// clang-format off
constexpr route table[] = {
    // health and server
    {"GET", "/", 'P', "server_info", server_info, "Name, version and protocols", ""},
    {"GET", "/health", 'P', "health", health, "Health of the node", ""},
    {"GET", "/healthz", 'P', "health", liveness, "The process answers", ""},
    {"GET", "/livez", 'P', "health", liveness, "The process answers", ""},
    {"GET", "/readyz", 'P', "health", readiness, "Recovered and able to write", ""},
    {"GET", "/status", 'A', "server_status", server_status, "Uptime and collection count", ""},
    {"GET", "/stats", 'R', "get_database_stats", get_database_stats, "Totals and all collections", ""},
    {"GET", "/openapi.json", 'P', "openapi", openapi_document, "This document", ""},
    {"GET", "/docs", 'P', "openapi", docs_page, "The document as a page", ""},
    {"GET", "/metrics", 'P', "metrics", metrics_text, "Prometheus metrics", ""},
    {"GET", "/prometheus/metrics", 'P', "metrics", metrics_text, "Prometheus metrics", ""},
    {"GET", "/indexing/progress", 'R', "indexing_progress", indexing_progress, "Which collections are being indexed", ""},
    {"GET", "/logs", 'O', "admin.logs", not_implemented, "Recent log lines", ""},
    {"GET", "/metrics/runtime", 'O', "admin.runtime", not_implemented, "Runtime figures", ""},
    {"GET", "/slow_queries", 'T', "slow_queries", slow_queries, "Searches that took long", ""},
    {"POST", "/slow_queries/config", 'T', "slow_queries", set_slow_queries, "From when a search took long, and how many are kept", R"({"threshold_ms":50,"capacity":100})"},
    // collections
    {"GET", "/collections", 'R', "list_collections", list_collections, "All collections by name", ""},
    {"POST", "/collections", 'C', "create_collection", create_collection_route, "Create a collection",
     R"({"name":"docs","dimension":4,"metric":"cosine"})"},
    {"GET", "/collections/empty", 'R', "list_empty_collections", list_empty_collections, "Collections without points", ""},
    {"DELETE", "/collections/cleanup", 'C', "cleanup_empty_collections", cleanup_empty_collections, "Remove empty collections", ""},
    {"GET", "/collections/{name}", 'R', "get_collection_info", get_collection_info, "One collection", ""},
    {"PUT", "/collections/{name}", 'C', "update_collection", update_collection, "Change description, ef_search",
     R"({"description":"my documents","hnsw":{"ef_search":128}})"},
    {"PATCH", "/collections/{name}", 'O', "tenant.set_owner", set_owner, "Give a tenant's collection to another tenant",
     R"({"owner_id":"22222222-2222-4222-8222-222222222222"})"},
    {"DELETE", "/collections/{name}", 'C', "delete_collection", delete_collection, "Delete a collection and its points", ""},
    {"POST", "/collections/{name}/force-save", 'W', "flush_collection", flush_collection, "Seal what is in memory", ""},
    {"POST", "/collections/{name}/rename", 'C', "rename_collection", rename_collection, "Rename a collection",
     R"({"new_name":"papers"})"},
    {"POST", "/collections/{name}/snapshot", 'C', "create_snapshot", create_snapshot, "Keep the points under a snapshot id", ""},
    {"GET", "/collections/{name}/snapshots", 'R', "list_snapshots", list_snapshots, "Snapshots of a collection", ""},
    {"POST", "/collections/{name}/snapshots/{id}/restore", 'C', "restore_snapshot", restore_snapshot, "Bring a snapshot back", ""},
    {"POST", "/collections/{name}/reindex", 'C', "reindex_collection", reindex_collection, "Build the graphs again with other parameters",
     R"({"m":24})"},
    {"POST", "/collections/{name}/reencode", 'C', "reencode_collection", reencode_collection, "Change what of the vectors is in memory",
     R"({"target_encoding":"sq8"})"},
    {"POST", "/collections/{name}/ttl", 'C', "set_collection_ttl", set_collection_ttl, "How long points live that are written from now on",
     R"({"ttl_secs":86400})"},
    // insert
    {"POST", "/insert", 'W', "insert_text", insert_text, "Insert one text",
     R"({"collection":"docs","text":"Honeybees dance to tell the hive where the flowers are."})"},
    {"POST", "/insert_texts", 'W', "batch_insert_texts", batch_insert_texts, "Insert many texts",
     R"({"collection":"docs","texts":[{"id":"t1","text":"one"},{"id":"t2","text":"two"}]})"},
    {"POST", "/batch_insert", 'W', "batch_insert_texts", batch_insert_texts, "Insert many texts",
     R"({"collection":"docs","texts":[{"text":"three"}]})"},
    {"POST", "/insert_vectors", 'W', "insert_vectors", insert_vectors, "Insert vectors",
     R"({"collection":"docs","vectors":[{"id":"v1","embedding":[0.1,0.2,0.3,0.4],"payload":{"kind":"a"}}]})"},
    {"POST", "/collections/{name}/vectors", 'W', "insert_vectors", insert_vectors_into, "Insert vectors",
     R"({"vectors":[{"id":"v2","vector":[0.4,0.3,0.2,0.1]}]})"},
    {"POST", "/collections/{name}/points", 'W', "insert_vectors", upsert_points, "Upsert points (Qdrant body)",
     R"({"points":[{"id":1,"vector":[0.9,0.1,0.1,0.1],"payload":{"kind":"b"}}]})"},
    {"PUT", "/collections/{name}/points", 'W', "insert_vectors", upsert_points, "Upsert points (Qdrant body)",
     R"({"points":[{"id":2,"vector":[0.1,0.9,0.1,0.1]}]})"},
    // vectors
    {"GET", "/collections/{name}/vectors", 'R', "list_vectors", list_vectors, "Page through the points by id", ""},
    {"GET", "/collections/{name}/vectors/{id}", 'R', "get_vector", get_vector, "One point", ""},
    {"PUT", "/collections/{name}/vectors/{id}", 'W', "update_vector", update_vector, "Replace parts of a point",
     R"({"payload":{"kind":"c"}})"},
    {"DELETE", "/collections/{name}/vectors/{id}", 'D', "delete_vector", delete_vector, "Delete one point", ""},
    {"PATCH", "/collections/{name}/vectors/{id}/expiry", 'W', "set_vector_expiry", set_vector_expiry, "When one point ends",
     R"({"expires_at":4102444800000})"},
    {"POST", "/collections/{name}/vectors/move", 'D', "move_vectors", move_vectors, "Move points to another collection",
     R"({"destination":"archive","ids":["v1"]})"},
    {"POST", "/collections/{name}/vectors/copy", 'W', "copy_vectors", copy_vectors, "Copy points to another collection",
     R"({"destination":"archive","ids":["v1"]})"},
    {"POST", "/collections/{name}/vectors/delete_by_filter", 'D', "delete_by_filter", delete_by_filter,
     "Delete what a filter matches", R"({"filter":{"must":[{"key":"kind","match":{"value":"a"}}]}})"},
    {"POST", "/collections/{name}/vectors/bulk_update_metadata", 'W', "bulk_update_metadata", bulk_update_metadata,
     "Merge a patch into what a filter matches",
     R"({"filter":{"must":[{"key":"kind","match":{"value":"a"}}]},"patch":{"seen":true}})"},
    {"POST", "/vector", 'R', "get_vector", get_vector_by_body, "One point", R"({"collection":"docs","id":"v1"})"},
    {"POST", "/update", 'W', "update_vector", update_vector_by_body, "Replace parts of a point",
     R"({"collection":"docs","id":"v1","payload":{"kind":"d"}})"},
    {"POST", "/delete", 'D', "delete_vector", delete_vector_by_body, "Delete one point", R"({"collection":"docs","id":"v1"})"},
    {"POST", "/batch_update", 'W', "batch_update", batch_update, "Replace parts of many points",
     R"({"collection":"docs","updates":[{"id":"v1","payload":{"kind":"e"}}]})"},
    {"POST", "/batch_delete", 'D', "batch_delete", batch_delete, "Delete many points", R"({"collection":"docs","ids":["v1","v2"]})"},
    {"POST", "/embed", 'R', "embed_text", embed_text, "Embed a text", R"({"text":"waggle dance"})"},
    // search
    {"POST", "/search", 'R', "search", search, "Nearest points to a vector",
     R"({"collection":"docs","vector":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/collections/{name}/search", 'R', "search", search_in, "Nearest points to a vector",
     R"({"vector":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/collections/{name}/search/text", 'R', "search_semantic", search_text, "Points by the words of their text",
     R"({"query":"honeybee dance","limit":3})"},
    {"POST", "/collections/{name}/hybrid_search", 'R', "search_hybrid", search_hybrid, "Vector and words together",
     R"({"query":"honeybee dance","limit":3})"},
    {"POST", "/collections/{name}/search/file", 'R', "search_by_file", search_by_file, "Points like those of a stored file",
     R"({"file_path":"bees.md","limit":3})"},
    {"POST", "/collections/{name}/explain", 'R', "explain_search", explain_search, "A search and what it cost",
     R"({"vector":[0.1,0.2,0.3,0.4],"k":3})"},
    {"POST", "/batch_search", 'R', "batch_search", batch_search, "Many searches of one collection",
     R"({"collection":"docs","queries":[{"query":"dance"},{"vector":[0.1,0.2,0.3,0.4]}]})"},
    {"POST", "/multi_collection_search", 'R', "multi_collection_search", multi_collection_search,
     "One text over several collections", R"({"query":"dance","collections":["docs"]})"},
    {"POST", "/intelligent_search", 'R', "search_intelligent", intelligent_search,
     "One text over own collections, expanded and diversified", R"({"query":"honeybee dance"})"},
    {"POST", "/semantic_search", 'R', "search_semantic", semantic_search, "One text over one collection",
     R"({"query":"dance","collection":"docs"})"},
    {"POST", "/contextual_search", 'R', "contextual_search", contextual_search, "One text, preferring a context",
     R"({"query":"dance","collection":"docs","context_filters":{"kind":"a"}})"},
    // GraphQL
    {"POST", "/graphql", 'A', "graphql", graphql_route, "GraphQL operations", R"({"query":"{ collections { name vectorCount } }"})"},
    {"GET", "/graphql", 'A', "graphql", graphql_route, "GraphQL queries, in the parameters", R"({"query":"{ collections { name } }"})"},
    {"GET", "/graphiql", 'A', "graphql", graphql_page_route, "A page to write GraphQL operations in", ""},
    // local identity
    {"POST", "/auth/login", 'P', "auth.login", auth_login, "A token for a user name and password", R"({"username":"annie","password":"a long password"})"},
    {"GET", "/auth/me", 'A', "auth.me", auth_me, "Who the credential is", ""},
    {"POST", "/auth/logout", 'A', "auth.logout", auth_logout, "Revoke the token that is shown", ""},
    {"POST", "/auth/refresh", 'A', "auth.refresh", auth_refresh, "A new token for the one that is shown", ""},
    {"POST", "/auth/introspect", 'A', "auth.introspect", auth_introspect, "Whether a token of one's own is active",
     R"({"token":"eyJhbGciOiJIUzI1NiJ9.e30.c2lnbmF0dXJl"})"},
    {"POST", "/auth/validate-password", 'A', "auth.validate_password", auth_validate_password, "Whether a password may be used",
     R"({"password":"a long password"})"},
    {"POST", "/auth/keys", 'T', "auth.keys.create", auth_create_key, "Make an API key", R"({"name":"ci","permissions":["read","write"],"expires_in":2592000})"},
    {"GET", "/auth/keys", 'T', "auth.keys.list", auth_list_keys, "API keys, without their secrets", ""},
    {"GET", "/auth/keys/{id}/usage", 'T', "auth.keys.list", auth_key_usage, "Uses of an API key by day", ""},
    {"PUT", "/auth/keys/{id}/permissions", 'T', "auth.keys.update", auth_change_key, "Change what an API key may do", R"({"permissions":["read"]})"},
    {"DELETE", "/auth/keys/{id}", 'T', "auth.keys.revoke", auth_revoke_key, "Revoke an API key, at once", ""},
    {"POST", "/auth/keys/{id}/rotate", 'T', "auth.keys.rotate", auth_rotate_key, "Replace an API key", ""},
    {"POST", "/auth/users", 'O', "auth.users.create", auth_create_user, "Make a user", R"({"username":"annie","password":"a long password","roles":["User"]})"},
    {"GET", "/auth/users", 'O', "auth.users.list", auth_list_users, "All users", ""},
    {"DELETE", "/auth/users/{name}", 'O', "auth.users.delete", auth_delete_user, "Delete a user", ""},
    {"PUT", "/auth/users/{name}/password", 'A', "auth.users.password", auth_set_password, "Change one's own password, or as operator any",
     R"({"password":"another long one"})"},
    {"GET", "/auth/audit", 'T', "audit.read", read_audit, "What was done, newest first", ""},
    // other protocols
    {"POST", "/mcp", 'A', "mcp", mcp_message, "Model Context Protocol: one JSON-RPC message", R"({"jsonrpc":"2.0","id":1,"method":"tools/list"})"},
    {"GET", "/mcp", 'A', "mcp", mcp_events, "What an MCP session is told without asking, as server-sent events", ""},
    {"DELETE", "/mcp", 'A', "mcp", mcp_end_session, "End an MCP session", ""},
    // HiveHub
    {"GET", "/hub/backups", 'R', "backup.list", list_backups, "Backups of a user", ""},
    {"POST", "/hub/backups", 'W', "backup.create", create_backup, "Make a backup", R"({"name":"daily","collections":["docs"]})"},
    {"GET", "/hub/backups/{id}", 'R', "backup.get", get_backup, "One backup", ""},
    {"DELETE", "/hub/backups/{id}", 'C', "backup.delete", delete_backup, "Delete a backup", ""},
    {"GET", "/hub/backups/{id}/download", 'R', "backup.download", download_backup, "A backup as a file", ""},
    {"POST", "/hub/backups/{id}/verify", 'R', "backup.verify", verify_backup, "Check a backup against its checksum", ""},
    {"POST", "/hub/backups/restore", 'C', "backup.restore", restore_backup, "Restore a backup",
     R"({"backup_id":"66666666-6666-4666-8666-666666666666","overwrite":true})"},
    {"GET", "/hub/restore-points", 'R', "backup.list", list_restore_points, "Where in its past a user can go back to", ""},
    {"POST", "/hub/backups/upload", 'C', "backup.upload", upload_backup, "Bring a backup in",
     R"({"collections":[{"name":"docs","dimension":2,"metric":"Cosine","vectors":[{"id":"v1","data":[0.1,0.2]}]}]})"},
    {"POST", "/hub/backups/{id}/consolidate", 'W', "backup.consolidate", consolidate_backup, "Make one full backup of an incremental one and all that it adds to", ""},
    {"GET", "/hub/backups/schedule", 'R', "backup.schedule", get_backup_schedule, "When backups of a user are made by themselves", ""},
    {"PUT", "/hub/backups/schedule", 'W', "backup.set_schedule", set_backup_schedule, "Make backups by themselves from now on",
     R"({"every_hours":24,"mode":"incremental","full_every":7,"keep":14})"},
    {"DELETE", "/hub/backups/schedule", 'W', "backup.set_schedule", delete_backup_schedule, "Make none by themselves any more", ""},
    {"GET", "/hub/jobs", 'R', "backup.jobs", list_backup_jobs, "Backups and restores at work, and the last ones", ""},
    {"GET", "/hub/jobs/{id}", 'R', "backup.jobs", get_backup_job, "How far one of them is, or how it ended", ""},
    {"DELETE", "/hub/jobs/{id}", 'C', "backup.cancel", cancel_backup_job, "Cancel one: nothing of it is left", ""},
    {"GET", "/hub/usage/statistics", 'R', "usage.statistics", usage_statistics, "Usage of a user", ""},
    {"GET", "/hub/usage/quota", 'R', "usage.quota", usage_quota, "Quota of a user", ""},
    {"POST", "/hub/validate-key", 'P', "keys.validate_self", validate_own_key, "What a key may do", R"({"key":"hh_test_00000000000000000000000000000001"})"},
    {"POST", "/hub/events", 'O', "hub.events", hub_events_route, "News from HiveHub",
     R"({"events":[{"id":"1","type":"quota.changed","tenant_id":"11111111-1111-4111-8111-111111111111"}]})"},
    {"POST", "/hub/tenant/cleanup", 'O', "tenant.cleanup", tenant_cleanup, "Delete a tenant",
     R"({"tenant_id":"11111111-1111-4111-8111-111111111111","confirm":true})"},
    {"GET", "/hub/tenant/{id}/stats", 'R', "tenant.stats", tenant_stats, "Figures of a tenant", ""},
    {"POST", "/hub/tenant/{id}/migrate", 'O', "tenant.migrate", tenant_migrate, "Copy all that a tenant has to another tenant, or into files",
     R"({"migration_type":"clone","target_tenant_id":"22222222-2222-4222-8222-222222222222"})"},
    {"POST", "/hub/tenant/{id}/suspend", 'O', "tenant.lifecycle", tenant_suspend, "Suspend a tenant", ""},
    {"POST", "/hub/tenant/{id}/resume", 'O', "tenant.lifecycle", tenant_resume, "Resume a tenant", ""},
    {"POST", "/hub/tenant/{id}/hibernate", 'O', "tenant.lifecycle", tenant_hibernate, "Hibernate a tenant", ""},
    {"POST", "/hub/tenant/{id}/wake", 'O', "tenant.lifecycle", tenant_wake, "Wake a tenant", ""},
    {"PUT", "/hub/tenant/{id}/quota", 'O', "tenant.quota", tenant_set_quota, "Set limits of a tenant", R"({"limits":{"vector_count":100000}})"},
    {"GET", "/hub/tenant/{id}/ip_lists", 'O', "tenant.ip_lists", tenant_addresses, "From where a tenant's clients may come", ""},
    {"PUT", "/hub/tenant/{id}/ip_lists", 'O', "tenant.ip_lists", set_tenant_addresses, "Set from where they may come",
     R"({"allowlist":["127.0.0.0/8"],"blocklist":["127.0.0.9"]})"},
    {"GET", "/hub/migration", 'O', "tenant.migration", migration_scan, "Collections that are nobody's", ""},
    {"POST", "/hub/migration/plan", 'O', "tenant.migration", migration_make_plan, "Plan who gets them",
     R"({"default_owner":"11111111-1111-4111-8111-111111111111"})"},
    {"POST", "/hub/migration/execute", 'O', "tenant.migration", migration_execute, "Give them to tenants",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/rollback", 'O', "tenant.migration", migration_rollback, "Take the copies away",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"POST", "/hub/migration/finish", 'O', "tenant.migration", migration_finish, "Delete what was given to tenants",
     R"({"plan_id":"44444444-4444-4444-8444-444444444444"})"},
    {"GET", "/hub/migration/{plan_id}", 'O', "tenant.migration", migration_status, "How far a migration is", ""},
    // cluster mode
    {"GET", "/cluster/health", 'O', "cluster.health", cluster_health, "Health of the cluster", ""},
    {"GET", "/cluster/tenants", 'O', "cluster.tenants", cluster_tenants, "All tenants", ""},
    {"GET", "/cluster/usage", 'R', "cluster.usage", cluster_usage, "Usage of a tenant", R"({"tenant_id":"11111111-1111-4111-8111-111111111111"})"},
    {"GET", "/cluster/encryption", 'O', "encryption.status", encryption_status, "Whether the node's data is encrypted", ""},
    {"POST", "/cluster/encryption/rotate", 'O', "encryption.rotate", rotate_operator_key, "Wrap all data keys with the operator's new key", ""},
    {"GET", "/cluster/nodes", 'O', "cluster.nodes", list_nodes, "Nodes of the cluster", ""},
    {"GET", "/cluster/nodes/{id}", 'O', "cluster.nodes", show_node, "One node", ""},
    {"DELETE", "/cluster/nodes/{id}", 'O', "cluster.nodes.remove", remove_node, "Remove a node", ""},
    {"POST", "/cluster/nodes/{id}/drain", 'O', "cluster.nodes.drain", drain_node, "Let a node lead nothing, so that it can go", ""},
    {"POST", "/cluster/nodes/{id}/undrain", 'O', "cluster.nodes.drain", undrain_node, "Let it lead again", ""},
    {"POST", "/cluster/nodes", 'O', "cluster.nodes.add", add_node, "Not here: a node joins by itself", ""},
    {"POST", "/cluster/peers", 'O', "cluster.nodes.add", add_node, "Not here: a node joins by itself", ""},
    {"POST", "/cluster/rebalance", 'O', "cluster.rebalance", rebalance, "Share out the shards' replicas evenly", R"({"dry_run":true})"},
    {"GET", "/cluster/rebalance/status", 'O', "cluster.rebalance", rebalance_status, "How far that is", ""},
    {"GET", "/cluster/migrations", 'O', "cluster.migrations", list_migrations, "Tenants and shards that move or have moved", ""},
    {"GET", "/cluster/migrations/{id}", 'O', "cluster.migrations", show_migration, "One of them", ""},
    {"DELETE", "/cluster/migrations/{id}", 'O', "cluster.migrations.cancel", cancel_migration, "Leave it where it was", ""},
    {"POST", "/cluster/tenants/{id}/move", 'O', "cluster.tenants.move", move_tenant, "Move a tenant to a node that leads it then", R"({"to":"2","with_shard":true})"},
    {"POST", "/cluster/replicas/{id}/resync", 'O', "cluster.resync", resync_replica, "Let a node copy its shards anew from who leads them",
     R"({"shard_id":"1"})"},
    {"POST", "/cluster/tokens", 'O', "cluster.tokens.create", create_join_token, "A token that lets one node join", R"({"ttl_seconds":600})"},
    {"GET", "/cluster/backups", 'O', "cluster.backups", list_cluster_backups, "Backups of the whole cluster, and work on them", ""},
    {"POST", "/cluster/backups", 'O', "cluster.backups.create", create_cluster_backup, "Back up the whole cluster", ""},
    {"GET", "/cluster/backups/{id}", 'O', "cluster.backups", show_cluster_backup, "What one of them has", ""},
    {"DELETE", "/cluster/backups/{id}", 'O', "cluster.backups.delete", delete_cluster_backup, "Delete one", ""},
    {"POST", "/cluster/backups/{id}/verify", 'O', "cluster.backups", verify_cluster_backup, "Read and compare all its files", ""},
    {"POST", "/cluster/backups/{id}/restore", 'O', "cluster.backups.restore", restore_cluster_backup, "Bring all of it back onto an empty cluster", ""},
    {"POST", "/cluster/backups/cancel", 'O', "cluster.backups.cancel", cancel_cluster_backup, "End the work on backups of the cluster", ""},
    {"GET", "/cluster/leader", 'O', "cluster.leader", cluster_leader, "Who leads", ""},
    {"GET", "/cluster/role", 'O', "cluster.role", cluster_role, "What this node is", ""},
    {"GET", "/cluster/shard-distribution", 'O', "cluster.shards", shard_distribution, "Where the data are, and who leads them", ""},
    {"POST", "/cluster/failover", 'O', "cluster.failover", cluster_failover, "Let another node lead", R"({"replica_id":"2"})"},
    {"GET", "/replication/status", 'A', "replication.status", replication_status, "This node's part in replication", ""},
    {"GET", "/replication/stats", 'A', "replication.status", replication_stats, "How much was replicated, and what lags", ""},
    {"GET", "/replication/replicas", 'A', "replication.replicas", replication_replicas, "The nodes that have copies", ""},
    {"POST", "/replication/configure", 'O', "replication.configure", replication_configure, "Not here: replication follows membership", ""},
    {"POST", "/cluster/keys/validate", 'A', "keys.validate", validate_key, "Whether a key is valid",
     R"({"api_key":"hh_live_00000000000000000000000000000000"})"},
    // Qdrant's clients (contract qdrant.md)
    {"GET", "/qdrant", 'P', "server_info", qdrant::version, "Name and API level", ""},
    {"GET", "/qdrant/healthz", 'P', "health", qdrant::liveness, "The process answers", ""},
    {"GET", "/qdrant/livez", 'P', "health", qdrant::liveness, "The process answers", ""},
    {"GET", "/qdrant/readyz", 'P', "health", qdrant::readiness, "Recovered and able to write", ""},
    {"GET", "/qdrant/metrics", 'P', "metrics", metrics_text, "Prometheus metrics", ""},
    {"GET", "/qdrant/telemetry", 'R', "get_database_stats", qdrant::telemetry, "API level and number of collections", ""},
    {"GET", "/qdrant/cluster", 'O', "cluster.health", qdrant::cluster, "Nodes and who leads", ""},
    {"GET", "/qdrant/collections", 'R', "list_collections", qdrant::list_collections, "Names of all collections", ""},
    {"PUT", "/qdrant/collections/{name}", 'C', "create_collection", qdrant::create_collection, "Create a collection",
     R"({"vectors":{"size":4,"distance":"Cosine"}})"},
    {"GET", "/qdrant/collections/{name}", 'R', "get_collection_info", qdrant::show_collection, "One collection", ""},
    {"PATCH", "/qdrant/collections/{name}", 'C', "update_collection", qdrant::change_collection, "Change parameters and metadata",
     R"({"metadata":{"owner":"library"}})"},
    {"DELETE", "/qdrant/collections/{name}", 'C', "delete_collection", qdrant::delete_collection, "Delete a collection and its points", ""},
    {"GET", "/qdrant/collections/{name}/exists", 'R', "get_collection_info", qdrant::collection_exists, "Whether there is such a collection", ""},
    {"PUT", "/qdrant/collections/{name}/index", 'C', "update_collection", qdrant::create_index, "Declare an index of a payload's key",
     R"({"field_name":"kind","field_schema":"keyword"})"},
    {"DELETE", "/qdrant/collections/{name}/index/{id}", 'C', "update_collection", qdrant::delete_index, "Take that back", ""},
    {"POST", "/qdrant/collections/aliases", 'C', "rename_collection", qdrant::change_aliases, "Make, move and delete further names",
     R"({"actions":[{"create_alias":{"alias_name":"docs_now","collection_name":"docs"}}]})"},
    {"GET", "/qdrant/aliases", 'R', "list_collections", qdrant::list_aliases, "All further names", ""},
    {"GET", "/qdrant/collections/{name}/aliases", 'R', "get_collection_info", qdrant::collection_aliases, "Those of one collection", ""},
    {"PUT", "/qdrant/collections/{name}/points", 'W', "insert_vectors", qdrant::upsert, "Upsert points",
     R"({"points":[{"id":1,"vector":[0.9,0.1,0.1,0.1],"payload":{"kind":"b"}}]})"},
    {"POST", "/qdrant/collections/{name}/points", 'R', "get_vector", qdrant::retrieve, "Points by id", R"({"ids":["v1"]})"},
    {"GET", "/qdrant/collections/{name}/points", 'R', "get_vector", qdrant::retrieve_listed, "Points by id", R"({"ids":"v1,v2"})"},
    {"GET", "/qdrant/collections/{name}/points/{id}", 'R', "get_vector", qdrant::show_point, "One point", ""},
    {"POST", "/qdrant/collections/{name}/points/delete", 'D', "batch_delete", qdrant::delete_points, "Delete points", R"({"points":["v1"]})"},
    {"PUT", "/qdrant/collections/{name}/points/vectors", 'W', "batch_update", qdrant::update_vectors, "Replace vectors",
     R"({"points":[{"id":"v1","vector":[0.4,0.3,0.2,0.1]}]})"},
    {"POST", "/qdrant/collections/{name}/points/vectors/delete", 'D', "batch_update", not_implemented, "Delete vectors, keep the points", ""},
    {"POST", "/qdrant/collections/{name}/points/payload", 'W', "bulk_update_metadata", qdrant::set_payload, "Set parts of payloads",
     R"({"payload":{"seen":true},"points":["v1"]})"},
    {"PUT", "/qdrant/collections/{name}/points/payload", 'W', "bulk_update_metadata", qdrant::overwrite_payload, "Replace payloads",
     R"({"payload":{"kind":"c"},"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/payload/delete", 'W', "bulk_update_metadata", qdrant::delete_payload, "Delete keys of payloads",
     R"({"keys":["kind"],"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/payload/clear", 'W', "bulk_update_metadata", qdrant::clear_payload, "Empty payloads",
     R"({"points":["v1"]})"},
    {"POST", "/qdrant/collections/{name}/points/batch", 'W', "batch_update", qdrant::update_batch, "Several writes",
     R"({"operations":[{"set_payload":{"payload":{"seen":true},"points":["v1"]}},{"delete":{"points":["v2"]}}]})"},
    {"POST", "/qdrant/collections/{name}/points/scroll", 'R', "list_vectors", qdrant::scroll, "Page through the points by id", R"({"limit":2})"},
    {"POST", "/qdrant/collections/{name}/points/count", 'R', "list_vectors", qdrant::count, "How many points match", R"({"exact":true})"},
    {"POST", "/qdrant/collections/{name}/facet", 'R', "list_vectors", qdrant::facet, "How many points have each value of a key", R"({"key":"kind"})"},
    {"POST", "/qdrant/collections/{name}/points/search", 'R', "search", qdrant::search, "Nearest points to a vector",
     R"({"vector":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/search/batch", 'R', "batch_search", qdrant::search_batch, "Many of these",
     R"({"searches":[{"vector":[0.1,0.2,0.3,0.4],"limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/search/groups", 'R', "search", qdrant::search_groups, "The same by a value of the payload",
     R"({"vector":[0.1,0.2,0.3,0.4],"group_by":"kind","limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/query", 'R', "search", qdrant::query, "Points by vector, id, fusion, formula or order",
     R"({"query":[0.1,0.2,0.3,0.4],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/query/batch", 'R', "batch_search", qdrant::query_batch, "Many of these",
     R"({"searches":[{"query":"v1","limit":3}]})"},
    {"POST", "/qdrant/collections/{name}/points/query/groups", 'R', "search", qdrant::query_groups, "The same by a value of the payload",
     R"({"query":[0.1,0.2,0.3,0.4],"group_by":"kind","limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/recommend", 'R', "search", qdrant::recommend, "Points like some and unlike others",
     R"({"positive":["v1"],"limit":3})"},
    {"POST", "/qdrant/collections/{name}/points/recommend/batch", 'R', "batch_search", qdrant::recommend_batch, "Many of these",
     R"({"searches":[{"positive":["v1"],"limit":3}]})"},
    {"GET", "/qdrant/collections/{name}/snapshots", 'R', "list_snapshots", qdrant::list_snapshots, "Snapshots of a collection", ""},
    {"POST", "/qdrant/collections/{name}/snapshots", 'C', "create_snapshot", qdrant::create_snapshot, "Keep the points under a snapshot's name", ""},
    {"PUT", "/qdrant/collections/{name}/snapshots/recover", 'C', "restore_snapshot", qdrant::recover_snapshot, "Bring a snapshot back",
     R"({"location":"55555555-5555-4555-8555-555555555555"})"},
    {"POST", "/qdrant/collections/{name}/snapshots/recover", 'C', "restore_snapshot", qdrant::recover_snapshot, "Bring a snapshot back",
     R"({"location":"55555555-5555-4555-8555-555555555555"})"},
    {"GET", "/qdrant/collections/{name}/snapshots/{id}", 'R', "list_snapshots", not_implemented, "A snapshot as a file", ""},
    {"DELETE", "/qdrant/collections/{name}/snapshots/{id}", 'C', "create_snapshot", not_implemented, "Delete a snapshot", ""},
    {"POST", "/qdrant/collections/{name}/points/discover", 'R', "search", not_implemented, "Points by pairs of examples", ""},
    {"POST", "/qdrant/collections/{name}/points/discover/batch", 'R', "batch_search", not_implemented, "Many of these", ""},
    {"POST", "/qdrant/collections/{name}/points/search/matrix/pairs", 'R', "search", not_implemented, "Distances between points", ""},
    {"POST", "/qdrant/collections/{name}/points/search/matrix/offsets", 'R', "search", not_implemented, "Distances between points", ""},
    {"PUT", "/qdrant/collections/{name}/vectors/{id}", 'C', "update_collection", not_implemented, "Another vector for every point", ""},
    {"DELETE", "/qdrant/collections/{name}/vectors/{id}", 'C', "update_collection", not_implemented, "Delete one of the vectors", ""},
    {"GET", "/qdrant/collections/{name}/cluster", 'R', "get_collection_info", not_implemented, "Where its shards are", ""},
    {"POST", "/qdrant/collections/{name}/cluster", 'O', "cluster.rebalance", not_implemented, "Move its shards", ""},
    {"GET", "/qdrant/collections/{name}/shards", 'R', "get_collection_info", not_implemented, "Keys of its shards", ""},
    {"PUT", "/qdrant/collections/{name}/shards", 'C', "update_collection", not_implemented, "Make a shard for a key", ""},
    {"POST", "/qdrant/collections/{name}/shards/delete", 'C', "update_collection", not_implemented, "Delete a key's shard", ""},
    {"GET", "/qdrant/snapshots", 'O', "admin.backups", not_implemented, "Snapshots of the whole node", ""},
    {"POST", "/qdrant/snapshots", 'O', "admin.backups", not_implemented, "Back up the whole node", ""},
    {"DELETE", "/qdrant/snapshots/{id}", 'O', "admin.backups", not_implemented, "Delete a snapshot of the whole node", ""},
    {"DELETE", "/qdrant/cluster/peer/{id}", 'O', "cluster.nodes.remove", not_implemented, "Remove a node", ""},
    {"POST", "/qdrant/cluster/recover", 'O', "cluster.rebalance", not_implemented, "Recover this node", ""},
    {"GET", "/qdrant/issues", 'O', "admin.runtime", not_implemented, "Reports of what is wrong", ""},
    {"DELETE", "/qdrant/issues", 'O', "admin.runtime", not_implemented, "Forget them", ""},
    {"GET", "/qdrant/quotas", 'O', "tenant.quota", not_implemented, "Limits of the node", ""},
    // node administration
    {"GET", "/config", 'O', "admin.config", not_implemented, "Configuration, secrets masked", ""},
    {"POST", "/config", 'O', "admin.config", not_implemented, "Change the configuration", ""},
    {"GET", "/workspace/{command}", 'O', "admin.workspace", not_implemented, "Folders to index", ""},
    {"POST", "/workspace/{command}", 'O', "admin.workspace", not_implemented, "Change the folders to index", ""},
    {"POST", "/admin/restart", 'O', "admin.restart", not_implemented, "Restart the node", ""},
    {"GET", "/backups", 'O', "admin.backups", not_implemented, "Backups of the whole node", ""},
    {"GET", "/backups/list", 'O', "admin.backups", not_implemented, "Backups of the whole node", ""},
    {"POST", "/backups/create", 'O', "admin.backups", not_implemented, "Back up the whole node", ""},
    {"POST", "/backups/restore", 'O', "admin.backups", not_implemented, "Restore the whole node", ""},
    {"GET", "/backups/directory", 'O', "admin.backups", not_implemented, "Where backups are kept", ""},
    // discovery and files
    {"POST", "/discover", 'R', "discover", not_implemented, "Answer a question from the collections", ""},
    {"POST", "/discovery/filter_collections", 'R', "filter_collections", not_implemented, "Collections by name", ""},
    {"POST", "/discovery/score_collections", 'R', "score_collections", not_implemented, "Collections by relevance", ""},
    {"POST", "/discovery/expand_queries", 'R', "expand_queries", not_implemented, "Variants of a query", ""},
    {"POST", "/discovery/broad_discovery", 'R', "broad_discovery", not_implemented, "Many queries over many collections", ""},
    {"POST", "/discovery/semantic_focus", 'R', "semantic_focus", not_implemented, "One query over one collection", ""},
    {"POST", "/discovery/promote_readme", 'R', "promote_readme", not_implemented, "README files first", ""},
    {"POST", "/discovery/compress_evidence", 'R', "compress_evidence", not_implemented, "Hits as bullets", ""},
    {"POST", "/discovery/build_answer_plan", 'R', "build_answer_plan", not_implemented, "Bullets as sections", ""},
    {"POST", "/discovery/render_llm_prompt", 'R', "render_llm_prompt", not_implemented, "Sections as a prompt", ""},
    {"POST", "/file/content", 'R', "file_content", not_implemented, "Text of a stored file", ""},
    {"POST", "/file/list", 'R', "file_list", not_implemented, "Stored files", ""},
    {"POST", "/file/summary", 'R', "file_summary", not_implemented, "Summary of a stored file", ""},
    {"POST", "/file/chunks", 'R', "file_chunks", not_implemented, "Chunks of a stored file", ""},
    {"POST", "/file/outline", 'R', "file_outline", not_implemented, "Folders of stored files", ""},
    {"POST", "/file/related", 'R', "file_related", not_implemented, "Files like a stored one", ""},
    {"POST", "/file/search_by_type", 'R', "file_search_by_type", not_implemented, "Search in files of some types", ""},
    {"POST", "/files/upload", 'W', "upload_file", not_implemented, "Insert a file", ""},
    {"GET", "/files/config", 'R', "files_config", not_implemented, "Limits of uploads", ""},
};
// clang-format on

/// Path parts of a route: a literal, or "" for a parameter.
struct pattern {
  const route* source;
  std::vector<std::string_view> parts;
};

std::vector<pattern> compile() {
  std::vector<pattern> patterns;
  for (const auto& r : table) {
    pattern p{&r, {}};
    auto rest = r.path.substr(1);
    while (!rest.empty()) {
      const auto part = rest.substr(0, rest.find('/'));
      p.parts.push_back(part.front() == '{' ? std::string_view{} : part);
      rest.remove_prefix(std::min(rest.size(), part.size() + 1));
    }
    patterns.push_back(std::move(p));
  }
  return patterns;
}

using buckets = std::vector<std::vector<pattern>>;  // by number of parts

const buckets& compiled() {
  static const buckets by_size = [] {
    buckets b;
    for (auto& p : compile()) {
      if (b.size() <= p.parts.size()) b.resize(p.parts.size() + 1);
      b[p.parts.size()].push_back(std::move(p));
    }
    return b;
  }();
  return by_size;
}

/// -1 = no match; else the number of literal parts, so that a literal beats a parameter.
int literals_matched(const pattern& p, const std::vector<std::string>& segments) {
  int literal = 0;
  for (std::size_t i = 0; i < p.parts.size(); ++i) {
    if (p.parts[i].empty()) continue;
    if (p.parts[i] != segments[i]) return -1;
    ++literal;
  }
  return literal;
}

}  // namespace

std::span<const route> route_table() { return table; }

route_match match_route(std::string_view method, const std::vector<std::string>& segments) {
  route_match m;
  if (segments.size() >= compiled().size()) return m;
  int best = -1;
  const pattern* chosen = nullptr;
  for (const auto& p : compiled()[segments.size()]) {
    const int n = literals_matched(p, segments);
    if (n < 0) continue;
    if (p.source->method == method && n > best) {
      best = n;
      chosen = &p;
    }
    if (m.allow.find(p.source->method) == m.allow.npos) {
      if (!m.allow.empty()) m.allow += ", ";
      m.allow += p.source->method;
    }
  }
  if (!chosen) return m;
  m.found = chosen->source;
  m.allow.clear();
  for (std::size_t i = 0; i < chosen->parts.size(); ++i)
    if (chosen->parts[i].empty()) m.values.push_back(segments[i]);
  return m;
}

}  // namespace waggle::rest
