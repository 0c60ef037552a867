#include "net/rest/route_schemas.hpp"

#include <map>
#include <string>

#include "net/rest/archive_schemas.hpp"
#include "net/rest/deleted_collection_schemas.hpp"
#include "net/rest/document_schemas.hpp"
#include "net/rest/graph_schemas.hpp"
#include "net/rest/main_schemas.hpp"
#include "net/rest/usage_schemas.hpp"
#include "storage/text/analysis.hpp"

namespace waggle::rest {
namespace {

// Requests are checked against these tables (request_shape.hpp): a member that a handler reads must be declared, with its aliases.
#define WAGGLE_MATCHING " filter?: Filter, threshold|score_threshold|similarity_threshold?: number, params?: {ef|hnsw_ef?: integer, exact?: boolean}, exact?: boolean,"
#define WAGGLE_SHOWING " include_vectors|include_vector|with_vector|with_vectors?: boolean, include_metadata|include_payload|with_payload?: boolean, compact?: boolean"
#define WAGGLE_SEARCHING " limit|k|top_k?: integer, offset?: integer," WAGGLE_MATCHING WAGGLE_SHOWING
#define WAGGLE_VECTORIZER_MATCHING " threshold|score_threshold|similarity_threshold?: number, filter?: object"
#define WAGGLE_CHANGING " vector|data|embedding?: [number], payload?: object, metadata?: object, text?: string, sparse?: SparseVector, named_vectors?: object, if_version?: integer"

// clang-format off
constexpr named_schema named[] = {
    {"Error", "{error_type: string, code: string, error: string | object, message: string, status_code: integer, request_id: string, details?: object, retry_after_seconds?: integer}"},
    {"Done", "{success?: boolean, status?: string, message: string}"},
    {"Upgrade", "{state: \"finalized\" | \"pending\" | \"mixed\", held: boolean, active_protocol: integer, node_protocol: integer, rollback_to: string | null, finalize_at: string | null, older_nodes: [string]}"},
    // collections
    {"Collection", "{name: string, full_name: string, collection_id: string, owner_id: string | null, dimension: integer, metric: string, similarity_metric: string,"
     " description: string, embedding_provider: string, provider_model?: string, vector_source?: string, text_analysis: TextAnalysis, vector_count: integer, document_count: integer, size_bytes: integer, size: CollectionSize, quantization: {enabled: boolean, type: string, bits: integer},"
     " normalization: {enabled: boolean, level: string}, hnsw: Hnsw, indexing_status: IndexingStatus, status: \"ready\" | \"indexing\" | \"degraded\","
     " replication_factor: integer, write_consistency_factor: integer, created_at: string, updated_at: string,"
     " named_vectors?: object, datatype?: string, optional_vector?: boolean, on_disk?: boolean, ttl_secs?: integer}"},
    {"CollectionSize", "{total: string, total_bytes: integer, index: string, index_bytes: integer, payload: string, payload_bytes: integer}"},
    {"Hnsw", "{m?: integer, ef_construction|ef_construct?: integer, ef_search?: integer}"},
    {"TextAnalysis", "{language?: string, tokenizer?: \"standard\" | \"code\" | \"basic\", accent_folding?: boolean, stop_words?: boolean | [string], fields?: object}"},
    {"IndexingStatus", "{status: string, progress: number, total_documents: integer, processed_documents: integer, errors: integer, start_time: string | null, end_time: string | null}"},
    {"NewCollection", "{name: string, dimension|size?: integer, metric|similarity_metric|distance?: \"cosine\" | \"euclidean\" | \"dot\" | \"manhattan\", description?: string, embedding_provider?: string,"
     " vector_source?: string, text_analysis?: TextAnalysis, named_vectors?: object, datatype?: \"float32\" | \"float16\" | \"uint8\", optional_vector?: boolean,"
     " hnsw|hnsw_config?: Hnsw, config?: VectorSpace, vectors?: {dimension|size?: integer, metric|similarity_metric|distance?: string, on_disk?: boolean}, graph?: {enabled?: boolean}, on_disk?: boolean,"
     " quantization?: {enabled?: boolean, type?: \"none\" | \"sq8\" | \"pq\" | \"binary\"}, sharding?: {shard_count: integer}, replication_factor?: integer, write_consistency_factor?: integer}"},
    {"VectorSpace", "{dimension|size?: integer, metric|similarity_metric|distance?: string | integer}"},
    {"Snapshot", "{id: string, collection: string, created_at: string, size_bytes: integer, points: integer, status: string}"},
    // points
    {"Id", "string | integer"},
    {"Vector", "{id: string, vector: [number], data: [number], payload: object | null, metadata: object | null, collection: string, version: integer, named_vectors?: object, chunk_ids?: [string], expires_at?: integer}"},
    {"NewVector", "{id?: Id, vector|data?: [number], embedding?: [number], payload|metadata?: object | null, sparse?: SparseVector, named_vectors?: object, expires_at?: integer | null}"},
    {"AnyVector", "[number] | [[number]] | SparseVector"},
    {"SparseVector", "{indices: [integer], values: [number]}"},
    {"NewText", "{id|client_id?: Id, text: string, metadata|payload?: object, expires_at?: integer | null, auto_chunk?: boolean, chunk_size?: integer, chunk_overlap?: integer, public_key?: null}"},
    {"ChangedVector", "{" WAGGLE_CHANGING ", expires_at?: integer | null}"},
    {"BatchOptions", "{atomic?: boolean}"},
    {"CreatedCollection", "{name: string, dimension: integer, metric: string, embedding_provider: string}"},
    {"Batch", "{collection: string, created_collection?: CreatedCollection, success: boolean, operation: string, count: integer, inserted?: integer, updated?: integer, deleted?: integer, failed: integer, total_operations: integer,"
     " successful_operations: integer, failed_operations: integer, duration_ms: number, errors: [string], results: [BatchItem]}"},
    {"BatchItem", "{index: integer, status: string, id?: string, client_id?: string, vector_ids?: [string], vectors_created?: integer, chunked?: boolean, error?: string, error_type?: string}"},
    {"Transferred", "{src: string, dst: string, requested: integer, moved?: integer, copied?: integer, failed: integer, results: [{id: string, status: string, error?: string}]}"},
    {"ByFilter", "{scanned: integer, matched: integer, deleted?: integer, updated?: integer, results: [{id: string, status: string}]}"},
    // searches
    {"Filter", "{must?: any, should?: any, must_not?: any, min_should?: {conditions: [object], min_count: integer}}"},
    {"Hit", "{id: string, score: number, vector?: [number], data?: [number], named_vectors?: object, payload?: object | null, metadata?: object | null}"},
    {"Found", "{results: [Hit], total: integer, total_results: integer, limit: integer, collection: string, query_type: string, query?: string | null, duration_ms: number}"},
    {"VectorSearch", "{vector|query_vector|embedding: AnyVector, using?: string, rerank?: boolean | Rerank," WAGGLE_SEARCHING "}"},
    {"TextSearch", "{query|text: string, model?: string, keyword_only?: boolean, rerank?: boolean | Rerank," WAGGLE_SEARCHING "}"},
    {"TextHit", "{id: string, score: number, content: string, metadata: object, collection: string, query_used?: string}"},
    {"TextsFound", "{results: [TextHit], total_results: integer, duration_ms: number, metadata: object, tool_metadata: {ignored_options: [string]}, api_version: string, timestamp: string}"},
    // identity
    {"Session", "{access_token: string, token_type: string, expires_in: integer, user: {user_id: string, username: string, roles: [string]}}"},
    {"Key", "{id: string, name: string, kind: string, user_id: string, tenant_id: string | null, permissions: [string], scopes: any, allowed_functions: [string] | null, created_at: integer,"
     " last_used: integer | null, expires_at: integer | null, active: boolean, usage_count: integer, usage_24h: integer, rotation_status: string, operator: boolean, rate_limits: {requests_per_minute?: integer, requests_per_hour?: integer}}"},
    {"User", "{user_id: string, username: string, roles: [string], tenant_id: string | null, created_at: integer, operator: boolean}"},
    {"AuditEntry", "{at: string, actor: {kind: string, id: string, key_prefix: string}, action: string, event: string, function: string, status: integer, result: string, correlation_id: string}"},
    {"Backup", "{id: string, user_id: string, name: string, description: string | null, created_at: string, collections: [string], vector_count: integer, size_bytes: integer, size: integer,"
     " format_version: integer, checksum: string | null, compressed: boolean, status: \"active\" | \"creating\" | \"failed\" | \"corrupt\", format: \"json\" | \"native\", kind: \"full\" | \"incremental\", lsn: integer,"
     " base_id?: string, from_lsn?: integer, lost_points?: object, warnings?: [string], remote?: \"pending\" | \"stored\"}"},
    {"BackupSchedule", "{user_id: string, every_hours: integer | null, daily_at: string | null, format: \"json\" | \"native\", mode: \"full\" | \"incremental\", full_every: integer, keep: integer,"
     " collections: [string] | null, set_at: string, next_at: string, backups: [string],"
     " last: {due_at: string, ended_at: string, backup_id: string | null, error?: {code: string, message: string}} | null}"},
    {"OneSchedule", "{success: boolean, message: string, schedule: BackupSchedule | null}"},
    {"OneBackup", "{success: boolean, message: string, backup: Backup}"},
    {"RestoreResult", "{backup_id: string | null, lsn?: integer, collections_restored: [string], collections_skipped: [string], vectors_restored: integer, errors: [string], snapshots_kept?: integer, graph?: {verified: boolean, nodes?: integer, relationships?: integer, error?: string}}"},
    {"RestorePoint", "{lsn: integer, at: string}"},
    {"BackupJob", "{id: string, user_id: string, kind: \"backup\" | \"restore\", state: \"running\" | \"completed\" | \"failed\" | \"cancelled\", backup_id: string | null, collections: [string],"
     " progress: {points_done: integer, points_total: integer}, created_at: string, ended_at: string | null, backup?: Backup, restore_result?: RestoreResult,"
     " error?: {code: string, message: string}}"},
    {"ClusterBackupJob", "{id: string, kind: \"backup\" | \"verify\" | \"restore\", backup_id: string, node_id: string, state: \"running\" | \"completed\" | \"failed\" | \"cancelled\","
     " progress: {tenants_done: integer, tenants_total: integer, tenants_missing: integer}, created_at: string, ended_at: string | null, error?: {code: string, message: string}}"},
    {"ClusterBackup", "{id: string, cluster: string, created_at: string, tenant_count: integer, tenants_missing: integer, vector_count: integer, size_bytes: integer, node_id: string, tenants?: [object]}"},
    {"OneJob", "{success: boolean, message: string, job: BackupJob}"},
    // tenants
    {"Limit", "{limit: integer | null, used: integer, remaining: integer | null}"},
    {"TenantProject", "{tenant_id: string, project_id: string | null, observed_project_id: string | null}"},
    {"Quota", "{tenant_id: string, plan: string | null, storage: Limit, vectors: Limit, collections: Limit, graph: {nodes: Limit, relationships: Limit, storage: Limit},"
              " rate_limits: object, monthly: Limit, source: string, updated_at: string | null, overrides?: {limits: object, expires_at: string | null}}"},
    {"UsageCounters", "{vectors_inserted: integer, vectors_deleted: integer, storage_added: integer, storage_freed: integer, search_count: integer, "
     "collections_created: integer, collections_deleted: integer, api_requests: integer, cpu_us: integer, total_cpu_us: integer, bytes_in: "
     "integer, bytes_out: integer, embedded_texts: integer, embedded_bytes: integer, reranked_texts: integer, reranked_bytes: integer}"},
    {"UsageDay", "{day: string, vectors_inserted: integer, vectors_deleted: integer, storage_added: integer, storage_freed: integer, search_count: integer, "
     "collections_created: integer, collections_deleted: integer, api_requests: integer, cpu_us: integer, total_cpu_us: integer, bytes_in: "
     "integer, bytes_out: integer, embedded_texts: integer, embedded_bytes: integer, reranked_texts: integer, reranked_bytes: integer, "
     "collection_count: integer, vector_count: integer, storage_bytes: integer, node_count: integer, relationship_count: integer, "
     "graph_storage_bytes: integer}"},
    {"UsageStatement", "{tenant_id: string, from: string, to: string, earlier: UsageCounters, days: [UsageDay], total: UsageCounters}"},
    {"UsageReport", "{tenant_id: string, period_end: string, sent_at: string, protocol: string, outcome: string, error?: string, body: object, calls?: [{method: "
     "string, path: string, body: object, status: integer}]}"},
    {"TenantTiers", "{tenant_id: string, done?: boolean, collections: [{name: string, tier: \"disk\" | \"bucket\", vectors: integer, storage_bytes: integer, object_bytes: integer, reason?: string}]}"},
    {"TenantLimits", "{vector_count|VectorCount|max_vectors?: integer | null, collection_count|CollectionCount|max_collections?: integer | null,"
     " storage_bytes|storage|StorageBytes|max_storage_bytes?: integer | null, requests_per_month?: integer | null, requests_per_minute?: integer | null,"
     " requests_per_hour?: integer | null, requests_per_day?: integer | null, node_count|max_nodes?: integer | null, relationship_count|max_relationships?: integer | null,"
     " graph_storage_bytes|graph_storage?: integer | null}"},
    {"Tenant", "{tenant_id: string, name: string | null, created_at: string | null, storage_used_bytes: integer, storage_quota_bytes: integer | null,"
               " offloaded_bytes: integer, collections: integer, vectors: integer, active: boolean, state: string, leader: string, quota?: Quota}"},
    {"TenantState", "{tenant_id: string, state: string}"},
    {"IpLists", "{tenant_id?: string, allowlist?: [string], blocklist?: [string]}"},
    {"Migration", "{plan_id: string, phase: string, total: integer, succeeded: integer, failed: integer, skipped: integer, stopped: boolean}"},
    // Qdrant's clients
    {"QdrantTrue", "{result: boolean, status: string, time: number}"},
    {"QdrantWritten", "{result: {operation_id: integer, status: string}, status: string, time: number}"},
    {"QdrantAliases", "{result: {aliases: [{alias_name: string, collection_name: string}]}, status: string, time: number}"},
    {"QdrantPoint", "{id: Id, payload?: object | null, vector?: any}"},
    {"QdrantHit", "{id: Id, version: integer, score: number, payload?: object | null, vector?: any}"},
    {"QdrantPoints", "{result: [QdrantPoint], status: string, time: number}"},
    {"QdrantHits", "{result: [QdrantHit], status: string, time: number}"},
    {"QdrantLists", "{result: [[QdrantHit]], status: string, time: number}"},
    {"QdrantQueried", "{result: {points: [QdrantHit]}, status: string, time: number}"},
    {"QdrantGroups", "{result: {groups: [{id: any, hits: [QdrantHit], lookup?: QdrantPoint}]}, status: string, time: number}"},
    {"QdrantAccepted", "{result: any, status: string, time: number}"},
    {"QdrantSnapshot", "{name: string, creation_time: string | null, size: integer, checksum?: string | null}"},
    // the graph
    {"Statement", "{query: string, params|parameters?: object, database?: string, graph_copy?: string, timeout_ms?: integer, read_only?: boolean, transaction_timeout_ms?: integer}"},
    {"StatementResult", "{columns: [string], rows: [[any]], row_count: integer, execution_time_ms: number, type: \"r\" | \"w\" | \"rw\" | \"s\", stats: {*: integer}, transaction_id?: string, profile?: object}"},
    {"GraphNode", "{id: integer, element_id: string, labels: [string], properties: object}"},
    {"GraphIndex", "{name: string, type: \"range\" | \"vector\" | \"fulltext\" | \"text\" | \"point\" | \"lookup\", entity: \"node\" | \"relationship\", labels: [string], properties: [string], unique: boolean,"
     " dimensions?: integer, similarity?: \"cosine\" | \"euclidean\", analyzer?: string, like_lucene?: boolean, hnsw_m?: integer, hnsw_ef_construction?: integer}"},
    {"ConflictPolicy", "\"error\" | \"match\" | \"replace\""},
    // Vectorizer's SDKs
    {"VectorizerCollection", "{name: string, dimension: integer, metric: string, embedding_provider: string, vector_count: integer, document_count: integer, size: CollectionSize, quantization: object,"
     " normalization: object, status: string, created_at: string, updated_at: string, indexing_status: object, vector_count_history?: [{at: integer, count: integer}]}"},
    {"VectorizerBatch", "{collection: string, created_collection?: CreatedCollection, count: integer, inserted?: integer, updated?: integer, deleted?: integer, failed: integer, results: [BatchItem]}"},
    {"VectorizerHit", "{id: string, score: number, vector: [number], payload: object, metadata: object, content?: string}"},
    {"VectorizerFound", "{results: [VectorizerHit], total_results: integer, limit: integer, collection: string, query?: string, query_type?: string, file_path?: string,"
     " query_sparse?: SparseVector | null, alpha?: number, algorithm?: string, duration_ms?: integer}"},
    {"VectorizerTexts", "{results: [TextHit], total_results: integer, duration_ms: integer, collection?: string, context_filters?: object | null, collections_searched?: [string],"
     " results_per_collection?: {*: integer}, queries_generated?: [string], metadata?: object}"},
    // nodes
    {"Node", "{id: string, name: string, address: string, grpc_port: integer, status: string, role: string, shard_count: integer, lag_operations: integer, metadata: {version: string, capabilities: [string]},"
     " audit?: {seq: integer, hash: string, at: string, losses: integer, lost?: {seq: integer, hash: string}}}"},
    {"Scrub", "{running: boolean, finished: integer, awaited: integer, files: integer, bytes: integer, damaged: integer, error: string | null, "
              "findings: [{file: string, tenant: string | null, collection_id: string | null, problem: string, outcome: string}]}"},
    {"Draining", "{job_id: string, status: string, tenants_to_move: integer, shards_to_move: integer}"},
    {"Rebalancing", "{status: \"idle\" | \"running\" | \"paused\" | \"completed\", job_id?: string, shards_to_move?: integer, shards_moved?: integer, success?: boolean, message?: string,"
     " tenants_to_move?: integer, tenants_moved?: integer, tenants_failed?: integer, reason?: string, moves?: [{shard_id: string, from: string | null, to: string | null}]}"},
    {"ShardMove", "{id: string, shard_id: string | null, from: string | null, to: string | null, leader: string | null, state: string, operations_done?: integer, operations_total?: integer, started_at?: string, shards_left?: integer,"
     " tenant_id?: string | null, cutover_ms?: integer, reason?: string}"},
    {"Replication", "{lag_ms: integer, bytes_sent: integer, bytes_received: integer, last_sync: string | null, operations_pending: integer, snapshot_size: integer, connected_replicas: integer,"
     " master_offset: integer, replica_offset: integer, lag_operations: integer, total_replicated: integer}"},
};

constexpr std::string_view text_batch = "{collection: string, texts: [NewText | string], config?: BatchOptions, auto_chunk?: boolean, chunk_size?: integer, chunk_overlap?: integer, public_key?: null}";
constexpr std::string_view one_text = "{collection: string, text: string, id|client_id?: Id, metadata|payload?: object, expires_at?: integer | null, auto_chunk?: boolean, chunk_size?: integer, chunk_overlap?: integer, public_key?: null}";
constexpr std::string_view vector_batch_request = "{collection: string, vectors|points: [NewVector], config?: BatchOptions}";
constexpr std::string_view update_batch = "{collection: string, updates: [{id: Id," WAGGLE_CHANGING "}], config?: BatchOptions}";
constexpr std::string_view delete_batch = "{collection: string, ids|vector_ids: [Id], config?: BatchOptions}";
constexpr std::string_view embedding_request = "{text: string, model?: string, input_type?: string, dimension?: integer, normalize?: boolean, parameters?: {normalize?: boolean, max_length?: integer}}";

// The order is that of the route table, and so of /docs and of the header Allow.
constexpr route_schema schemas[] = {
    {"GET /", "{name: string, version: string, api: [string]}", "", ""},
    {"GET /health", "{status: string, timestamp: string, version: string, reason?: string, cache?: object, hub?: object, backup?: object, cluster?: object}", "", ""},
    {"GET /healthz", "text", "", ""},
    {"GET /livez", "text", "", ""},
    {"GET /readyz", "text", "", ""},
    {"GET /status", "{online: boolean, version: string, uptime_seconds: integer, collections_count: integer}", "", ""},
    {"GET /stats", "{total_collections: integer, collections_count: integer, total_vectors: integer, total_size_bytes: integer, uptime_seconds: integer, version: string, collections: [Collection],"
     " collections_truncated: boolean, providers: [{name: string, dimension: integer, default: boolean}], default_provider: string}", "", ""},
    {"GET /openapi.json", "object", "", ""},
    {"GET /docs", "text", "", ""},
    {"GET /metrics", "text", "", ""},
    {"GET /prometheus/metrics", "text", "", ""},
    {"GET /indexing/progress", "{is_indexing: boolean, overall_status: string, collections: [{collection_name: string, status: string, progress: number, vector_count: integer, last_updated: string | null}]}", "", ""},
    {"GET /slow_queries", "{entries: [{timestamp: string, collection: string, k: integer, duration_ms: number}], threshold_ms: integer, capacity: integer}", "", ""},
    {"POST /slow_queries/config", "{threshold_ms: integer, capacity: integer}", "{threshold_ms?: integer, capacity?: integer}", ""},
    // collections
    {"GET /collections", "{collections: [Collection], total_collections: integer, total: integer}", "", "limit?: integer, offset?: integer"},
    {"POST /collections", "Collection", "NewCollection", ""},
    {"GET /collections/empty", "{collections: [string], count: integer, total: integer}", "", ""},
    {"DELETE /collections/cleanup", "{success: boolean, status: string, message: string, deleted_count: integer, removed: integer, collections: [string], dry_run: boolean}", "", "dry_run?: boolean"},
    {"GET /collections/{name}", "Collection", "", ""},
    {"PUT /collections/{name}", "Collection", "{description?: string, hnsw|hnsw_config?: {ef_search: integer}, replication_factor?: integer, on_disk?: boolean,"
     " name|new_name?: string, dimension?: integer, metric|similarity_metric?: string, embedding_provider?: string, text_analysis?: TextAnalysis, write_consistency_factor?: integer}", ""},
    {"PATCH /collections/{name}", "Collection", "{owner_id: string}", ""},
    {"DELETE /collections/{name}", "{message: string, success: boolean, vectors_deleted: integer, bytes_freed: integer, restorable_seconds: integer}", "", "purge?: boolean"},
    {"POST /collections/{name}/force-save", "{success: boolean, message: string, flushed: boolean}", "", ""},
    {"POST /collections/{name}/rename", "{old_name: string, new_name: string, alias_retained: boolean, status: string}", "{new_name: string}", ""},
    {"POST /collections/{name}/fork", "{success: boolean, collection: string, vector_count: integer, size_bytes: integer}", "{new_name: string}", ""},
    {"POST /collections/{name}/snapshot", "Snapshot", "", ""},
    {"GET /collections/{name}/snapshots", "{collection: string, snapshots: [Snapshot], incomplete?: [{id: string}], total: integer}", "", ""},
    {"DELETE /collections/{name}/snapshots/{id}", "{collection: string, snapshot_id: string, status: string}", "", ""},
    {"POST /collections/{name}/snapshots/{id}/restore", "{collection: string, snapshot_id: string, status: string}", "", ""},
    {"POST /collections/{name}/reindex", "{job_id: string, collection: string, state: \"running\" | \"completed\", params: Hnsw, text_analysis?: TextAnalysis, progress: number}",
     "{m?: integer, ef_construction|ef_construct?: integer, ef_search?: integer, text_analysis?: {language?: string | null, tokenizer?: \"standard\" | \"code\" | \"basic\" | null,"
     " accent_folding?: boolean | null, stop_words?: boolean | [string] | null, fields?: object | null}}", ""},
    {"POST /collections/{name}/reencode", "{job_id: string, collection: string, state: \"running\" | \"completed\", target_encoding: string, progress: number}",
     "{target_encoding: \"sq8\" | \"pq\" | \"binary\" | \"fp32\"}", ""},
    {"POST /collections/{name}/ttl", "{collection: string, ttl_secs: integer | null, status: string}", "{ttl_secs: integer | null}", ""},
    // insert
    {"POST /insert", "{message: string, vectors_created: integer, vector_ids: [string], collection: string, chunked: boolean, created_collection?: CreatedCollection}", one_text, "create?: boolean"},
    {"POST /insert_texts", "Batch", text_batch, "create?: boolean"},
    {"POST /batch_insert", "Batch", text_batch, "create?: boolean"},
    {"POST /insert_vectors", "Batch", vector_batch_request, "create?: boolean"},
    {"POST /collections/{name}/vectors", "Batch", "{vectors|points: [NewVector], config?: BatchOptions}", "create?: boolean"},
    {"POST /collections/{name}/points", "Upserted", "Upsert", "create?: boolean"},
    {"PUT /collections/{name}/points", "Upserted", "Upsert", "create?: boolean"},
    // vectors
    {"GET /collections/{name}/vectors", "{vectors: [{id: string, data: [number], payload: object | null, version: integer, vector?: [number], dimension?: integer, expires_at?: integer}], total: integer, limit: integer, offset: integer, message: string, next_cursor?: string}", "",
     "limit?: integer, offset?: integer, cursor?: string, filter?: string, include_vectors?: boolean"},
    {"GET /collections/{name}/lost_points", "{ids: [string], next_cursor?: string}", "", "limit?: integer, cursor?: string"},
    {"GET /collections/{name}/vectors/{id}", "Vector", "", ""},
    {"PUT /collections/{name}/vectors/{id}", "Vector", "ChangedVector", ""},
    {"DELETE /collections/{name}/vectors/{id}", "Done", "", ""},
    {"PATCH /collections/{name}/vectors/{id}/expiry", "{id: string, collection: string, expires_at: integer | null, status: string}", "{expires_at: integer | null}", ""},
    {"POST /collections/{name}/vectors/move", "Transferred", "{destination: string, ids: [Id]}", ""},
    {"POST /collections/{name}/vectors/copy", "Transferred", "{destination: string, ids: [Id]}", ""},
    {"POST /collections/{name}/vectors/delete_by_filter", "ByFilter", "{filter: Filter, dry_run?: boolean, with_results?: boolean}", ""},
    {"POST /collections/{name}/vectors/bulk_update_metadata", "ByFilter", "{filter: Filter, patch: object, dry_run?: boolean, with_results?: boolean}", ""},
    {"POST /vector", "Vector", "{collection: string, id|vector_id: Id}", ""},
    {"POST /update", "Vector", "{collection: string, id|vector_id: Id," WAGGLE_CHANGING "}", ""},
    {"POST /delete", "Done", "{collection: string, id|vector_id: Id}", ""},
    {"POST /batch_update", "Batch", update_batch, ""},
    {"POST /batch_delete", "Batch", delete_batch, ""},
    {"POST /embed", "{embedding: [number], text: string, dimension: integer, model: string}", embedding_request, ""},
    // search
    {"POST /collections/{name}/query", "Queried", "Query", ""},
    {"POST /collections/{name}/query/batch", "{results: [QueryResult], failed: integer, duration_ms: number}", "{queries: [Query]}", ""},
    {"POST /search", "Found", "{collection: string, vector|query_vector|embedding: AnyVector, using?: string, rerank?: boolean | Rerank," WAGGLE_SEARCHING "}", ""},
    {"POST /collections/{name}/search", "Found", "VectorSearch", ""},
    {"POST /collections/{name}/search/text", "Found", "TextSearch", ""},
    {"POST /collections/{name}/hybrid_search", "Found", "{query|text?: string, vector?: AnyVector, using?: string, query_sparse?: SparseVector, sparse_using?: string, alpha?: number, algorithm?: \"rrf\" | \"weighted\" | \"alpha\","
     " dense_k?: integer, sparse_k?: integer, final_k?: integer, rerank?: boolean | Rerank," WAGGLE_SEARCHING "}", ""},
    {"POST /collections/{name}/search/file", "Found", "{file_path: string, within_file?: boolean," WAGGLE_SEARCHING "}", ""},
    {"POST /collections/{name}/explain", "{collection: string, k: integer, results: [Hit], trace: {visited_nodes: integer, ef_search: integer, total_ms: number}}", "{vector: [number]," WAGGLE_MATCHING " k|limit|top_k?: integer, offset?: integer}", ""},
    {"POST /batch_search", "{collection: string, success: boolean, count: integer, succeeded: integer, failed: integer, total_queries: integer, successful_queries: integer, failed_queries: integer,"
     " duration_ms: number, errors: [string], results: [{index: integer, status: string, query?: string | null, results?: [Hit], total_results?: integer, error?: string}]}",
     "{collection: string, queries: [{query?: string, vector?: AnyVector, using?: string," WAGGLE_SEARCHING "}], config?: BatchOptions}", ""},
    {"POST /multi_collection_search", "TextsFound", "{query: string, collections: [string], max_per_collection?: integer," WAGGLE_MATCHING
     " max_total_results|limit|k|top_k?: integer, offset?: integer}", ""},
    {"POST /intelligent_search", "TextsFound", "{query: string, collections?: [string], max_results|limit|k|top_k?: integer," WAGGLE_MATCHING
     " domain_expansion?: boolean, mmr_enabled?: boolean, mmr_lambda?: number, technical_focus?: boolean}", ""},
    {"POST /semantic_search", "TextsFound", "{query: string, collection: string, max_results|limit|k|top_k?: integer, offset?: integer," WAGGLE_MATCHING
     " semantic_reranking?: boolean, cross_encoder_reranking?: boolean}", ""},
    {"POST /contextual_search", "TextsFound", "{query: string, collection: string, context_filters?: object, context_boost?: object, context_weight?: number, context_reranking?: boolean," WAGGLE_MATCHING
     " max_results|limit|k|top_k?: integer, offset?: integer}", ""},
    // GraphQL
    {"POST /graphql", "{data?: object | null, errors?: [object]}", "{query: string, operationName?: string | null, variables?: object | null, extensions?: object | null}", ""},
    {"GET /graphql", "{data?: object | null, errors?: [object]}", "", "query: string, operationName?: string, variables?: string, extensions?: string"},
    {"GET /graphiql", "text", "", ""},
    // the web console
    {"GET /ui", "text", "", ""},
    {"GET /ui/{file}", "text", "", ""},
    // local identity
    {"POST /auth/login", "Session", "{username: string, password: string}", ""},
    {"GET /auth/me", "{kind: string, user_id: string, username: string, roles: [string], permissions: [string], scopes?: any, allowed_functions?: [string] | null, tenant_id: string | null, key_id?: string}", "", ""},
    {"POST /auth/logout", "Done", "", ""},
    {"POST /auth/refresh", "Session", "", ""},
    {"POST /auth/introspect", "{active: boolean, scope?: string, sub?: string, exp?: integer, username?: string}", "{token: string}", ""},
    {"POST /auth/validate-password", "{valid: boolean, errors: [string], strength: integer, strength_label: string}", "{password: string, username?: string}", ""},
    {"POST /auth/keys", "{api_key: string, id: string, name: string, permissions: [string], scopes: any, allowed_functions: [string] | null, expires_at: integer | null, warning: string, tenant_id?: string, rate_limits: {requests_per_minute?: integer, requests_per_hour?: integer}}",
     "{name: string, permissions?: [string], allowed_functions?: [string], scopes?: [{collection: string, permissions?: [string]}], expires_in?: integer, tenant_id?: string, operator?: boolean, kind?: string,"
     " rate_limits?: {requests_per_minute|per_minute?: integer, requests_per_hour|per_hour?: integer}}", ""},
    {"GET /auth/keys", "{keys: [Key]}", "", ""},
    {"GET /auth/keys/{id}/usage", "{key: Key, buckets: [{date: string, count: integer}], window_total: integer}", "", "window?: integer"},
    {"PUT /auth/keys/{id}/permissions", "Key", "{permissions?: [string], allowed_functions?: [string] | null, scopes?: [{collection: string, permissions?: [string]}] | null}", ""},
    {"DELETE /auth/keys/{id}", "{status: string, message: string, tenant_id?: string, also_revoked: [{id: string, name: string}]}", "", ""},
    {"POST /auth/keys/{id}/rotate", "{old_key_id: string, new_key_id: string, new_token: string, grace_until: integer, tenant_id?: string}", "", ""},
    {"GET /auth/unsettled", "{accounts: [{kind: string, id: string, name: string, permissions: [string], created_at: integer, state: string}]}", "", ""},
    {"PUT /auth/keys/{id}/owner", "{operator: boolean, tenant_id: string | null}", "{operator?: boolean, tenant_id?: string}", ""},
    {"PUT /auth/users/{name}/owner", "{operator: boolean, tenant_id: string | null}", "{operator?: boolean, tenant_id?: string}", ""},
    {"POST /auth/users", "User", "{username: string, password: string, roles?: [string], tenant_id?: string, operator?: boolean}", ""},
    {"GET /auth/users", "{users: [User]}", "", ""},
    {"DELETE /auth/users/{name}", "{status: string, message: string, tenant_id?: string}", "", ""},
    {"PUT /auth/users/{name}/password", "{status: string, message: string, tenant_id?: string}", "{password|new_password: string, current_password|old_password?: string}", ""},
    {"GET /auth/audit", "{entries: [AuditEntry], total: integer, complete?: boolean, next_cursor?: string}", "",
     "from|since?: string, to|until?: string, actor?: string, action?: string, tenant_id?: string, limit?: integer, cursor?: string"},
    // MCP
    {"POST /mcp", "any", "any", "tools?: string, error_codes?: string"},
    {"GET /mcp", "text", "", "tools?: string, error_codes?: string"},
    {"DELETE /mcp", "204", "", "tools?: string, error_codes?: string"},
    {"GET /.well-known/oauth-protected-resource", "{resource: string, resource_name: string, authorization_servers: [string], scopes_supported: [string], bearer_methods_supported: [string]}", "", "tools?: string, error_codes?: string"},
    {"GET /.well-known/oauth-protected-resource/mcp", "{resource: string, resource_name: string, authorization_servers: [string], scopes_supported: [string], bearer_methods_supported: [string]}", "", "tools?: string, error_codes?: string"},
    // HiveHub and tenants
    {"GET /hub/backups", "{success: boolean, message: string, backups: [Backup]}", "", "user_id?: string"},
    {"POST /hub/backups", "OneBackup", "{user_id?: string, name: string, description?: string | null, collections?: [string] | null, format?: \"json\" | \"native\", mode?: \"full\" | \"incremental\", base_id?: string, skip_lost?: boolean}", "", "OneJob"},
    {"GET /hub/backups/{id}", "OneBackup", "", "user_id?: string"},
    {"DELETE /hub/backups/{id}", "Done", "", "user_id?: string"},
    {"GET /hub/backups/{id}/download", "text", "", "user_id?: string"},
    {"POST /hub/backups/{id}/verify", "{success: boolean, verified: boolean, checksum: string, computed: string, collections: [{name: string, ok: boolean, vectors: integer, merkle_root?: string}]}", "", "user_id?: string"},
    {"POST /hub/backups/restore", "{success: boolean, message: string, restore_result: RestoreResult}",
     "{user_id?: string, backup_id?: string, at?: string, from_archive?: boolean, lsn?: integer, target_suffix?: string, graph_as?: string, overwrite?: boolean, collections?: [string] | null, rename?: {*: string}}", "", "OneJob"},
    {"GET /hub/restore-points", "{success: boolean, message: string, earliest: RestorePoint | null, latest: RestorePoint | null, marks: [RestorePoint], window_hours: integer, bytes: integer}", "", "user_id?: string"},
    {"POST /hub/backups/upload", "{success: boolean, message: string, backup?: Backup, received?: integer}", "any",
     "user_id?: string, name?: string, checksum?: string, upload?: string, offset?: integer, size?: integer", "OneJob"},
    {"POST /hub/backups/{id}/consolidate", "OneBackup", "", "user_id?: string", "OneJob"},
    {"GET /hub/backups/schedule", "OneSchedule", "", "user_id?: string"},
    {"PUT /hub/backups/schedule", "OneSchedule", "{user_id?: string, every_hours?: integer | null, daily_at?: string | null, format?: \"json\" | \"native\" | null, mode?: \"full\" | \"incremental\" | null,"
     " full_every?: integer | null, keep?: integer | null, collections?: [string] | null}", ""},
    {"DELETE /hub/backups/schedule", "OneSchedule", "", "user_id?: string"},
    {"GET /hub/jobs", "{success: boolean, message: string, jobs: [BackupJob]}", "", "user_id?: string"},
    {"GET /hub/jobs/{id}", "OneJob", "", "user_id?: string"},
    {"DELETE /hub/jobs/{id}", "OneJob", "", "user_id?: string"},
    {"GET /hub/usage/statistics", "{success: boolean, message: string, stats: object}", "", "user_id?: string, collection_id?: string"},
    {"GET /hub/usage/quota", "{success: boolean, message: string, quota: Quota}", "", "user_id?: string"},
    {"POST /hub/validate-key", "{valid: boolean, tenant_id: string | null, tenant_name: string, permissions: [string], allowed_functions: [string] | null, expires_at: string | null, validated_at: string}", "{key?: string}?", ""},
    {"POST /hub/events", "{accepted: integer, duplicates: integer, failed: [string]}", "{events: [{id: string, type: string, tenant_id?: string, key_id?: string, key_sha256?: string}]}", ""},
    {"POST /hub/tenant/cleanup", "{tenant_id: string, collections_deleted: integer, vectors_deleted: integer, bytes_freed: integer, receipt: string, certificate: string, signature?: string, signed_by?: string, message: string}", "{tenant_id: string, confirm: boolean, delete_backups?: boolean, mode?: string}", ""},
    {"GET /hub/tenant/{id}/stats", "{tenant_id: string, name: string | null, created_at: string | null, collection_count: integer, collections: [string], total_vectors: integer, storage_bytes: integer, state: string, leader: string, replicas: [string],"
     " quota: Quota, last_request_at: string | null}", "", ""},
    {"POST /hub/tenant/{id}/migrate", "{success: boolean, tenant_id: string, migration_type: string, target_tenant_id?: string, export_path?: string, export_name?: string, node_id?: string, collections_migrated: integer,"
     " vectors_migrated: integer, message: string, dry_run: boolean, job_id: string, collections: [{name: string, status: string, vectors: integer, error: string | null}]}",
     "{migration_type: \"clone\" | \"transfer_ownership\" | \"export\", target_tenant_id?: string, delete_source?: boolean, format?: \"backup\" | \"jsonl\" | \"npy\" | \"fvecs\","
     " export_path?: string, overwrite?: boolean, dry_run?: boolean}", ""},
    {"GET /hub/tenant/{id}/exports/{export}/{file}", "text", "", ""},
    {"DELETE /hub/tenant/{id}/exports/{export}", "{tenant_id: string, export_name: string, deleted: boolean}", "", ""},
    {"GET /hub/tenant/{id}/exists", "{tenant_id: string, exists: boolean}", "", ""},
    {"POST /hub/tenant/{id}/suspend", "TenantState", "", ""},
    {"POST /hub/tenant/{id}/resume", "TenantState", "", ""},
    {"POST /hub/tenant/{id}/hibernate", "TenantState", "", ""},
    {"POST /hub/tenant/{id}/wake", "TenantState", "", ""},
    {"PUT /hub/tenant/{id}/quota", "Quota", "{limits?: TenantLimits | null, expires_at?: string | null}", ""},
    {"GET /hub/tenant/{id}/project", "TenantProject", "", ""},
    {"PUT /hub/tenant/{id}/project", "TenantProject", "{project_id: string | null}", ""},
    {"POST /hub/tenant/{id}/reconcile", "{tenant_id: string, scheduled: boolean}", "{graph?: boolean}", ""},
    {"GET /hub/tenant/{id}/ip_lists", "IpLists", "", ""},
    {"PUT /hub/tenant/{id}/ip_lists", "IpLists", "{tenant_id?: string, allowlist?: [string] | null, blocklist?: [string] | null}", ""},
    {"GET /hub/migration", "{collections: [object], total: integer, plan_id: string | null}", "", ""},
    {"POST /hub/migration/plan", "object", "{default_owner: string, map?: {*: string}, dry_run?: boolean}", ""},
    {"POST /hub/migration/execute", "Migration", "{plan_id: string}", ""},
    {"POST /hub/migration/rollback", "Migration", "{plan_id: string}", ""},
    {"POST /hub/migration/finish", "Migration", "{plan_id: string}", ""},
    {"GET /hub/migration/{plan_id}", "object", "", ""},
    // nodes
    {"GET /cluster/health", "{status: string, cluster_mode: boolean, hivehub_connection: string, hivehub_protocol?: string, hivehub_error?: string, usage_error?: string, oauth_error?: string, uptime_seconds: integer, version: string, nodes_total: integer, nodes_healthy: integer}", "", ""},
    {"GET /cluster/damage", "{nodes: [{name: string, answered: boolean, stalled_groups: [integer], total: integer, damage: [{kind: string, tenant: string | null,"
     " collection: string | null, collection_id: string | null, file: string | null, detail: string, since: string}]}]}", "", ""},
    {"POST /cluster/scrub", "Scrub", "", "node?: string"},
    {"GET /cluster/scrub", "Scrub", "", "node?: string"},
    {"POST /cluster/compaction", "{running: boolean, finished: integer, bytes_before: integer, bytes_after: integer, error: string | null}", "", ""},
    {"GET /cluster/compaction", "{running: boolean, finished: integer, bytes_before: integer, bytes_after: integer, error: string | null}", "", ""},
    {"GET /cluster/upgrade", "Upgrade", "", ""},
    {"POST /cluster/upgrade/finalize", "Upgrade", "", ""},
    {"POST /cluster/upgrade/hold", "Upgrade", "", ""},
    {"POST /cluster/upgrade/release", "Upgrade", "", ""},
    {"GET /cluster/encryption", "{enabled: boolean, key_id: string | null}", "", ""},
    {"POST /cluster/encryption/rotate", "{key_id: string, previous_key_id: string, data_keys: integer}", "", ""},
    {"GET /cluster/nodes", "{nodes: [Node]}", "", ""},
    {"GET /cluster/nodes/{id}", "Node", "", ""},
    {"DELETE /cluster/nodes/{id}", "Done", "", "force?: boolean"},
    {"POST /cluster/nodes/{id}/drain", "Draining", "", ""},
    {"POST /cluster/nodes/{id}/undrain", "Draining", "", ""},
    {"POST /cluster/nodes", "object", "object", ""},
    {"POST /cluster/peers", "object", "object", ""},
    {"POST /cluster/groups", "{total: integer}", "{total: integer}", ""},
    {"POST /cluster/rebalance", "Rebalancing", "{dry_run?: boolean, pause?: boolean, resume?: boolean}?", ""},
    {"GET /cluster/rebalance/status", "Rebalancing", "", ""},
    {"GET /cluster/migrations", "{migrations: [ShardMove]}", "", ""},
    {"GET /cluster/migrations/{id}", "ShardMove", "", ""},
    {"DELETE /cluster/migrations/{id}", "object", "", ""},
    {"POST /cluster/tenants/{id}/move", "202 {job_id: string, state: string}", "{to: string, replica?: string, with_shard?: boolean}", ""},
    {"POST /cluster/replicas/{id}/resync", "202 {replica_id: string, snapshot_offset: integer, full_snapshot: boolean, job_id: string, shards: integer}", "{shard_id?: string}?", ""},
    {"POST /cluster/tokens", "{token: string, expires_at: string}", "{ttl_seconds?: integer}?", ""},
    {"GET /cluster/backups", "{backups: [ClusterBackup], jobs: [ClusterBackupJob], silent_nodes: [string], schedule: {every_hours: integer, keep: integer, overdue: boolean}}", "", ""},
    {"POST /cluster/backups", "202 {job: ClusterBackupJob}", "", ""},
    {"GET /cluster/backups/{id}", "ClusterBackup", "", ""},
    {"DELETE /cluster/backups/{id}", "{message: string}", "", ""},
    {"POST /cluster/backups/{id}/verify", "202 {job: ClusterBackupJob}", "", ""},
    {"POST /cluster/backups/{id}/restore", "202 {job: ClusterBackupJob}", "", ""},
    {"POST /cluster/backups/cancel", "{job: ClusterBackupJob}", "", ""},
    {"GET /cluster/leader", "{leader_id: string | null, leader_address: string | null}", "", ""},
    {"GET /cluster/role", "{node_id: string, name: string, role: string}", "", ""},
    {"GET /cluster/shard-distribution", "{shard_to_node: [{shard_id: string, node_id: string, tenant_id: string | null, role: string, epoch: integer, compared_at: string | null, differs: boolean}], node_shard_counts: [{node_id: string, shard_count: integer}]}", "", "tenant_id?: string"},
    {"POST /cluster/failover", "{promoted_replica_id: string, master_offset_at_promotion: integer, replica_offset_at_promotion: integer, residual_lag_operations: integer}", "{replica_id: string, tenant_id?: string}", ""},
    {"GET /replication/status", "{role: string, enabled: boolean, stats: Replication, replicas: [object]}", "", ""},
    {"GET /replication/stats", "Replication", "", ""},
    {"GET /replication/replicas", "{replicas: [object], count: integer, message: string}", "", ""},
    {"POST /replication/configure", "object", "object", ""},
    {"POST /cluster/keys/validate", "{valid: boolean, error?: string, tenant_id?: string | null, permissions?: [string], expires_at?: string | null}", "{api_key: string}", ""},
    // Qdrant's clients
    {"GET /qdrant", "{title: string, version: string}", "", ""},
    {"GET /qdrant/healthz", "text", "", ""},
    {"GET /qdrant/livez", "text", "", ""},
    {"GET /qdrant/readyz", "text", "", ""},
    {"GET /qdrant/metrics", "text", "", "anonymize?: boolean, per_collection?: boolean"},
    {"GET /qdrant/telemetry", "{result: object, status: string, time: number}", "", "anonymize?: boolean, details_level?: integer, per_collection?: boolean"},
    {"GET /qdrant/collections/{name}/cluster", "{result: object, status: string, time: number}", "", ""},
    {"GET /qdrant/cluster", "{result: object, status: string, time: number}", "", ""},
    {"GET /qdrant/collections", "{result: {collections: [{name: string}]}, status: string, time: number}", "", ""},
    {"PUT /qdrant/collections/{name}", "QdrantTrue", "{vectors?: any, hnsw_config?: object | null, replication_factor?: integer | null, shard_number?: integer | null, metadata?: object | null}", ""},
    {"GET /qdrant/collections/{name}", "{result: {status: string, optimizer_status: any, points_count: integer, indexed_vectors_count: integer, segments_count: integer, config: object, payload_schema: object}, status: string, time: number}", "", ""},
    {"PATCH /qdrant/collections/{name}", "QdrantTrue", "{hnsw_config?: object | null, params?: object | null, metadata?: object | null}", ""},
    {"DELETE /qdrant/collections/{name}", "QdrantTrue", "", ""},
    {"GET /qdrant/collections/{name}/exists", "{result: {exists: boolean}, status: string, time: number}", "", ""},
    {"PUT /qdrant/collections/{name}/index", "QdrantWritten", "{field_name: string, field_schema: any}", "wait?: boolean"},
    {"DELETE /qdrant/collections/{name}/index/{id}", "QdrantWritten", "", "wait?: boolean"},
    {"POST /qdrant/collections/aliases", "QdrantTrue", "{actions: [object]}", ""},
    {"GET /qdrant/aliases", "QdrantAliases", "", ""},
    {"GET /qdrant/collections/{name}/aliases", "QdrantAliases", "", ""},
    {"PUT /qdrant/collections/{name}/points", "QdrantWritten", "{points?: [{id: Id, vector: any, payload?: object | null}], batch?: {ids: [Id], vectors: any, payloads?: [object | null] | null}}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points", "QdrantPoints", "{ids: [Id], with_payload?: any, with_vector?: any}", ""},
    {"GET /qdrant/collections/{name}/points", "QdrantPoints", "", "ids: string, with_payload?: boolean, with_vector|with_vectors?: boolean"},
    {"GET /qdrant/collections/{name}/points/{id}", "{result: QdrantPoint, status: string, time: number}", "", "with_payload?: boolean, with_vector|with_vectors?: boolean"},
    {"POST /qdrant/collections/{name}/points/delete", "QdrantWritten", "{points?: [Id], filter?: Filter}", "wait?: boolean"},
    {"PUT /qdrant/collections/{name}/points/vectors", "QdrantWritten", "{points: [{id: Id, vector: any}], update_filter?: Filter | null}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/vectors/delete", "QdrantWritten", "{vector: [string], points?: [Id] | null, filter?: Filter | null}", "wait?: boolean"},
    {"PUT /qdrant/collections/{name}/vectors/{id}", "QdrantWritten", "{dense?: object, sparse?: object}", "wait?: boolean"},
    {"DELETE /qdrant/collections/{name}/vectors/{id}", "QdrantWritten", "", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/payload", "QdrantWritten", "{payload: object, points?: [Id] | null, filter?: Filter | null, key?: string | null}", "wait?: boolean"},
    {"PUT /qdrant/collections/{name}/points/payload", "QdrantWritten", "{payload: object, points?: [Id] | null, filter?: Filter | null, key?: string | null}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/payload/delete", "QdrantWritten", "{keys: [string], points?: [Id] | null, filter?: Filter | null}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/payload/clear", "QdrantWritten", "{points?: [Id] | null, filter?: Filter | null}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/batch", "{result: [{operation_id: integer, status: string}], status: string, time: number}", "{operations: [object]}", "wait?: boolean"},
    {"POST /qdrant/collections/{name}/points/scroll", "{result: {points: [QdrantPoint], next_page_offset?: Id | null}, status: string, time: number}",
     "{filter?: Filter | null, limit?: integer, offset?: Id | null, with_payload?: any, with_vector?: any, order_by?: any}", ""},
    {"POST /qdrant/collections/{name}/points/count", "{result: {count: integer}, status: string, time: number}", "{filter?: Filter | null, exact?: boolean}", ""},
    {"POST /qdrant/collections/{name}/facet", "{result: {hits: [{value: any, count: integer}]}, status: string, time: number}", "{key: string, limit?: integer, filter?: Filter | null, exact?: boolean}", ""},
    {"POST /qdrant/collections/{name}/points/search", "QdrantHits", "{vector: any, limit: integer, filter?: Filter | null, offset?: integer, with_payload?: any, with_vector?: any, score_threshold?: number | null, params?: object | null}", ""},
    {"POST /qdrant/collections/{name}/points/search/batch", "QdrantLists", "{searches: [object]}", ""},
    {"POST /qdrant/collections/{name}/points/search/groups", "QdrantGroups", "{vector: any, group_by: string, limit: integer, group_size?: integer, with_lookup?: any}", ""},
    {"POST /qdrant/collections/{name}/points/query", "QdrantQueried", "{query?: any, prefetch?: any, filter?: Filter | null, limit?: integer, offset?: integer, with_payload?: any, with_vector?: any, score_threshold?: number | null}", ""},
    {"POST /qdrant/collections/{name}/points/query/batch", "{result: [{points: [QdrantHit]}], status: string, time: number}", "{searches: [object]}", ""},
    {"POST /qdrant/collections/{name}/points/query/groups", "QdrantGroups", "{query?: any, group_by: string, limit?: integer, group_size?: integer, with_lookup?: any}", ""},
    {"POST /qdrant/collections/{name}/points/recommend", "QdrantHits", "{positive?: [any], negative?: [any], strategy?: string | null, limit: integer, filter?: Filter | null}", ""},
    {"POST /qdrant/collections/{name}/points/recommend/batch", "QdrantLists", "{searches: [object]}", ""},
    {"POST /qdrant/collections/{name}/points/recommend/groups", "QdrantGroups", "{positive?: [any], negative?: [any], strategy?: string | null, group_by: string, limit?: integer, group_size?: integer, with_lookup?: any}", ""},
    {"POST /qdrant/collections/{name}/points/discover", "QdrantHits", "{target?: any, context?: any, limit?: integer, filter?: Filter | null}", ""},
    {"POST /qdrant/collections/{name}/points/discover/batch", "QdrantLists", "{searches: [object]}", ""},
    {"POST /qdrant/collections/{name}/points/search/matrix/pairs", "{result: {pairs: [{a: Id, b: Id, score: number}]}, status: string, time: number}", "{sample?: integer | null, limit?: integer | null, filter?: Filter | null, using?: string | null}", ""},
    {"POST /qdrant/collections/{name}/points/search/matrix/offsets", "{result: {offsets_row: [integer], offsets_col: [integer], scores: [number], ids: [Id]}, status: string, time: number}",
     "{sample?: integer | null, limit?: integer | null, filter?: Filter | null, using?: string | null}", ""},
    {"GET /qdrant/collections/{name}/snapshots", "{result: [QdrantSnapshot], status: string, time: number}", "", ""},
    {"POST /qdrant/collections/{name}/snapshots", "{result: QdrantSnapshot, status: string, time: number}", "", "wait?: boolean", "QdrantAccepted"},
    {"GET /qdrant/collections/{name}/snapshots/{id}", "text", "", ""},
    {"DELETE /qdrant/collections/{name}/snapshots/{id}", "QdrantTrue", "", "wait?: boolean", "QdrantAccepted"},
    {"POST /qdrant/collections/{name}/snapshots/upload", "QdrantTrue", "form {snapshot: string}", "wait?: boolean, priority?: string, checksum?: string", "QdrantAccepted"},
    {"PUT /qdrant/collections/{name}/snapshots/recover", "QdrantTrue", "{location: string, checksum?: string | null}", "wait?: boolean", "QdrantAccepted"},
    {"POST /qdrant/collections/{name}/snapshots/recover", "QdrantTrue", "{location: string, checksum?: string | null}", "wait?: boolean", "QdrantAccepted"},
    // Vectorizer's SDKs
    {"GET /vectorizer/stats", "{collections: integer, vectors: integer, total_vectors: integer, uptime_seconds: integer, version: string, default_quantization: string, compression_ratio: number,"
     " providers: [{name: string, dimension: integer, default: boolean}], default_provider: string}", "", ""},
    {"GET /vectorizer/collections", "{collections: [VectorizerCollection], total_collections: integer}", "", "limit?: integer, offset?: integer"},
    {"POST /vectorizer/collections", "{message: string, collection: string, name: string, dimension: integer, metric: string, config: {dimension: integer, metric: string}} | VectorizerCollection", "NewCollection", ""},
    {"GET /vectorizer/collections/{name}", "VectorizerCollection", "", ""},
    {"POST /vectorizer/insert", "{message: string, vectors_created: integer, vector_ids: [string], vector_id?: string, collection: string, chunked: boolean, created_collection?: CreatedCollection}", one_text, ""},
    {"POST /vectorizer/insert_texts", "VectorizerBatch", text_batch, ""},
    {"POST /vectorizer/batch_insert", "VectorizerBatch", text_batch, ""},
    {"POST /vectorizer/insert_vectors", "VectorizerBatch", vector_batch_request, ""},
    {"POST /vectorizer/batch_update", "VectorizerBatch", update_batch, ""},
    {"POST /vectorizer/batch_delete", "VectorizerBatch", delete_batch, ""},
    {"POST /vectorizer/embed", "{embedding: [number], text: string, dimension: integer, model: string, provider: string}", embedding_request, ""},
    {"POST /vectorizer/collections/{name}/search", "VectorizerFound", "{vector?: [number], query?: string, limit?: integer," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/collections/{name}/search/text", "VectorizerFound", "{query: string, limit?: integer," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/collections/{name}/search/file", "VectorizerFound", "{file_path: string, limit?: integer," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/collections/{name}/hybrid_search", "VectorizerFound", "{query: string, query_sparse?: SparseVector, alpha?: number, algorithm?: \"rrf\" | \"weighted\" | \"alpha\","
     " dense_k?: integer, sparse_k?: integer, final_k?: integer," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/batch_search", "{collection: string, count: integer, succeeded: integer, failed: integer,"
     " results: [{index: integer, status: string, query?: string, results?: [VectorizerHit], total_results?: integer, limit?: integer, collection?: string, error?: string} | [VectorizerHit]]}",
     "{collection: string, queries: [{query?: string, vector?: [number], limit?: integer," WAGGLE_VECTORIZER_MATCHING "} | string], limit?: integer, filter?: object, config?: BatchOptions}", ""},
    {"POST /vectorizer/semantic_search", "VectorizerTexts", "{query: string, collection: string, max_results?: integer, semantic_reranking?: boolean, cross_encoder_reranking?: boolean," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/contextual_search", "VectorizerTexts", "{query: string, collection: string, context_filters?: object, max_results?: integer, context_weight?: number, context_reranking?: boolean,"
     WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/multi_collection_search", "VectorizerTexts", "{query: string, collections: [string], max_per_collection?: integer, max_total_results?: integer, cross_collection_reranking?: boolean,"
     WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"POST /vectorizer/intelligent_search", "VectorizerTexts", "{query: string, collections?: [string], max_results?: integer, domain_expansion?: boolean, mmr_enabled?: boolean, mmr_lambda?: number,"
     " technical_focus?: boolean," WAGGLE_VECTORIZER_MATCHING "}", ""},
    {"GET /cluster/stats/self", "{tenant_id: string, storage_bytes_used: integer, storage_bytes_limit: integer | null, requests_this_minute: integer, requests_per_minute_limit: integer | null,"
     " requests_this_hour: integer, requests_per_hour_limit: integer | null}", "", ""},
};
// clang-format on
#undef WAGGLE_MATCHING
#undef WAGGLE_SHOWING
#undef WAGGLE_SEARCHING
#undef WAGGLE_VECTORIZER_MATCHING
#undef WAGGLE_CHANGING
}  // namespace

std::span<const named_schema> named_schemas() {
  static const auto all = with_main_schemas(with_document_schemas(named));
  return all;
}

const route_schema& schema_of(const route& r) {
  static const auto by_route = [] {
    std::map<std::string, const route_schema*> all;
    static const auto listed = with_archive_routes(with_graph_routes(with_usage_routes(with_deleted_collection_routes(with_document_routes(schemas)))));
    for (const auto& s : listed) all.emplace(s.route, &s);
    return all;
  }();
  return *by_route.at(std::string(r.method) + " " + std::string(r.path));
}

}  // namespace waggle::rest
