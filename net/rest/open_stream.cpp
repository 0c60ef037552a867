#include "net/rest/open_stream.hpp"

#include "actors/operations/admission.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/tenant_services.hpp"

namespace waggle::rest {
namespace {
failure too_many(ec code, std::string why) {
  failure f(code, std::move(why));
  f.retry_after_seconds = 1;
  return f;
}
}  // namespace

open_stream::open_stream(handler_context& c)
    : c_(c), among_own_(c.routes.accounting().ledgers.enter(c.scope.who(), activity::stream)) {}

open_stream::~open_stream() {
  if (auto* stream = c_.http().stream) stream->tell_no_more();
}

result<std::unique_ptr<open_stream>> open_stream::begin(handler_context& c, http_response head, std::optional<std::uint64_t> bytes,
                                                        std::function<void(news)> told) {
  if (const auto* to = c.routes.table().match(c.http().method, c.http().segments).found; to && !may_stream(*to))
    return failure::internal("a route that streams must be listed in may_stream");
  std::unique_ptr<open_stream> made(new open_stream(c));
  if (made->among_own_.depth > c.config.limits.streams_per_tenant_max)
    return too_many(ec::concurrency_limit, "Too many streams are open (limits.max_streams_per_tenant)");
  c.routes.tell_tenant(c, head);
  const auto first = head.body.size();
  if (!c.http().stream || !c.http().stream->begin(std::move(head), bytes, std::move(told)))
    return too_many(ec::not_ready, "Too many streams are open on this node");
  made->meter(first);
  return made;
}

result<std::unique_ptr<open_stream>> open_stream::listen(handler_context& c, http_response head, std::function<void(news)> told) {
  if (c.http().from_peer) head.headers.push_back({std::string(endless_header), "1"});
  auto made = begin(c, std::move(head), std::nullopt, std::move(told));
  if (made) (*made)->among_listeners_ = c.routes.accounting().ledgers.enter(c.scope.who(), activity::listener);
  return made;
}

void open_stream::send(std::string_view piece) {
  c_.http().stream->send(piece);
  meter(piece.size());
}

void open_stream::meter(std::size_t bytes) {
  if (!ops::is_metered(*c_.who, c_.config)) return;
  const auto& tenant = c_.scope.who().tenant();
  c_.routes.accounting().meter.count_bytes(tenant, 0, bytes);
  c_.routes.accounting().metrics.bytes(tenant, 0, bytes);
}

}  // namespace waggle::rest
