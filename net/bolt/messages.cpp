#include "net/bolt/messages.hpp"

#include <algorithm>
#include <array>
#include <cstring>

namespace waggle::bolt {
namespace {

constexpr int minor_version_max = 4;
constexpr std::string_view packed_null = "\xc0";

constexpr std::array<request_kind, 13> request_kinds{{
    {request_tag::run, "RUN", 3, 0},
    {request_tag::pull, "PULL", 1, 0},
    {request_tag::begin, "BEGIN", 1, 0},
    {request_tag::commit, "COMMIT", 0, 0},
    {request_tag::rollback, "ROLLBACK", 0, 0},
    {request_tag::discard, "DISCARD", 1, 0},
    {request_tag::reset, "RESET", 0, 0},
    {request_tag::hello, "HELLO", 1, 0},
    {request_tag::goodbye, "GOODBYE", 0, 0},
    {request_tag::route, "ROUTE", 3, 0},
    {request_tag::logon, "LOGON", 1, 1},
    {request_tag::logoff, "LOGOFF", 0, 1},
    {request_tag::telemetry, "TELEMETRY", 1, 4},
}};

/// Visits the entries that are not null, of the map that is all of `bytes`.
template <class Visit>
void for_each_entry(std::string_view bytes, Visit visit) {
  wire_reader in(bytes);
  for (auto left = in.expect(item_kind::map, "the message's field").number; left > 0; --left) {
    const auto key = in.string("a key");
    const auto packed = in.skip();
    wire_reader value(packed);
    if (packed != packed_null) visit(key, value);
  }
  if (!in.rest().empty()) throw malformed("bytes follow the message's last field");
}

}  // namespace

std::optional<int> choose_minor_version(std::string_view handshake) {
  for (auto at = handshake_magic.size(); at < handshake_bytes; at += 4) {
    const auto byte = [&](std::size_t i) -> int { return static_cast<std::uint8_t>(handshake[at + i]); };
    const int older_minors = byte(1), minor = byte(2), major = byte(3);
    if (major == major_version && minor - older_minors <= minor_version_max) return std::min(minor, minor_version_max);
  }
  return std::nullopt;
}

const request_kind& kind_of(std::string_view message, int minor_version) {
  const auto byte = [&](std::size_t i) { return static_cast<std::uint8_t>(message[i]); };
  if (message.size() < message_head_bytes || (byte(0) & 0xf0) != marker::structure)
    throw malformed("a message must be a structure");
  for (const auto& kind : request_kinds) {
    if (static_cast<std::uint8_t>(kind.tag) != byte(1) || minor_version < kind.since_minor_version) continue;
    if ((byte(0) & 0x0f) != kind.fields || (kind.fields == 0 && message.size() > message_head_bytes))
      throw malformed(std::string(kind.name) + " must have " + std::to_string(kind.fields) + " fields");
    return kind;
  }
  throw malformed("Bolt 5." + std::to_string(minor_version) + " has no request with tag " + std::to_string(byte(1)));
}

credentials read_credentials(std::string_view fields) {
  credentials found;
  for_each_entry(fields, [&](std::string_view key, wire_reader& value) {
    if (key == "scheme") found.scheme = value.string(key);
    if (key == "credentials") found.secret = value.string(key);
  });
  return found;
}

bool is_from_go_driver(std::string_view fields) {
  bool found = false;
  for_each_entry(fields, [&](std::string_view key, wire_reader& value) {
    if (key == "user_agent") found = found || value.next().text.starts_with("Go Driver/");
    if (key == "bolt_agent") found = found || value.skip().find("neo4j-go/") != std::string_view::npos;
  });
  return found;
}

transaction_options read_transaction_options(std::string_view fields) {
  // A longer timeout is as good as none, and a sum with it could overflow.
  constexpr std::int64_t timeout_ms_max = INT32_MAX;
  transaction_options found;
  for_each_entry(fields, [&](std::string_view key, wire_reader& value) {
    if (key == "db") {
      found.database = value.string(key);
    } else if (key == "imp_user") {
      found.impersonates = !value.string(key).empty();
    } else if (key == "mode") {
      const auto mode = value.string(key);
      if (mode != "r" && mode != "w") throw malformed("mode must be r or w");
      found.read_only = mode == "r";
    } else if (key == "tx_timeout") {
      found.timeout_ms = value.integer(key);
      if (found.timeout_ms < 0) throw malformed("tx_timeout must not be negative");
      if (found.timeout_ms > timeout_ms_max) found.timeout_ms = 0;
    }
  });
  return found;
}

row_request read_row_request(std::string_view fields) {
  row_request found;
  for_each_entry(fields, [&](std::string_view key, wire_reader& value) {
    if (key == "n") found.rows = value.integer(key);
    if (key == "qid") found.qid = value.integer(key);
  });
  if (found.rows == -1) found.rows = INT64_MAX;
  if (found.rows < 1) throw malformed("n must be positive, or -1 for all records");
  return found;
}

routing_request read_routing_request(std::string_view fields) {
  routing_request found;
  wire_reader in(fields);
  for_each_entry(in.skip(), [&](std::string_view key, wire_reader& value) {
    if (key == "address") found.address = value.string(key);
  });
  in.skip();  // the bookmarks
  if (in.rest() != packed_null) found.options = read_transaction_options(in.rest());
  return found;
}

run_message::run_message(std::string& message) : message_(message), parameters_("") {
  wire_reader in(std::string_view(message).substr(message_head_bytes));
  in.expect(item_kind::string, "the statement");
  parameters_ = wire_reader(in.rest());
  parameters_at_ = message.size() - in.rest().size();
}

void run_message::into_body(std::size_t count, std::string_view members) {
  std::string before_query, before_parameters;
  wire_writer(before_query).map(2 + count).string("query");
  wire_writer(before_parameters).string("params");
  const auto query_bytes = parameters_at_ - message_head_bytes;
  const auto parameter_bytes = message_.size() - options().size() - parameters_at_;
  const auto new_parameters_at = before_query.size() + query_bytes + before_parameters.size();
  // Either part may be large, so each moves once.
  message_.resize(new_parameters_at + parameter_bytes);
  char* body = message_.data();
  std::memmove(body + new_parameters_at, body + parameters_at_, parameter_bytes);
  std::memmove(body + before_query.size(), body + message_head_bytes, query_bytes);
  before_query.copy(body, before_query.size());
  before_parameters.copy(body + before_query.size() + query_bytes, before_parameters.size());
  message_ += members;
}

}  // namespace waggle::bolt
