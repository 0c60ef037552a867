#include "actors/protocol/write_concern.hpp"

#include <algorithm>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <charconv>

#include "base/clock.hpp"
#include "net/peers/peer_lines.hpp"

namespace waggle {
namespace {
constexpr std::chrono::milliseconds look_again{5};

bool are_there(const write_concern& wanted, std::uint64_t index, const group_status& status, const peer_lines& lines) {
  std::size_t have = 0;
  bool all = true;
  for (const auto& member : status.members()) {
    if (!member.votes) continue;  // it is about to get everything
    const bool has = member.id == lines.self() || member.matched >= index;
    have += has ? 1 : 0;
    all = all && (has || !lines.reaches(member.id));  // whoever says nothing is not waited for
  }
  return have >= wanted.copies && (!wanted.all || all);
}
}  // namespace

result<write_concern> read_write_concern(const http_request& request) {
  const auto text = request.parameter("write_concern") ? request.parameter("write_concern") : request.header("X-Waggle-Write-Concern");
  write_concern wanted;
  if (!text || *text == "majority") return wanted;
  wanted.all = *text == "all";
  if (wanted.all) return wanted;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), wanted.copies);
  if (error != std::errc{} || end != text->data() + text->size() || wanted.copies == 0)
    return failure::validation("write_concern", "must be majority, all or a number of nodes");
  return wanted;
}

boost::asio::awaitable<result<void>> wait_for_copies(write_concern wanted, const group_status& status, const peer_lines& lines,
                                                     std::int64_t until_steady_us) {
  const std::uint64_t index = status.committed;
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!are_there(wanted, index, status, lines)) {
    if (system_clock().steady_us() >= until_steady_us || !status.leads) {
      failure f(ec::no_quorum, "The write is done, but not known to be on as many nodes as it has to be");
      f.retry_after_seconds = 1;
      co_return f;
    }
    timer.expires_after(look_again);
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  co_return result<void>();
}

}  // namespace waggle
