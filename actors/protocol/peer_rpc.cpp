#include "actors/protocol/peer_rpc.hpp"

#include <algorithm>

#include "base/clock.hpp"
#include "base/codec.hpp"

namespace waggle {

boost::asio::awaitable<result<std::string>> peer_rpc::call(std::uint64_t peer, std::string_view method,
                                                           std::string body, int timeout_ms) {
  auto pending = exchange(peer, method, std::move(body), timeout_ms);
  auto reply = co_await std::move(pending);
  if (!reply) co_return reply.error();
  if (reply->status != peer_reply::ok) co_return failure(ec::not_ready, "status " + std::to_string(reply->status));
  co_return std::move(reply->body);
}

boost::asio::awaitable<result<std::uint32_t>> peer_rpc::ask_version(std::uint64_t peer) {
  constexpr int answer_ms_max = 3000;
  auto pending = exchange(peer, "version", std::string(), answer_ms_max);
  const auto reply = co_await std::move(pending);
  if (!reply) co_return reply.error();
  if (reply->status == peer_reply::unknown_method) co_return std::uint32_t{0};
  if (reply->status != peer_reply::ok) co_return failure(ec::not_ready, reply->body);
  co_return byte_reader(reply->body).fixed<std::uint32_t>();
}

int timeout_ms_until(std::int64_t steady_us) {
  return static_cast<int>(std::max<std::int64_t>(1, (steady_us - system_clock().steady_us()) / 1000));
}

std::chrono::microseconds peer_retry_delay(std::int64_t began_steady_us) {
  // A handover takes milliseconds, an election a second.
  const auto waited_us = system_clock().steady_us() - began_steady_us;
  return std::chrono::microseconds(std::clamp<std::int64_t>(waited_us / 20, 1000, 10'000));
}

}  // namespace waggle
