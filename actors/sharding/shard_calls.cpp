#include "actors/sharding/shard_calls.hpp"

#include "actors/runtime/lanes.hpp"

namespace waggle {
namespace {
constexpr std::int64_t patience_us = 10'000'000, farewell_us = 1'000'000;
constexpr std::int64_t to_answer_us = 100'000;  ///< left of the request's time for that
constexpr std::size_t at_once_max = 8;          ///< each takes a connection, and a new one costs a TLS handshake

counter_cell& calls_that(metric_registry& metrics, std::string_view ended) {
  return metrics.family(metric_kind::counter, "waggle_shard_calls_total", "Calls from this node to shards of distributed collections", {"result"}).counter({ended});
}

/// Another node, or this one later, may do it.
bool passes(ec code) {
  return code == ec::not_ready || code == ec::no_quorum || code == ec::shutting_down || code == ec::tenant_unavailable || code == ec::deadline_exceeded;
}

result<shard_reply> reply_in(const result<std::string>& answer) {
  if (!answer) return failure(ec::not_ready, "A node that holds one of the collection's shards is unreachable; retry");
  return decode_reply(*answer);
}
}  // namespace

shard_calls::shard_calls(const group_set& groups, peer_rpc& lines, shard_host& here, const task_group& service, metric_registry& metrics)
    : groups_(groups),
      lines_(lines),
      here_(here),
      service_(service),
      answered_here_(calls_that(metrics, "local")),
      answered_elsewhere_(calls_that(metrics, "remote")),
      unanswered_(calls_that(metrics, "unanswered")) {}

boost::asio::awaitable<std::vector<result<shard_reply>>> shard_calls::call_all(std::vector<shard_call> calls, std::int64_t until_us) {
  std::vector<result<shard_reply>> replies(calls.size(), failure(ec::internal_error));
  std::size_t next = 0;
  const auto lane = [&]() -> boost::asio::awaitable<void> {
    for (auto i = next++; i < calls.size(); i = next++) {
      auto answer = co_await call(calls[i], until_us - to_answer_us);
      replies[i] = std::move(answer);
    }
  };
  co_await run_lanes(std::min(calls.size(), at_once_max), lane);
  co_return replies;
}

std::uint64_t shard_calls::whom_to_ask(const shard_call& call, unsigned attempt) const {
  const auto& status = *groups_.find(call.group)->status;
  if (!call.age_ms) return status.leader;
  if (attempt % 2 == 0 && !status.elsewhere) return lines_.self();
  if (const std::uint64_t leader = status.leader; leader != 0 && lines_.reaches(leader)) return leader;
  const auto all = status.members();
  return all.empty() ? 0 : all[attempt / 2 % all.size()].id;
}

shard_calls::reply<shard_reply> shard_calls::call(const shard_call& what, std::int64_t until_us) {
  if (what.body.size() > limits::log_entry_bytes_max) co_return failure(ec::payload_too_large, "The write exceeds 256 MiB; send smaller batches");
  if (!groups_.find(what.group)) co_return failure(ec::not_ready, "This node has not learned of a shard's replication group yet; retry");
  const auto began_us = steady_now_us(), give_up_us = std::min(until_us, began_us + patience_us);
  const auto& status = *groups_.find(what.group)->status;
  const bool writes = what.what == shard_call::kind::write;
  bool in_doubt = false;
  for (unsigned attempt = 0; !stopping(); ++attempt) {
    const std::uint64_t leader = status.leader;
    if (const auto node = whom_to_ask(what, attempt); node != 0) {
      auto asking = node == lines_.self() ? call_at(node, what, until_us) : call_leader(node, what, until_us);
      auto answer = co_await std::move(asking);
      if (answer || !passes(answer.error().code)) {
        (node == lines_.self() ? answered_here_ : answered_elsewhere_).add();
        if (answer) answer->node = node;
        if (answer || !in_doubt || answer.error().code == ec::collection_not_found) co_return answer;
        break;
      }
      if (!writes && answer.error().code == ec::deadline_exceeded) co_return answer;
      in_doubt = writes;
    }
    const auto now_us = steady_now_us();
    if (now_us >= give_up_us) break;
    if (attempt == 0) continue;
    constexpr std::int64_t stop_check_us = 100'000;
    // No event says that another node has become ready, so one that was asked is retried.
    const auto timeout = leader == 0 && !what.age_ms ? wait_time(std::min(give_up_us - now_us, stop_check_us)) : peer_retry_delay(began_us);
    auto waiting = status.role_changed.wait([&] { return status.leader != leader; }, timeout);
    co_await std::move(waiting);
  }
  unanswered_.add();
  failure nobody(ec::no_quorum, writes ? "The write could not be confirmed; it may have happened. Repeat it with the same request id"
                                       : "One of the collection's shards has no reachable leader; retry");
  nobody.retry_after_seconds = 1;
  co_return nobody;
}

shard_calls::reply<shard_reply> shard_calls::call_at(std::uint64_t node, const shard_call& call, std::int64_t until_us) {
  if (node == lines_.self()) {
    auto own = call;
    co_return co_await here_.answer(std::move(own), until_us);
  }
  const auto timeout_ms = timeout_ms_until(until_us);
  auto body = encode_call(call, timeout_ms);
  const auto answer = co_await lines_.call(node, "shard", std::move(body), timeout_ms);
  co_return reply_in(answer);
}

/// Without a limit, a node that has stalled would face thousands of TLS handshakes when it continues.
async_semaphore& shard_calls::read_slots(std::uint64_t node) {
  constexpr std::size_t reads_per_node_max = 256;
  const std::lock_guard guard(lock_);
  return read_slots_.try_emplace(node, reads_per_node_max).first->second;
}

shard_calls::reply<shard_reply> shard_calls::call_leader(std::uint64_t node, const shard_call& call, std::int64_t until_us) {
  struct waiting {
    std::optional<result<shard_reply>> reply;
    async_event replied;
    bool abandoned = false;
  };
  const auto here = co_await boost::asio::this_coro::executor;
  const auto state = std::make_shared<waiting>();
  auto* slots = call.what == shard_call::kind::ask ? &read_slots(node) : nullptr;
  auto ask = [this, node, state, slots, until_us, body = encode_call(call, timeout_ms_until(until_us))]() mutable -> boost::asio::awaitable<void> {
    async_semaphore::permit slot;
    if (slots) slot = co_await slots->acquire(wait_time(until_us - steady_now_us()));
    if (slots && (!slot || state->abandoned)) co_return;
    const auto answer = co_await lines_.call(node, "shard", std::move(body), timeout_ms_until(until_us));
    state->reply.emplace(reply_in(answer));
    state->replied.notify();
  };
  spawn_logged(here, "shard_calls", std::move(ask));
  const auto& status = *groups_.find(call.group)->status;
  for (auto led_us = steady_now_us(); !state->reply;) {
    const auto now_us = steady_now_us();
    if (status.leader == node || (call.age_ms && lines_.reaches(node))) led_us = now_us;
    state->abandoned = now_us - led_us > farewell_us || now_us > until_us || stopping();
    if (state->abandoned) co_return failure(ec::not_ready);
    auto watching = state->replied.wait([&state] { return state->reply.has_value(); }, std::chrono::milliseconds(100));
    co_await std::move(watching);
  }
  co_return std::move(*state->reply);
}

}  // namespace waggle
