#include "net/rest/encoded_request.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "actors/runtime/handler_ticket.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle::rest {
namespace {

constexpr std::size_t small_message_bytes = std::size_t{16} * 1024;

template <class Translate>
boost::asio::awaitable<result<void>> as_coroutine(Translate& translate) {
  co_return translate();
}

/// Like a handler, it leaves the session if its tenant has lately kept the worker busy with such steps.
template <class Translate>
boost::asio::awaitable<result<void>> translate_small(runtime& rt, tenant_id tenant, std::string_view step,
                                                     Translate& translate) {
  const handler_ticket ticket(rt, tenant, step, 0);
  auto scheduled = ticket.run(as_coroutine(translate));
  co_return co_await std::move(scheduled);
}

}  // namespace

boost::asio::awaitable<result<void>> encoded_request::decode(http_request& request, sender from, tenant_id tenant,
                                                             const route_table& table, route_match& match) {
  if (std::exchange(decoded_, true)) co_return result<void>();
  result<void> done;
  if (request.unread != nullptr) done = co_await request.unread->read(from);
  if (!done) co_return done;
  const bool small = request.body.size() <= small_message_bytes;
  auto translate = [this, &request] { return codec_.decode(request, request_memory::free_bytes); };
  if (small) done = co_await translate_small(rt_, tenant, "decode", translate);
  if (!small || (!done && done.error().code == ec::payload_too_large)) done = co_await decode_large(request, tenant);
  if (!done) co_return done;
  auto named = table.match(request.method, request.segments);
  // The caller was admitted to this route, and no name may lead to another.
  if (named.found != match.found) co_return failure::validation("request", "has a reserved word as a name");
  match = std::move(named);
  co_return done;
}

/// The JSON needs a reservation before its size is known. The first guess is enough for vectors and texts.
boost::asio::awaitable<result<void>> encoded_request::decode_large(http_request& request, tenant_id tenant) const {
  const auto message_bytes = request.body.size();
  result<void> done;
  for (const std::size_t expansion : {2, 16}) {
    const auto bytes_max = std::min(expansion * message_bytes + request_memory::free_bytes, json_bytes_max_);
    done = co_await request.memory->reserve_body(message_bytes + bytes_max, message_bytes + bytes_max);
    if (!done) break;
    auto translate = [this, &request, bytes_max] { return codec_.decode(request, bytes_max); };
    auto running = run_long_job(rt_, tenant, translate, long_kind::intake);
    done = co_await std::move(running);
    if (done || done.error().code != ec::payload_too_large || bytes_max == json_bytes_max_) break;
  }
  co_return done;
}

boost::asio::awaitable<result<void>> encoded_request::encode(http_response& response, tenant_id tenant) const {
  auto translate = [this, &response] { return codec_.encode(response); };
  if (response.body.size() <= small_message_bytes) co_return co_await translate_small(rt_, tenant, "encode", translate);
  auto running = run_long_job(rt_, tenant, translate, long_kind::handler);
  co_return co_await std::move(running);
}

}  // namespace waggle::rest
