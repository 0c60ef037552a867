#include "net/mcp/refusal.hpp"

#include "base/text_out.hpp"

namespace waggle::mcp {
namespace {

struct wording {
  rpc_code code;
  std::string_view message;
};

wording wording_of(const failure& why) {
  switch (why.code) {
    case ec::auth_missing_key: return {rpc_code::not_authenticated, "Not authenticated"};
    case ec::auth_invalid_format:
    case ec::auth_invalid_key:
    case ec::auth_key_expired:
    case ec::auth_signature_invalid:
    case ec::auth_service_rejected: return {rpc_code::authentication_failed, "Authentication failed"};
    case ec::forbidden:
    case ec::function_not_allowed:
    case ec::ip_denied:
    case ec::origin_denied: return {rpc_code::insufficient_permissions, "Insufficient permissions"};
    case ec::rate_limit_exceeded:
    case ec::auth_rate_limit: return {rpc_code::rate_limit_exceeded, "Rate limit exceeded"};
    case ec::quota_exceeded: return {rpc_code::quota_exceeded, "Quota exceeded"};
    case ec::tenant_suspended:
    case ec::tenant_not_found: return {rpc_code::tenant_not_found, "Tenant not found or suspended"};
    case ec::collection_not_found: return {rpc_code::collection_not_found, "Collection not found"};
    case ec::queue_full:
    case ec::concurrency_limit: return {rpc_code::busy, "Busy"};
    case ec::parse_error: return {rpc_code::parse_error, "Parse error"};
    case ec::validation_error:
    case ec::bad_request:
    case ec::not_acceptable:
    case ec::payload_too_large:
    case ec::tenant_required:
    case ec::invalid_user_id: return {rpc_code::invalid_request, why.message};
    case ec::internal_error: return {rpc_code::internal_error, "Internal error"};
    default: return {rpc_code::internal_error, why.message};
  }
}

/// The members of a JSON object, under the names that MCP clients know.
void add_members(json_writer& w, std::string_view object) {
  json_parser parser;
  const auto parsed = parser.parse(object);
  if (!parsed || !parsed->is_object()) return;
  for (const auto member : parsed->as_object()) {
    const json_value value(member.value);
    const auto name = member.key == "required"  ? std::string_view("required_permissions")
                      : member.key == "granted" ? std::string_view("granted_permissions")
                                                : member.key;
    if (name == "usage")
      add_members(w, value.to_text());
    else
      w.member_raw(name, value.to_text());
  }
}

}  // namespace

bool is_for_the_model(ec code) {
  switch (code) {
    case ec::validation_error:
    case ec::bad_request:
    case ec::parse_error:
    case ec::dimension_mismatch:
    case ec::invalid_dimension:
    case ec::unsupported_provider:
    case ec::unsupported_model:
    case ec::vector_not_found:
    case ec::collection_already_exists:
    case ec::conflict:
    case ec::precondition_failed:
    case ec::payload_too_large:
    case ec::cypher_syntax_error:
    case ec::cypher_semantic_error:
    case ec::cypher_runtime_error:
    case ec::query_limit_exceeded:
    case ec::constraint_violation:
    case ec::entity_not_found:
    case ec::index_not_found:
    case ec::transaction_conflict:
    case ec::not_implemented: return true;
    default: return false;
  }
}

rpc_error error_of(const failure& why, std::string_view request_id, std::string_view operation, std::string_view collection) {
  const auto words = wording_of(why);
  rpc_error e{words.code, std::string(words.message)};
  e.retry_after_seconds = why.retry_after_seconds;
  std::string data;
  json_writer w(data);
  w.begin_object().member("code", info(why.code).name).member("request_id", request_id);
  if (words.code == rpc_code::not_authenticated) w.member("required", "Authorization: Bearer <key>");
  if (words.code == rpc_code::authentication_failed) w.member("reason", why.message);
  if (words.code == rpc_code::insufficient_permissions) w.member("operation", operation);
  if (words.code == rpc_code::collection_not_found) w.member("reason", why.message);
  if (!collection.empty()) w.member("collection", collection);
  add_members(w, why.details);
  if (!why.extra_members.empty()) add_members(w, "{" + why.extra_members + "}");
  if (why.retry_after_seconds > 0) w.member("retry_after_seconds", why.retry_after_seconds);
  w.end_object();
  e.data = data.substr(1, data.size() - 2);
  return e;
}

}  // namespace waggle::mcp
