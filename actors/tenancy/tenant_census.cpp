#include "actors/tenancy/tenant_census.hpp"

#include <algorithm>

namespace waggle::rest {
namespace {
constexpr std::int64_t pause_us_min = 1'000'000;
constexpr std::int64_t pauses_per_count = 10;
constexpr std::int64_t rests_per_page = 9;
constexpr std::size_t page_tenants = 200;
}  // namespace

std::string_view state_name(const tenant_keeper& keeper, bool suspended_by_hub, const tenant_id& tenant, bool awake,
                            std::uint64_t collections) {
  const auto state = keeper.standings().state_of(tenant);
  if (state == tenant_state::deleting) return "deleting";
  if (keeper.quarantined(tenant)) return "quarantined";
  if (state == tenant_state::suspended || suspended_by_hub) return "suspended";
  if (state == tenant_state::deleted && collections == 0 && keeper.standings().find(tenant).standing.name.empty()) return "deleted";
  return awake ? "active" : "hibernated";
}

boost::asio::awaitable<void> tenant_census::beat() {
  while (!tasks_.cancelled()) {
    const auto began_us = time_.steady_us();
    co_await count();
    const auto took_us = time_.steady_us() - began_us;
    const wait_time pause(std::max(pause_us_min, pauses_per_count * took_us));
    co_await tasks_.sleep(pause);
  }
}

boost::asio::awaitable<void> tenant_census::count() {
  std::array<std::uint64_t, states.size()> found{};
  std::optional<tenant_id> after;
  for (bool more = true; more && !tasks_.cancelled();) {
    const auto began_us = time_.steady_us();
    const auto page = co_await roll_.page_here(after, page_tenants);
    if (!page) co_return;
    std::vector<tenant_id> ids;
    for (const auto& line : *page) ids.push_back(line.tenant);
    const auto awake = co_await keeper_.awake(std::move(ids));
    if (!awake) co_return;
    auto is_awake = awake->begin();
    for (const auto& [tenant, account] : *page) {
      const auto state = state_name(keeper_, suspended_by_hub_(tenant), tenant, *is_awake++, account.now.has_data());
      ++found[static_cast<std::size_t>(std::ranges::find(states, state) - states.begin())];
    }
    more = page->size() == page_tenants;
    if (!more) break;
    after = page->back().tenant;
    // Requests come first, above all after a start, when everybody wakes up.
    const wait_time pause(rests_per_page * (time_.steady_us() - began_us));
    co_await tasks_.sleep(pause);
  }
  std::ranges::copy(found, counted_.begin());
}

}  // namespace waggle::rest
