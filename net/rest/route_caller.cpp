// Routes that are called by others (route_caller.hpp): what is left of the pipeline's steps when who asks is known and counted.
#include "actors/protocol/write_concern.hpp"
#include "base/clock.hpp"
#include "net/http/protocol_header.hpp"
#include "net/rest/pipeline.hpp"

namespace waggle::rest {

boost::asio::awaitable<result<http_response>> pipeline::call(handler_context& outer, route_call what) {
  http_request request;
  const auto& asked = outer.http();
  request.protocol = asked.protocol == grpc_protocol ? grpc_protocol : what.protocol;
  request.method = what.method;
  request.segments = std::move(what.segments);
  request.parameters = std::move(what.parameters);
  request.body = std::move(what.body);
  request.body.reserve(request.body.size() + json_parser::padding);
  request.correlation_id = asked.correlation_id;
  request.client = asked.client;
  request.client_address = asked.client_address;
  request.tls = asked.tls;
  request.memory = asked.memory;
  request.arrived_steady_us = system_clock().steady_us();
  request.deadline_steady_us = asked.deadline_steady_us;
  if (const auto copies = asked.parameter("write_concern")) request.parameters.push_back({"write_concern", std::string(*copies)});
  if (const auto partial = asked.parameter("allow_partial")) request.parameters.push_back({"allow_partial", std::string(*partial)});
  // One id stands for one write: whatever else the request does, this one has the same when it is repeated.
  constexpr std::string_view id_name = "X-Waggle-Request-Id";
  for (const auto& h : asked.headers)
    if (!equals_ignoring_case(h.name, id_name)) request.headers.push_back(h);
  outer.scope.calls_route();
  if (const auto key = outer.scope.request_key(); !key.empty()) {
    const auto what = request_scope::fingerprint_of(request);
    request.write_id.append(key).append("\n").append(std::to_string(what)).append(".").append(std::to_string(outer.scope.called_before(what)));
    request.headers.push_back({id_name, request.write_id});
  }
  const auto match = table_.match(request.method, request.segments);
  const bool named = !what.fixed_path && request.segments.size() > 1 && request.segments.front() == "collections";
  if (named && match.found && !match.found->path.starts_with("/collections/{name}")) co_return failure(ec::collection_not_found);
  auto known_as = match;
  rest::route renamed;
  if (match.found) {
    renamed = *match.found;
    if (!what.function.empty()) renamed.function = what.function;
    if (what.operation) renamed.handler = std::move(what.operation);
    known_as.found = &renamed;
  }
  request_outcome outcome;
  outcome.who = outer.who;
  auto answer = co_await run_called(outer, request, known_as, outcome);
  if (!answer) outcome.code = answer.error().code;
  outer.scope.saw_lost_points(outcome.seen.lost_points);
  if (!answer) outer.scope.saw_failed_call();
  const int status = answer ? answer->status : info(outcome.code).http_status;
  std::unique_ptr<std::pair<route, route_match>> raised;
  const auto& ran = as_it_ran(known_as, outcome, raised);
  if (const auto recorded = co_await record_call(request, ran, outcome, status); !recorded) answer = recorded.error();
  count(match, request, status, outcome);
  tell_hub(request, ran, status, outcome);
  co_return answer;
}

result<void> pipeline::raise_class(handler_context& c, char permission_class) const {
  const route raised{c.called->method, c.called->path, permission_class, c.called->function, nullptr, {}, {}};
  c.scope.needs_class(permission_class);
  if (auto admitted = admit(*c.who, raised); !admitted) return admitted;
  if (audit_ && audit_->must_refuse(raised)) return failure(ec::audit_unavailable);
  const auto copies = copies_wanted(raised, c.http(), c.scope.who().tenant());
  return copies ? result<void>() : copies.error();
}

const route_match& pipeline::as_it_ran(const route_match& match, const request_outcome& outcome, std::unique_ptr<std::pair<route, route_match>>& raised) {
  if (!match.found || outcome.seen.permission_class == 0) return match;
  raised = std::make_unique<std::pair<route, route_match>>(*match.found, match);
  raised->first.permission = outcome.seen.permission_class;
  raised->second.found = &raised->first;
  return raised->second;
}

boost::asio::awaitable<void> pipeline::refused(handler_context& outer, const route& to, ec why, std::string_view collection) {
  outer.scope.calls_route();  // what it was part of is recorded as this
  outer.scope.saw_failed_call();
  route_match match;
  match.found = &to;
  request_outcome outcome;
  outcome.who = outer.who;
  outcome.code = why;
  outcome.seen.named = collection;
  if (why == ec::function_not_allowed) functions_denied_.counter({to.function}).add();
  static_cast<void>(co_await record_call(outer.http(), match, outcome, info(why).http_status));
}

boost::asio::awaitable<result<void>> pipeline::record_call(const http_request& request, const route_match& match, const request_outcome& outcome, int status) {
  const auto what = to_record(request, match, outcome, status);
  if (what && is_recorded_first(*what)) co_return co_await audit_->record(*what, outcome.intent);
  if (what) audit_->record_later(*what);
  co_return result<void>();
}

boost::asio::awaitable<result<http_response>> pipeline::run_called(handler_context& outer, http_request& request, const route_match& match,
                                                                   request_outcome& outcome) {
  if (!match.found) co_return failure(ec::route_not_found);
  const auto& to = *match.found;
  const auto& who = *outer.who;
  if (auto admitted = admit(who, to); !admitted) co_return admitted.error();
  if (audit_ && audit_->must_refuse(to)) co_return failure(ec::audit_unavailable);
  const auto copies = copies_wanted(to, request, context_of(who).tenant());
  if (!copies) co_return copies.error();
  const auto access = admission_.access_of(who, to.permission, to.function);
  request_scope scope(request, context_of(who), match.values, access);
  scope.set_limits(outer.scope.limits());
  scope.set_watcher(outer.scope.watcher());
  std::optional<tenant_limits> limits;
  if (is_billed(who, to)) limits = co_await limits_of(scope.who().tenant(), request);
  handler_context context{{scope, db_, request_config_, outer.who, admission_}, scope, *this};
  journal_writes(scope, match, outcome);
  co_return co_await run(to, context, *copies, limits ? &*limits : nullptr, outcome);
}

}  // namespace waggle::rest
