#include "net/rest/encoded_request.hpp"

#include <algorithm>
#include <string_view>
#include <utility>

#include "actors/runtime/handler_ticket.hpp"
#include "actors/runtime/jobs.hpp"

namespace waggle::rest {
namespace {

constexpr std::size_t small_message_bytes = std::size_t{16} * 1024;

boost::asio::awaitable<result<void>> as_coroutine(const std::function<result<void>()>& step) { co_return step(); }

}  // namespace

boost::asio::awaitable<result<void>> encoded_request::run_step(direction what, std::size_t bytes,
                                                               std::function<result<void>()> step) {
  if (bytes > small_message_bytes) {
    auto running = what == direction::decode ? run_decoding(rt_, tenant_, std::move(step))
                                             : run_in(rt_, work_class::bulk, tenant_, std::move(step));
    co_return co_await std::move(running);
  }
  const handler_ticket ticket(rt_, tenant_, "transcode", bytes);
  if (!ticket.is_queued()) co_return step();
  auto scheduled = ticket.run(as_coroutine(step));
  co_return co_await std::move(scheduled);
}

result<void> encoded_request::check() {
  constexpr std::size_t expansion_max = 16;
  const auto bytes_max = std::min(expansion_max * request_.body.size() + request_memory::free_bytes, json_bytes_max_);
  const auto checked = codec_.check(request_, bytes_max);
  if (!checked) return checked.error();
  json_ = *checked;
  message_bytes_ = request_.body.size();
  return {};
}

boost::asio::awaitable<result<void>> encoded_request::decode(sender from, tenant_id tenant, const route_table& table,
                                                             route_match& match) {
  if (std::exchange(decoded_, true)) co_return result<void>();
  tenant_ = tenant;
  if (request_.unread != nullptr)
    if (const auto came = co_await request_.unread->read(from); !came) co_return came;
  auto checking = run_step(direction::decode, request_.body.size(), [this] { return check(); });
  if (const auto checked = co_await std::move(checking); !checked) co_return checked;
  auto named = table.match(request_.method, request_.segments);
  // The caller was admitted to this route, and no name may lead to another.
  if (named.found != match.found) co_return failure::validation("request", "has a reserved word as a name");
  match = std::move(named);
  // Whether the JSON is needed may turn out only in the handler, which must not wait for room then.
  if (const auto both = request_.body.size() + json_.bytes; both > request_memory::free_bytes)
    if (const auto room = co_await request_.memory->reserve_body(both, both); !room) co_return room;
  co_return result<void>();
}

boost::asio::awaitable<result<void>> encoded_request::translate() {
  return run_step(direction::decode, request_.body.size(), [this] {
    if (!std::exchange(translated_, true)) codec_.translate(request_);
    return result<void>();
  });
}

boost::asio::awaitable<result<void>> encoded_request::encode(http_response& response, tenant_id tenant) {
  tenant_ = tenant;
  return run_step(direction::encode, response.body.size(),
                  [this, &response] { return codec_.encode(request_, response); });
}

}  // namespace waggle::rest
