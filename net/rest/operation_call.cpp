// The pipeline's steps that remain for one part of a request, whose sender is known and counted.
#include "net/rest/operation_call.hpp"

#include "base/clock.hpp"
#include "net/http/protocol_header.hpp"
#include "net/rest/pipeline.hpp"

namespace waggle::rest {
namespace {

constexpr std::string_view request_id_header = "X-Waggle-Request-Id";

/// Its input is decoded already, so the size and the hash of it are given.
class operation_scope final : public request_scope {
 public:
  using request_scope::request_scope;
  void set_input(std::size_t bytes, std::uint64_t hash) {
    bytes_ = bytes;
    hash_ = hash;
  }
  [[nodiscard]] std::uint64_t fingerprint() const override { return hash_; }
  [[nodiscard]] std::size_t input_bytes() const override { return bytes_; }

 private:
  std::size_t bytes_ = 0;
  std::uint64_t hash_ = 0;
};

std::vector<std::string> segments_of(const operation_call& call) {
  std::vector<std::string> segments;
  std::size_t named = 0;
  for (auto rest = call.path; !rest.empty();) {
    rest.remove_prefix(1);
    const auto part = rest.substr(0, rest.find('/'));
    segments.emplace_back(part.starts_with('{') ? std::string_view(call.names.at(named++)) : part);
    rest.remove_prefix(part.size());
  }
  return segments;
}

/// What records say of the call, and the options that it inherits.
http_request head_of(const operation_call& call, const http_request& outer) {
  http_request head;
  head.protocol = outer.protocol == grpc_protocol ? grpc_protocol : call.protocol;
  head.method = call.method;
  head.segments = segments_of(call);
  head.correlation_id = outer.correlation_id;
  head.client = outer.client;
  head.client_address = outer.client_address;
  head.tls = outer.tls;
  head.memory = outer.memory;
  head.arrived_steady_us = system_clock().steady_us();
  head.deadline_steady_us = outer.deadline_steady_us;
  for (const auto* name : {"write_concern", "allow_partial"})
    if (const auto value = outer.parameter(name)) head.parameters.push_back({name, std::string(*value)});
  for (const auto& header : outer.headers)
    if (!equals_ignoring_case(header.name, request_id_header)) head.headers.push_back(header);
  return head;
}

/// Gives the call a key of its own, which is the same in a retry whatever else the request does. Returns its
/// fingerprint.
std::uint64_t derive_request_key(request_scope& outer, const operation_call& call, http_request& head) {
  const auto key = outer.request_key();
  if (key.empty()) return 0;
  if (call.identity) head.body = call.identity();
  const auto hash = request_scope::fingerprint_of(head);
  std::string().swap(head.body);
  head.write_id = std::string(key) + "\n" + std::to_string(hash) + "." + std::to_string(outer.called_before(hash));
  head.headers.push_back({request_id_header, head.write_id});
  return hash;
}

answer without_response(const operation_body& body, handler_context& admitted) {
  if (const auto done = co_await body(admitted); !done) co_return done.error();
  co_return http_response();
}

}  // namespace

result<const route*> route_of(const handler_context& c, const operation_call& call) {
  const auto* found = c.routes.table().match(call.method, segments_of(call)).found;
  if (found == nullptr || found->path != call.path) return failure(ec::collection_not_found);
  return found;
}

boost::asio::awaitable<result<void>> run_operation(handler_context& outer, const operation_call& call,
                                                   const operation_body& body) {
  return outer.routes.run_part(outer, call, body);
}

boost::asio::awaitable<result<void>> pipeline::run_part(handler_context& outer, const operation_call& call,
                                                        const operation_body& body) {
  auto head = head_of(call, outer.http());
  outer.scope.calls_route();
  const auto listed = table_.match(head.method, head.segments);
  if (listed.found == nullptr || listed.found->path != call.path) co_return failure(ec::collection_not_found);
  route to = *listed.found;
  if (!call.function.empty()) to.function = call.function;
  to.handler = [&body](handler_context& admitted) { return without_response(body, admitted); };
  auto match = listed;
  match.found = &to;
  request_outcome outcome;
  outcome.who = outer.who;
  auto done = co_await admit_part(outer, call, head, match, outcome);
  outer.scope.saw_lost_points(outcome.seen.lost_points);
  if (!done) {
    outcome.code = done.error().code;
    outer.scope.saw_failed_call();
  }
  const int status = done ? 200 : info(outcome.code).http_status;
  std::unique_ptr<std::pair<route, route_match>> raised;
  const auto& ran = as_it_ran(match, outcome, raised);
  if (const auto recorded = co_await record_call(head, ran, outcome, status); !recorded) done = recorded.error();
  count(listed, head, status, outcome);
  tell_hub(head, ran, status, outcome);
  co_return done;
}

boost::asio::awaitable<result<void>> pipeline::admit_part(handler_context& outer, const operation_call& call,
                                                          http_request& head, const route_match& match,
                                                          request_outcome& outcome) {
  const auto fingerprint = derive_request_key(outer.scope, call, head);
  const auto& to = *match.found;
  const auto& who = *outer.who;
  if (auto admitted = admit(who, to); !admitted) co_return admitted;
  if (audit_ != nullptr && audit_->must_refuse(to)) co_return failure(ec::audit_unavailable);
  const auto copies = copies_wanted(to, head, context_of(who).tenant());
  if (!copies) co_return copies.error();
  operation_scope scope(head, context_of(who), match.values, admission_.access_of(who, to.permission, to.function));
  scope.set_input(call.input_bytes.value_or(outer.scope.input_bytes()), fingerprint);
  scope.set_limits(outer.scope.limits());
  scope.set_watcher(outer.scope.watcher());
  std::optional<tenant_limits> limits;
  if (is_billed(who, to)) limits = co_await limits_of(scope.who().tenant(), head);
  const auto* billed = limits ? &*limits : nullptr;
  handler_context context{{scope, db_, request_config_, outer.who, admission_}, scope, *this};
  journal_writes(scope, match, outcome);
  if (const auto done = co_await run(to, context, *copies, billed, outcome); !done) co_return done.error();
  co_return result<void>();
}

}  // namespace waggle::rest
