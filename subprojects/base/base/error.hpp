#pragma once
// The one error vocabulary: `ec` codes, `failure`, `result<T>`, and the table that maps a code to HTTP and a stable name.
// Contract README §7. Pure values; any thread.
#include <boost/system/result.hpp>
#include <cstdint>
#include <string>
#include <string_view>
#include <system_error>
#include <utility>

namespace waggle {

enum class ec : int {
  ok = 0,
  // 400
  validation_error,
  bad_request,
  parse_error,
  dimension_mismatch,
  invalid_dimension,
  unsupported_provider,
  unsupported_model,
  invalid_user_id,
  tenant_required,
  // 401, 403
  auth_missing_key,
  auth_invalid_format,
  auth_invalid_key,
  auth_key_expired,
  auth_signature_invalid,
  auth_service_rejected,
  forbidden,
  function_not_allowed,
  tenant_suspended,
  ip_denied,
  origin_denied,
  // 404
  collection_not_found,
  vector_not_found,
  snapshot_not_found,
  tenant_not_found,
  route_not_found,
  cluster_mode_disabled,
  // 405 … 415
  method_not_allowed,
  not_acceptable,
  payload_too_large,
  unsupported_media_type,
  headers_too_large,
  request_timeout,
  // 409, 412
  collection_already_exists,
  conflict,
  precondition_failed,
  // 429
  quota_exceeded,
  rate_limit_exceeded,
  auth_rate_limit,
  concurrency_limit,
  queue_full,
  // 5xx
  internal_error,
  not_implemented,
  deadline_exceeded,
  not_ready,
  no_quorum,
  tenant_unavailable,
  hub_unavailable,
  shutting_down,
  storage_full,
  // inside the node only; reach a client as internal_error
  corrupt_data,
  io_error,
  not_found,
  // remembered outcomes of writes hold these numbers, so what is new comes last
  invalid_credentials,
  key_not_found,
  user_not_found,
  user_exists,
  missing_api_key,
  invalid_api_key,
  hub_disabled,
  audit_unavailable,
  node_not_found,
  job_not_found,
  backup_not_found,
  backup_disabled,
  backup_corrupt,
  invalid_backup,
  invalid_request,
  backup_list_error,
  backup_create_error,
  backup_download_error,
  backup_restore_error,
  backup_delete_error,
  backup_upload_error,
  cypher_syntax_error,
  cypher_semantic_error,
  cypher_runtime_error,
  query_limit_exceeded,
  constraint_violation,
  entity_not_found,
  index_not_found,
  transaction_not_found,
  transaction_conflict,
  count_
};

struct error_info {
  ec code;
  int http_status;
  std::string_view name;  ///< stable UPPER_SNAKE, e.g. "COLLECTION_NOT_FOUND"
  std::string_view text;  ///< the safe sentence used when a failure has none of its own
};
/// Total: every `ec` has a row.
const error_info& info(ec code);

/// What code may branch on where the `ec` is too coarse. A message is for people only. Peers exchange these numbers, so
/// what is new comes last.
enum class failure_reason : std::uint8_t {
  none,
  // These have one sentence each, `sentence_of`.
  no_leader,  ///< the write is in no log; after any other NO_QUORUM it may have happened
  stale_selection,  ///< a cutover has given new versions to the points that a write selected
  snapshot_task_running,
  staged_write_running,  ///< its lock is short, so the leader proposes the refused entry again
  stale_graph_commit,
  collection_offloaded,
  segment_under_repair,
  // These are worded where they arise.
  store_damaged,
  wrong_backup_key,
  response_too_large,
  provider_rejection,  ///< sending the same texts again would not help
  no_texts,
  tls_failed,
  empty_condition,
  slice_out_of_range,
  unknown_vector,
  empty_vector,
  uneven_multivector,
  repeated_sparse_index,
  uneven_sparse_vector,
  unprocessable,     ///< Qdrant's 422, in its words
  beyond_rate_limit,  ///< the request costs more than a whole period allows
  lists_fields,       ///< the message ends with the fields that an import's options may name
  certificate_revoked,  ///< an authenticated TLS server says so of this client's
  provider_fault,       ///< status 500 or an unusable vector, which one of the texts may have caused
  count_
};
/// Empty for a reason without a sentence of its own.
std::string_view sentence_of(failure_reason reason);
/// Release 0.3.0 sends and stores no reason, and tells them by their sentences. Only decoders may call this.
failure_reason reason_in_released_text(std::string_view text);

/// Why something did not happen. `message` is safe to show to the client; `details` is a JSON object or empty;
/// `extra_members` are JSON members of the error body without braces ("\"usage\":3"), or empty; `log_text` goes to the log
/// only.
struct failure {
  ec code = ec::internal_error;
  failure_reason reason = failure_reason::none;
  std::string message;
  std::string details;
  std::string extra_members;
  std::string log_text;
  std::string subject;  ///< for who words it anew: the name or the cause that `message` has in a sentence
  int retry_after_seconds = 0;  ///< 0 = no Retry-After header

  failure() = default;
  explicit failure(ec c) : code(c), message(info(c).text) {}
  failure(ec c, std::string m) : code(c), message(std::move(m)) {}
  failure(ec c, std::string m, std::string d) : code(c), message(std::move(m)), details(std::move(d)) {}
  failure(ec c, failure_reason r) : code(c), reason(r), message(sentence_of(r)) {}
  failure(ec c, failure_reason r, std::string m) : code(c), reason(r), message(std::move(m)) {}
  static failure internal(std::string log) {
    failure f(ec::internal_error);
    f.log_text = std::move(log);
    return f;
  }
  static failure no_collection(std::string name);
  /// 400 VALIDATION_ERROR with details{field,reason}.
  static failure validation(std::string_view field, std::string_view problem, failure_reason reason = failure_reason::none);
};

[[noreturn]] void throw_exception_from_error(const failure& f, const boost::source_location& where);

template <class T>
using result = boost::system::result<T, failure>;

}  // namespace waggle
