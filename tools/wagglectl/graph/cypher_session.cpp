#include "tools/wagglectl/graph/cypher_session.hpp"

#include <algorithm>
#include <thread>
#include <utility>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
/// The client waits longer than the node, so that the node stops a slow statement and says so.
constexpr int response_grace_ms = 2000;
constexpr auto connection_idle_max = std::chrono::seconds(1);
constexpr int rate_limit_retries = 5;
constexpr int rate_limit_wait_seconds_max = 60;

command_failure no_transaction() { return {exit_code::failed, "No transaction is open", "begin one with :begin"}; }
}  // namespace

cypher_session::cypher_session(const command_context& context, bool read_only)
    : where_(context.where), options_(context.client), deadline_ms_(context.client.timeout_ms), read_only_(read_only) {
  options_.timeout_ms += response_grace_ms;
}

std::string cypher_session::transaction_path() const {
  return transaction_id_.empty() ? "/cypher/transactions" : "/cypher/transactions/" + encode_segment(transaction_id_);
}

outcome<json_value> cypher_session::call(const char* method, const std::string& target, std::string body) {
  http_request request;
  request.method = method;
  request.target = target;
  request.body = std::move(body);
  for (int retries = 0;; ++retries) {
    // A statement is not sent twice, so it must not meet a connection that was closed while the user typed.
    if (!client_ || std::chrono::steady_clock::now() - last_response_ >= connection_idle_max)
      client_.emplace(where_, options_);
    const auto response = client_->send(request);
    last_response_ = std::chrono::steady_clock::now();
    outcome_unknown_ = !response || response->status >= 500;
    if (!response) return response.error();
    const int wait = std::max(response->retry_after_seconds.value_or(1), 1);
    if (response->status == 429 && error_code_of(*response) == "RATE_LIMIT_EXCEEDED" && retries < rate_limit_retries &&
        wait <= rate_limit_wait_seconds_max) {
      std::this_thread::sleep_for(std::chrono::seconds(wait));
      continue;
    }
    const auto root = parser_.parse(response->body);
    if (response->status >= 200 && response->status <= 299) {
      if (root) return *root;
      return command_failure(exit_code::failed,
                             "Cannot read the response of " + where_.text() + ": " + root.error().message);
    }
    auto refusal = failure_of(*response);
    const auto details = root ? (*root)["details"] : json_value();
    error_position_ = {number_of(details["position"]["line"]), number_of(details["position"]["column"])};
    if (text_of(details["reason"]) == "read_only") refusal.remedy = read_only_ ? "omit --read-only to write" : "";
    return refusal;
  }
}

outcome<json_value> cypher_session::query(const std::string& target, std::string_view statement,
                                          const cypher_parameters& parameters, bool read_only) {
  error_position_ = {};
  outcome_unknown_ = false;
  if (!is_utf8(statement)) return command_failure(exit_code::failed, "The statement is not UTF-8");
  std::string body;
  json_writer w(body);
  w.begin_object().member("query", statement).member("timeout_ms", deadline_ms_).member("read_only", read_only);
  w.key("params").begin_object();
  for (const auto& [name, value] : parameters) w.member_raw(name, value);
  w.end_object().end_object();
  auto response = call("POST", target, std::move(body));
  if (response && !((*response)["columns"].is_array() && (*response)["rows"].is_array()))
    return command_failure(exit_code::failed, "The response of " + where_.text() + " is not the result of a statement",
                           "check that --endpoint is a Waggle node");
  return response;
}

outcome<json_value> cypher_session::evaluate(std::string_view statement, const cypher_parameters& parameters) {
  return query("/cypher", statement, parameters, true);
}

outcome<json_value> cypher_session::run(std::string_view statement, const cypher_parameters& parameters) {
  if (state_ == transaction::failed) {
    error_position_ = {};
    return command_failure(exit_code::failed, "The transaction has failed, so this statement was not run",
                           "end the transaction with :rollback");
  }
  auto response =
      query(state_ == transaction::open ? transaction_path() : "/cypher", statement, parameters, read_only_);
  if (response) {
    const auto id = (*response)["transaction_id"];
    if (state_ == transaction::open && !id.missing()) transaction_id_ = id.is_string() ? id.as_string() : id.to_text();
    return response;
  }
  auto failed = response.error();
  if (state_ == transaction::open) {
    // The node has rolled back already, unless the statement never reached the transaction.
    const auto where = error_position_;
    if (where.line == 0) static_cast<void>(rollback());
    error_position_ = where;
    transaction_id_.clear();
    state_ = transaction::failed;
    failed.message += "; the transaction was rolled back";
  } else if (outcome_unknown_ && !read_only_) {
    failed.message += "; if the node received a statement that writes, it may have been committed";
  }
  return failed;
}

outcome<void> cypher_session::begin() {
  if (state_ != transaction::none)
    return command_failure(exit_code::failed, "A transaction is open already", "end it with :commit or :rollback");
  state_ = transaction::open;
  return {};
}

outcome<void> cypher_session::commit() {
  const auto before = std::exchange(state_, transaction::none);
  if (before == transaction::none) return no_transaction();
  if (before == transaction::failed)
    return command_failure(exit_code::failed, "The transaction had failed, so nothing was committed");
  if (transaction_id_.empty()) return {};
  const auto response = call("POST", transaction_path() + "/commit", "{}");
  transaction_id_.clear();
  if (response) return {};
  auto failed = response.error();
  failed.message += outcome_unknown_ ? "; the transaction may have been committed" : "; nothing was committed";
  return failed;
}

outcome<void> cypher_session::rollback() {
  if (std::exchange(state_, transaction::none) == transaction::none) return no_transaction();
  // A transaction that this request does not reach expires, which rolls it back as well.
  if (!transaction_id_.empty()) static_cast<void>(call("DELETE", transaction_path(), ""));
  transaction_id_.clear();
  return {};
}

}  // namespace waggle::ctl
