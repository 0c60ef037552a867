// POST /cypher, and explicit transactions.
#include "actors/cypher/graph_copy.hpp"
#include "actors/cypher/statements.hpp"
#include "actors/cypher/transactions.hpp"
#include "graph_query/values/unicode.hpp"
#include "net/bolt/packstream.hpp"
#include "net/graph/handlers.hpp"
#include "net/graph/json_values.hpp"
#include "net/graph/result_formats.hpp"
#include "net/http/long_statements.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::graph_front {
namespace {

struct decoded_statement {
  ops::statement_request request;
  std::optional<std::int64_t> timeout_ms, transaction_timeout_ms;
  std::optional<std::string> graph_copy;
};

/// The first fault sticks.
class statement_members {
 public:
  explicit statement_members(const gq::value& body) : members_(body.as_map()) {}

  /// Null if it is missing, or of another type.
  gq::value get(std::string_view name, gq::value_type type, std::string_view otherwise) {
    const auto* member = gq::find(members_, name);
    if (!member || member->is_null()) return {};
    if (member->is(type)) return *member;
    refuse(name, otherwise);
    return {};
  }
  std::optional<std::int64_t> milliseconds(std::string_view name) {
    constexpr std::string_view rule = "must be a positive integer";
    constexpr std::int64_t year_ms = std::int64_t{365} * 86'400'000;
    const auto ms = get(name, gq::value_type::integer, rule);
    if (ms.is_null()) return std::nullopt;
    if (ms.as_integer() <= 0) refuse(name, rule);
    return std::min(ms.as_integer(), year_ms);
  }
  void refuse(std::string_view name, std::string_view reason) {
    if (!fault) fault = failure::validation(name, reason);
  }

  std::optional<failure> fault;

 private:
  const gq::value_map& members_;
};

bool is_packstream(const http_request& request) { return request.header("Content-Type") == bolt::packstream_type; }

result<gq::value> body_value(graph_context& c) {
  if (is_packstream(c.http())) return bolt::unpack(c.http().body);
  const auto body = rest::body_json::parse(c);
  if (!body) return body.error();
  return value_of(body->root());
}

result<decoded_statement> decode_statement(graph_context& c) {
  const auto body = body_value(c);
  if (!body) return body.error();
  if (!body->is(gq::value_type::map)) return failure::validation("body", "must be an object");
  statement_members members(*body);
  // The pipeline checks the members of JSON only.
  constexpr std::array<std::string_view, 8> known{"query",      "params",    "parameters", "database",
                                                  "graph_copy", "read_only", "timeout_ms", "transaction_timeout_ms"};
  if (is_packstream(c.http()))
    for (const auto& member : body->as_map())
      if (std::ranges::count(known, member.first) == 0) members.refuse(member.first, "is unknown");
  decoded_statement out;
  auto& request = out.request;
  const auto text = members.get("query", gq::value_type::string, "must be a string");
  if (text.is_null() || text.as_string().empty()) {
    members.refuse("query", "is required");
  } else {
    request.text = text.as_string();
  }
  request.parameters = members.get("params", gq::value_type::map, "must be an object");
  if (auto other = members.get("parameters", gq::value_type::map, "must be an object"); !other.is_null()) {
    if (request.parameters.is_null() || request.parameters.as_map().empty()) {
      request.parameters = std::move(other);
    } else if (!other.as_map().empty()) {
      members.refuse("parameters", "is another name of 'params'; send one of them");
    }
  }
  if (request.parameters.is_null()) request.parameters = gq::value::map({});
  if (const auto name = members.get("database", gq::value_type::string, "must be a string");
      !name.is_null() && !name.as_string().empty() && !gq::equal_ignoring_case(name.as_string(), "neo4j") &&
      !gq::equal_ignoring_case(name.as_string(), "waggle"))
    members.refuse("database", "must be waggle or neo4j, which both name the tenant's one graph");
  if (const auto copy = members.get("graph_copy", gq::value_type::string, "must be a string"); !copy.is_null())
    out.graph_copy = copy.as_string();
  request.read_only = members.get("read_only", gq::value_type::boolean, "must be a boolean").is_true();
  out.timeout_ms = members.milliseconds("timeout_ms");
  out.transaction_timeout_ms = members.milliseconds("transaction_timeout_ms");
  if (members.fault) return *members.fault;
  request.format = is_packstream(c.http()) ? packstream_results : json_results;
  request.procedures = &c.procedures;
  return out;
}

ops::class_check class_check_of(graph_context& c) {
  return [&c](char permission_class) { return c.routes.raise_class(c, permission_class); };
}

/// Null if the client has set a deadline.
std::function<void()> deadline_renewal(http_request& http, const decoded_statement& decoded) {
  if (decoded.timeout_ms || http.header("X-Request-Timeout-Ms")) return nullptr;
  return [&http, allowed_us = http.deadline_steady_us - http.arrived_steady_us] {
    const auto last_us = http.arrived_steady_us + std::max(allowed_us, std::int64_t{1000} * batched_statement_ms_max);
    http.deadline_steady_us = std::min(system_clock().steady_us() + allowed_us, last_us);
  };
}

boost::asio::awaitable<bool> is_revoked(graph_context& c) {
  const auto check = c.routes.revocation_check(c);
  co_return co_await check();
}

enum class statement_in : std::uint8_t { own_transaction, new_transaction, open_transaction };

answer run_request(graph_context& c, statement_in where) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const running_statements::listing running(session->graph().running, c.http().correlation_id, session->key_id(),
                                            session->stop_flag());
  const auto decode = [&c] { return decode_statement(c); };
  auto decoding = c.db.take_in(c.scope, [&] { return session->guarded({}, ops::query_phase::compile, decode); });
  auto decoded = co_await std::move(decoding);
  if (decoded && decoded->graph_copy && where != statement_in::own_transaction)
    decoded = failure::validation("graph_copy", "cannot be read in a transaction; use POST /cypher");
  if (!decoded) {
    if (where == statement_in::open_transaction)
      static_cast<void>(ops::roll_back_transaction(*session, c.scope.path_value(0)));
    co_return decoded.error();
  }
  auto& http = c.http();
  if (decoded->timeout_ms)
    http.deadline_steady_us =
        std::min(http.deadline_steady_us, system_clock().steady_us() + 1000 * *decoded->timeout_ms);

  const auto may = class_check_of(c);
  auto& request = decoded->request;
  if (where == statement_in::own_transaction) {
    request.renew_deadline = deadline_renewal(http, *decoded);
    request.is_revoked = [&c] { return is_revoked(c); };
  } else {
    request.is_revoked = c.routes.revocation_check(c);
  }
  result<std::string> body = failure(ec::internal_error);
  if (decoded->graph_copy) {
    body = co_await ops::run_on_graph_copy(*session, *decoded->graph_copy, request, may);
  } else if (where == statement_in::own_transaction) {
    body = co_await ops::run_statement(*session, request, may);
  } else if (where == statement_in::new_transaction) {
    body = co_await ops::begin_transaction(*session, request, may, decoded->transaction_timeout_ms);
  } else {
    body = co_await ops::continue_transaction(*session, c.scope.path_value(0), request, may);
  }
  if (!body) co_return body.error();
  auto response = rest::json_response(std::move(*body));
  if (is_packstream(http)) response.content_type = bolt::packstream_type;
  co_return response;
}

}  // namespace

answer execute_cypher(graph_context& c) { return run_request(c, statement_in::own_transaction); }
answer begin_transaction(graph_context& c) { return run_request(c, statement_in::new_transaction); }
answer continue_transaction(graph_context& c) { return run_request(c, statement_in::open_transaction); }

answer commit_transaction(graph_context& c) {
  // Neo4j's HTTP API takes a last statement here.
  if (const auto bare = require_no_options(c, "run the last statement before the commit"); !bare)
    co_return bare.error();
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const auto may = class_check_of(c);
  if (const auto done = co_await ops::commit_transaction(*session, c.scope.path_value(0), may); !done)
    co_return done.error();
  co_return rest::json_response(R"({"committed":true})");
}

answer keep_transaction_alive(graph_context& c) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  if (const auto done = ops::keep_transaction_alive(*session, c.scope.path_value(0)); !done) co_return done.error();
  co_return rest::json_response(R"({"open":true})");
}

answer stop_statement(graph_context& c) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  const bool found = session->graph().running.stop(c.scope.path_value(0), session->key_id());
  co_return rest::json_response(found ? R"({"stopped":true})" : R"({"stopped":false})");
}

answer roll_back_transaction(graph_context& c) {
  auto session = co_await ops::graph_session::open(c);
  if (!session) co_return session.error();
  if (const auto done = ops::roll_back_transaction(*session, c.scope.path_value(0)); !done) co_return done.error();
  co_return rest::json_response(R"({"rolled_back":true})");
}

}  // namespace waggle::graph_front
