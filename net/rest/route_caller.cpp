// The permission class that a request turns out to need, and the records of its parts (route_caller.hpp).
#include "net/rest/pipeline.hpp"

namespace waggle::rest {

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

}  // namespace waggle::rest
