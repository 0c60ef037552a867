// How a split reads the old shards and writes the new ones, and its copy of the snapshots.
#include "actors/sharding/spreader_copy.hpp"

#include "actors/client/refusal.hpp"
#include "storage/apply/annex.hpp"

namespace waggle {
namespace {
constexpr std::int64_t page_us_max = 20'000'000, busy_us_max = 300'000'000;

std::int64_t page_deadline() { return steady_now_us() + page_us_max; }
}  // namespace

spreader::reply<void> spreader::read_source(copying& work, work_class where,
                                            const std::function<result<void>(const collection_store&)>& read) {
  if (!groups_.leads(work.record.owner) || calls_.stopping())
    co_return failure(ec::not_ready, "The tenant's leader has changed; retry");
  // The tenant has not asked for the copy. An annex is scheduled like a tenant, but not billed.
  const auto annex = annex_of(work.record.owner, work.state.shards.front().group, groups_.hashed());
  call_context scope(work.who, page_deadline());
  result<void> done;
  const std::function<void()> run = [&] {
    auto line = work.record.spread ? lines_.line_to(scope, work.record) : nullptr;
    done = read(collection_store(node_.kv, nullptr, work.record, std::move(line)));
  };
  auto reading =
      work.record.spread ? lines_.run_as(annex, scope, run) : run_in(node_.rt, where, work.record.owner, run);
  if (const auto ran = co_await std::move(reading); !ran) co_return ran.error();
  co_return done;
}

spreader::reply<void> spreader::write_shards(const copying& work, std::vector<shard_ops> parts, work_class where) {
  std::vector<shard_call> calls;
  calls.reserve(parts.size());
  const shard_terms unlimited;
  for (auto& [shard, ops] : parts)
    calls.push_back(spread_writer::write_call(
        call_to(shard_call::kind::write, work.record.owner, work.state, shard.value), std::move(ops), unlimited));
  auto replies = co_await calls_.call_all(calls, page_deadline());
  // Backpressure is no reason to start over, unless writes are waiting for this. The calls have request keys.
  const auto is_busy = [](const result<shard_reply>& one) {
    return (one ? one->outcome.code : one.error().code) == ec::queue_full;
  };
  const auto give_up_us = where == work_class::maintenance ? steady_now_us() + busy_us_max : 0;
  while (std::ranges::any_of(replies, is_busy) && steady_now_us() < give_up_us) {
    co_await sleep_for(std::chrono::seconds(1));
    replies = co_await calls_.call_all(calls, page_deadline());
  }
  for (const auto& one : replies)
    if (!one || one->outcome.code != ec::ok) co_return one ? refusal_of(one->outcome) : one.error();
  co_return result<void>();
}

spreader::reply<void> spreader::copy_snapshots(copying& work) {
  std::vector<shard_ops> writes;
  const std::function<result<void>(const collection_store&)> read =
      [&](const collection_store& source) -> result<void> {
    auto next = work.snapshots.next(source);
    if (!next) return next.error();
    writes = std::move(*next);
    return {};
  };
  for (auto give_up_us = steady_now_us() + busy_us_max;;) {
    const auto found = co_await read_source(work, work_class::maintenance, read);
    if (!found && found.error().code == ec::conflict && steady_now_us() < give_up_us) {
      co_await sleep_for(std::chrono::seconds(1));
      continue;
    }
    if (!found || writes.empty()) co_return found;
    auto writing = write_shards(work, std::exchange(writes, {}), work_class::maintenance);
    if (const auto written = co_await std::move(writing); !written) co_return written;
    give_up_us = steady_now_us() + busy_us_max;
  }
}

spreader::reply<void> spreader::check_snapshots(copying& work) {
  const std::function<result<void>(const collection_store&)> check = [&work](const collection_store& source) {
    return work.snapshots.check_current(source);
  };
  co_return co_await read_source(work, work_class::read, check);
}

}  // namespace waggle
