#pragma once
// A view of a tenant in which all points can be read, also those in other groups. Coroutines; any worker's.
#include "actors/protocol/services.hpp"
#include "actors/runtime/async_event.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/tenant_view.hpp"

namespace waggle {

/// As `tenant_view::take`. Its points are not to be read on the blocking pool.
inline boost::asio::awaitable<result<tenant_view>> take_whole_view(const node_services& node, tenant_context owner, std::int64_t now_ms,
                                                                   std::shared_ptr<const kv_snapshot> at = nullptr) {
  auto take = [&] { return tenant_view::take(node.kv, owner, now_ms, std::move(at)); };
  // It waits for the restore of a snapshot. `pin` refuses one that takes longer.
  const auto until_us = node.time.steady_us() + (at ? 0 : 20'000'000);
  const auto restoring = [](const viewed_collection& one) { return one.record.restoring(); };
  constexpr std::chrono::milliseconds pause(10);
  auto view = co_await run_blocking(node.rt, take);
  while (view && std::ranges::any_of(view->collections(), restoring) && node.time.steady_us() < until_us && !node.rt.stopping()) {
    co_await sleep_for(pause);
    view = co_await run_blocking(node.rt, take);
  }
  if (!view || (!view->has_spread() && std::ranges::none_of(view->collections(), restoring))) co_return view;
  auto pin = [&] { return view->pin(node.pin_shards); };
  if (const auto pinned = co_await run_in(node.rt, work_class::maintenance, owner.tenant(), std::move(pin)); !pinned) co_return pinned.error();
  co_return view;
}

}  // namespace waggle
