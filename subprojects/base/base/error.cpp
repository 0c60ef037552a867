#include "base/error.hpp"

#include <array>
#include <stdexcept>

#include "base/text_out.hpp"

namespace waggle {
namespace {
constexpr std::array table{
    error_info{ec::ok, 200, "OK", "OK"},
    error_info{ec::validation_error, 400, "VALIDATION_ERROR", "The request is not valid"},
    error_info{ec::bad_request, 400, "BAD_REQUEST", "Bad request"},
    error_info{ec::parse_error, 400, "PARSE_ERROR", "The body is not valid JSON"},
    error_info{ec::dimension_mismatch, 400, "DIMENSION_MISMATCH", "Vector dimension does not match the collection"},
    error_info{ec::invalid_dimension, 400, "INVALID_DIMENSION", "Dimension must be between 1 and 65536"},
    error_info{ec::unsupported_provider, 400, "UNSUPPORTED_PROVIDER", "Embedding provider is not available"},
    error_info{ec::unsupported_model, 400, "UNSUPPORTED_MODEL", "Model is not available"},
    error_info{ec::invalid_user_id, 400, "INVALID_USER_ID", "User id is not a UUID"},
    error_info{ec::tenant_required, 400, "TENANT_REQUIRED", "A tenant must be named: send x-hivehub-user-id, or the route's tenant_id"},
    error_info{ec::auth_missing_key, 401, "AUTH_MISSING_KEY", "Authentication required"},
    error_info{ec::auth_invalid_format, 401, "AUTH_INVALID_FORMAT", "The credential is not in the format of an API key or token"},
    error_info{ec::auth_invalid_key, 401, "AUTH_INVALID_KEY", "Invalid API key"},
    error_info{ec::auth_key_expired, 401, "AUTH_KEY_EXPIRED", "The API key has expired; rotate it"},
    error_info{ec::auth_signature_invalid, 401, "AUTH_SIGNATURE_INVALID", "Invalid request signature"},
    error_info{ec::auth_service_rejected, 401, "AUTH_SERVICE_REJECTED", "The HiveHub service request could not be authenticated"},
    error_info{ec::forbidden, 403, "FORBIDDEN", "Forbidden"},
    error_info{ec::function_not_allowed, 403, "FUNCTION_NOT_ALLOWED", "The API key is not allowed to call this function"},
    error_info{ec::tenant_suspended, 403, "TENANT_SUSPENDED", "The account is suspended"},
    error_info{ec::ip_denied, 403, "IP_DENIED", "Requests from this address are not allowed"},
    error_info{ec::origin_denied, 403, "ORIGIN_DENIED", "Origin or Host not allowed"},
    error_info{ec::collection_not_found, 404, "COLLECTION_NOT_FOUND", "Collection not found"},
    error_info{ec::vector_not_found, 404, "VECTOR_NOT_FOUND", "Vector not found"},
    error_info{ec::snapshot_not_found, 404, "SNAPSHOT_NOT_FOUND", "Snapshot not found"},
    error_info{ec::tenant_not_found, 404, "TENANT_NOT_FOUND", "Tenant not found"},
    error_info{ec::route_not_found, 404, "ROUTE_NOT_FOUND", "No such route"},
    error_info{ec::cluster_mode_disabled, 404, "CLUSTER_MODE_DISABLED", "This route needs multi-tenant mode: cluster.enabled is off"},
    error_info{ec::method_not_allowed, 405, "METHOD_NOT_ALLOWED", "Method not allowed"},
    error_info{ec::not_acceptable, 406, "NOT_ACCEPTABLE", "Not acceptable"},
    error_info{ec::payload_too_large, 413, "PAYLOAD_TOO_LARGE", "The request is too large"},
    error_info{ec::unsupported_media_type, 415, "UNSUPPORTED_MEDIA_TYPE", "Unsupported media type or encoding"},
    error_info{ec::headers_too_large, 431, "HEADERS_TOO_LARGE", "The request header is too large"},
    error_info{ec::request_timeout, 408, "REQUEST_TIMEOUT", "The request did not arrive in time"},
    error_info{ec::collection_already_exists, 409, "COLLECTION_ALREADY_EXISTS", "Collection already exists"},
    error_info{ec::conflict, 409, "CONFLICT", "Conflict"},
    error_info{ec::precondition_failed, 412, "PRECONDITION_FAILED", "Precondition failed"},
    error_info{ec::quota_exceeded, 429, "QUOTA_EXCEEDED", "Quota exceeded"},
    error_info{ec::rate_limit_exceeded, 429, "RATE_LIMIT_EXCEEDED", "Rate limit exceeded"},
    error_info{ec::auth_rate_limit, 429, "AUTH_RATE_LIMIT", "Too many authentication failures"},
    error_info{ec::concurrency_limit, 429, "CONCURRENCY_LIMIT", "Too many concurrent requests"},
    error_info{ec::queue_full, 429, "QUEUE_FULL", "The write queue is full"},
    error_info{ec::internal_error, 500, "INTERNAL_ERROR", "Internal error"},
    error_info{ec::not_implemented, 501, "NOT_IMPLEMENTED", "Not available in this release"},
    error_info{ec::deadline_exceeded, 504, "DEADLINE_EXCEEDED", "Deadline exceeded"},
    error_info{ec::not_ready, 503, "NOT_READY", "Not ready"},
    error_info{ec::no_quorum, 503, "NO_QUORUM", "No quorum"},
    error_info{ec::tenant_unavailable, 503, "TENANT_UNAVAILABLE", "The tenant's data is temporarily unavailable; retry"},
    error_info{ec::hub_unavailable, 503, "HUB_UNAVAILABLE", "The credential cannot be checked because HiveHub is unavailable; retry"},
    error_info{ec::shutting_down, 503, "SHUTTING_DOWN", "The node is shutting down"},
    error_info{ec::storage_full, 507, "STORAGE_FULL", "The node's disk is full"},
    error_info{ec::corrupt_data, 500, "INTERNAL_ERROR", "Internal error"},
    error_info{ec::io_error, 500, "INTERNAL_ERROR", "Internal error"},
    error_info{ec::not_found, 500, "INTERNAL_ERROR", "Internal error"},
    error_info{ec::invalid_credentials, 401, "INVALID_CREDENTIALS", "Wrong user name or password"},
    error_info{ec::key_not_found, 404, "KEY_NOT_FOUND", "API key not found"},
    error_info{ec::user_not_found, 404, "USER_NOT_FOUND", "User not found"},
    error_info{ec::user_exists, 409, "USER_EXISTS", "A user with that name already exists"},
    error_info{ec::missing_api_key, 401, "MISSING_API_KEY", "An API key must be given"},
    error_info{ec::invalid_api_key, 401, "INVALID_API_KEY", "Invalid API key"},
    error_info{ec::hub_disabled, 503, "HUB_DISABLED", "This route needs multi-tenant mode with HiveHub"},
    error_info{ec::audit_unavailable, 503, "AUDIT_UNAVAILABLE", "The request was refused because the audit log cannot be written; see the node's log"},
    error_info{ec::node_not_found, 404, "NODE_NOT_FOUND", "Node not found"},
    error_info{ec::job_not_found, 404, "JOB_NOT_FOUND", "Job not found"},
    error_info{ec::backup_not_found, 404, "BACKUP_NOT_FOUND", "Backup not found"},
    error_info{ec::backup_disabled, 503, "BACKUP_DISABLED", "Backups are disabled: backup.enabled is off"},
    error_info{ec::backup_corrupt, 500, "BACKUP_CORRUPT", "The backup's file is damaged"},
    error_info{ec::invalid_backup, 400, "INVALID_BACKUP", "The file is not a valid backup"},
    error_info{ec::invalid_request, 400, "INVALID_REQUEST", "The request is not valid"},
    error_info{ec::backup_list_error, 500, "BACKUP_LIST_ERROR", "The backups can't be listed"},
    error_info{ec::backup_create_error, 500, "BACKUP_CREATE_ERROR", "The backup could not be made"},
    error_info{ec::backup_download_error, 500, "BACKUP_DOWNLOAD_ERROR", "The backup can't be read"},
    error_info{ec::backup_restore_error, 500, "BACKUP_RESTORE_ERROR", "The backup could not be restored"},
    error_info{ec::backup_delete_error, 500, "BACKUP_DELETE_ERROR", "The backup could not be deleted"},
    error_info{ec::backup_upload_error, 500, "BACKUP_UPLOAD_ERROR", "The backup could not be uploaded"},
    error_info{ec::cypher_syntax_error, 400, "CYPHER_SYNTAX_ERROR", "The statement is not valid Cypher"},
    error_info{ec::cypher_semantic_error, 400, "CYPHER_SEMANTIC_ERROR", "The statement uses a variable, function or type wrongly"},
    error_info{ec::cypher_runtime_error, 400, "CYPHER_RUNTIME_ERROR", "The statement failed on a value"},
    error_info{ec::query_limit_exceeded, 400, "QUERY_LIMIT_EXCEEDED", "The statement exceeds a limit of memory, size or nesting"},
    error_info{ec::constraint_violation, 409, "CONSTRAINT_VIOLATION", "The change violates a constraint of the graph"},
    error_info{ec::entity_not_found, 404, "ENTITY_NOT_FOUND", "The graph has no such node or relationship"},
    error_info{ec::index_not_found, 404, "INDEX_NOT_FOUND", "The graph has no such index"},
    error_info{ec::transaction_not_found, 404, "TRANSACTION_NOT_FOUND", "The transaction has ended or expired, or the tenant's leader has changed"},
    error_info{ec::transaction_conflict, 409, "TRANSACTION_CONFLICT", "A concurrent transaction changed the graph, and this one wrote nothing; run it again"},
};
static_assert(table.size() == static_cast<std::size_t>(ec::count_));
constexpr bool in_order() {
  for (std::size_t i = 0; i < table.size(); ++i)
    if (table[i].code != static_cast<ec>(i)) return false;
  return true;
}
static_assert(in_order(), "the table lists every code in the enum's order");
}  // namespace

const error_info& info(ec code) { return table[static_cast<std::size_t>(code)]; }

// Nodes of 0.3.0 compare these sentences, so they stay as they are while such a node may be a peer.
std::string_view sentence_of(failure_reason reason) {
  using enum failure_reason;
  switch (reason) {
    case no_leader: return "The replication group has no leader; retry";
    case stale_selection: return "The collection's points have moved to new shards; repeat the request";
    case snapshot_task_running: return "The collection is busy with a snapshot, a restore or a large write by filter; retry";
    case staged_write_running: return "The collection is busy with a large write; retry";
    case stale_graph_commit: return "The graph has changed since it was read";
    case collection_offloaded: return "The collection is being offloaded or onloaded; retry";
    case segment_under_repair: return "A file of the collection is damaged and is being repaired; retry";
    default: return {};
  }
}

failure_reason reason_in_released_text(std::string_view text) {
  for (int n = 1; n <= static_cast<int>(failure_reason::segment_under_repair); ++n)
    if (const auto reason = static_cast<failure_reason>(n); text == sentence_of(reason)) return reason;
  return failure_reason::none;
}

failure failure::no_collection(std::string name) {
  failure why(ec::collection_not_found, "Collection '" + name + "' not found");
  why.subject = std::move(name);
  return why;
}

failure failure::validation(std::string_view field, std::string_view problem, failure_reason reason) {
  std::string details = "{\"field\":";
  append_json_string(details, field);
  details += ",\"reason\":";
  append_json_string(details, problem);
  details += '}';
  failure why(ec::validation_error, reason, std::string(field).append(": ").append(problem));
  why.details = std::move(details);
  return why;
}

void throw_exception_from_error(const failure& f, const boost::source_location&) {
  throw std::runtime_error(f.message);
}

}  // namespace waggle
