#include "net/bolt/status.hpp"

#include <array>

#include "base/json.hpp"
#include "graph_query/values/unicode.hpp"
#include "net/bolt/messages.hpp"
#include "net/bolt/wire.hpp"

namespace waggle::bolt {
namespace {

struct status_row {
  std::string_view key;
  std::string_view status;
};

constexpr std::string_view needs_auto_commit = "CannotCommitInTransaction";

/// By the error's reason, or else by openCypher's name of it, or else by its type.
constexpr std::array<status_row, 23> cypher_statuses{{
    {"ConstraintAlreadyExists", "Neo.ClientError.Schema.ConstraintAlreadyExists"},
    {"ConstraintWithNameAlreadyExists", "Neo.ClientError.Schema.ConstraintWithNameAlreadyExists"},
    {"IndexAlreadyExists", "Neo.ClientError.Schema.IndexAlreadyExists"},
    {"IndexWithNameAlreadyExists", "Neo.ClientError.Schema.IndexWithNameAlreadyExists"},
    {"DatabaseNotFound", status::database_not_found},
    {"Terminated", "Neo.ClientError.Transaction.Terminated"},
    {needs_auto_commit, "Neo.DatabaseError.Transaction.TransactionStartFailed"},
    {"ProcedureNotFound", "Neo.ClientError.Procedure.ProcedureNotFound"},
    {"AlreadyExists", "Neo.ClientError.Schema.EquivalentSchemaRuleAlreadyExists"},
    {"IndexBelongsToConstraint", "Neo.ClientError.Schema.ForbiddenOnConstraintIndex"},
    {"NotFound", "Neo.ClientError.Schema.IndexNotFound"},
    {"MemoryBudgetExceeded", "Neo.ClientError.General.TransactionOutOfMemoryError"},
    {"SyntaxError", "Neo.ClientError.Statement.SyntaxError"},
    {"SemanticError", "Neo.ClientError.Statement.SemanticError"},
    {"TypeError", "Neo.ClientError.Statement.TypeError"},
    {"ArgumentError", "Neo.ClientError.Statement.ArgumentError"},
    {"ArithmeticError", "Neo.ClientError.Statement.ArithmeticError"},
    {"EntityNotFound", "Neo.ClientError.Statement.EntityNotFound"},
    {"ParameterMissing", "Neo.ClientError.Statement.ParameterMissing"},
    {"ProcedureError", "Neo.ClientError.Procedure.ProcedureCallFailed"},
    {"ConstraintVerificationFailed", "Neo.ClientError.Schema.ConstraintValidationFailed"},
    {"ConstraintValidationFailed", "Neo.ClientError.Schema.ConstraintValidationFailed"},
    {"LimitExceeded", "Neo.ClientError.Statement.LimitExceeded"},
}};

constexpr std::array<status_row, 9> waggle_statuses{{
    {"TRANSACTION_CONFLICT", "Neo.TransientError.Transaction.Outdated"},
    {"TRANSACTION_NOT_FOUND", "Neo.TransientError.Transaction.LeaseExpired"},
    {"CONSTRAINT_VIOLATION", "Neo.ClientError.Schema.ConstraintValidationFailed"},
    {"ENTITY_NOT_FOUND", "Neo.ClientError.Statement.EntityNotFound"},
    {"INDEX_NOT_FOUND", "Neo.ClientError.Schema.IndexNotFound"},
    {"QUOTA_EXCEEDED", "Neo.ClientError.General.QuotaExceeded"},
    {"AUTH_KEY_EXPIRED", "Neo.ClientError.Security.TokenExpired"},
    {"AUTH_RATE_LIMIT", "Neo.ClientError.Security.AuthenticationRateLimit"},
    {"TENANT_REQUIRED", status::forbidden},
}};

template <class Table>
std::string_view look_up(const Table& table, std::string_view key) {
  for (const auto& row : table)
    if (row.key == key) return row.status;
  return {};
}

std::string_view text_of(const json_value& v) { return v.is_string() ? v.as_string() : std::string_view(); }

bool is_drop(std::string_view statement) {
  return graph_query::equal_ignoring_case(graph_query::trim_start(statement).substr(0, 4), "DROP");
}

std::string_view choose_status(int http_status, std::string_view code, const json_value& details) {
  // LangChain drops an index that may not exist, and catches only this class.
  if (text_of(details["name"]) == "NotFound" && is_drop(text_of(details["query"])))
    return "Neo.DatabaseError.Schema.IndexDropFailed";
  for (const auto found :
       {look_up(cypher_statuses, text_of(details["reason"])), look_up(cypher_statuses, text_of(details["name"])),
        look_up(cypher_statuses, text_of(details["type"])), look_up(waggle_statuses, code)})
    if (!found.empty()) return found;
  if (text_of(details["field"]) == "query") return look_up(cypher_statuses, "SyntaxError");
  switch (http_status) {
    case 401: return status::unauthorized;
    case 403:
      return text_of(details["reason"]) == "read_only" ? "Neo.ClientError.Statement.AccessMode" : status::forbidden;
    case 429: return "Neo.TransientError.Request.ResourceExhaustion";
    case 503: return "Neo.TransientError.General.DatabaseUnavailable";
    case 504: return status::timed_out;
    default: return http_status < 500 ? status::invalid_request : status::unknown_error;
  }
}

void add_detail(refusal& to, std::string_view key, const json_value& v) {
  std::string packed;
  std::int64_t number = 0;
  if (v.is_string()) wire_writer(packed).string(v.as_string());
  if (v.is_integer() && v.get_int64(number)) wire_writer(packed).integer(number);
  if (!packed.empty()) to.details.emplace_back(key, std::move(packed));
}

}  // namespace

void refusal::mark_outcome_unknown() {
  if (status != status::timed_out) status = status::commit_failed;
  message = "The write may or may not have happened. Cause: " + message;
  wire_writer(details.emplace_back("outcome_unknown", "").second).boolean(true);
}

std::string refusal::packed() const {
  std::string out;
  wire_writer w(out);
  w.structure(reply_tag::failure, 1).map(3 + details.size());
  w.string("code").string(status).string("message").string(message).string("waggle_code").string(waggle_code);
  for (const auto& [key, value] : details) w.string(key).raw(value);
  return out;
}

refusal refusal_of(int http_status, std::string_view json) {
  json_parser parser;
  const auto parsed = parser.parse(json);
  const auto body = parsed ? *parsed : json_value();
  const auto details = body["details"];
  const auto code = body["code"].is_string() ? body["code"].as_string() : "INTERNAL_ERROR";
  refusal made{choose_status(http_status, code, details), std::string(code), std::string(text_of(body["message"]))};
  if (text_of(details["field"]) == "body")
    made.message = "The statement or a parameter is not valid: " + std::string(text_of(details["reason"]));
  if (made.message.empty()) made.message = "The request failed with status " + std::to_string(http_status);
  // Drivers show only the message.
  if (std::int64_t line = 0, column = 0;
      details["position"]["line"].get_int64(line) && details["position"]["column"].get_int64(column))
    made.message += " (line " + std::to_string(line) + ", column " + std::to_string(column) + ")";
  // LangChain looks for the last words, and then repeats the statement outside a transaction.
  if (text_of(details["name"]) == needs_auto_commit) made.message += ". Run it in an implicit transaction";
  made.ended_transaction = details["phase"].is_string() || code.starts_with("TRANSACTION_");
  add_detail(made, "cypher_type", details["type"]);
  add_detail(made, "cypher_name", details["name"]);
  add_detail(made, "cypher_phase", details["phase"]);
  for (const std::string_view key : {"line", "column", "offset"}) add_detail(made, key, details["position"][key]);
  add_detail(made, "quota_type", details["quota_type"]);
  for (const std::string_view key : {"request_id", "retry_after_seconds"}) add_detail(made, key, body[key]);
  return made;
}

}  // namespace waggle::bolt
