#include "actors/tenancy/tenant_census.hpp"

#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>

namespace waggle::rest {
namespace {
constexpr std::int64_t pause_us_min = 1'000'000;
constexpr std::int64_t pauses_per_count = 10;
constexpr std::int64_t rests_per_page = 9;
constexpr std::size_t page_tenants = 200;
}  // namespace

void tenant_census::start() { boost::asio::co_spawn(rt_.context(0), beat(), boost::asio::detached); }

boost::asio::awaitable<void> tenant_census::beat() {
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  while (!stopping_) {
    const auto began_us = time_.steady_us();
    co_await count();
    const auto took_us = time_.steady_us() - began_us;
    timer.expires_after(std::chrono::microseconds(std::max(pause_us_min, pauses_per_count * took_us)));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
}

boost::asio::awaitable<void> tenant_census::count() {
  std::array<std::uint64_t, states.size()> found{};
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  std::optional<tenant_id> after;
  for (bool more = true; more && !stopping_;) {
    const auto began_us = time_.steady_us();
    const auto page = co_await tenants_.roll.page_here(after, page_tenants);
    if (!page) co_return;
    std::vector<tenant_id> ids;
    for (const auto& line : *page) ids.push_back(line.tenant);
    const auto awake = co_await tenants_.keeper.awake(std::move(ids));
    if (!awake) co_return;
    auto is_awake = awake->begin();
    for (const auto& [tenant, account] : *page) {
      const auto state = state_name(tenants_.keeper, door_, tenant, *is_awake++, account.now.collections);
      ++found[static_cast<std::size_t>(std::ranges::find(states, state) - states.begin())];
    }
    more = page->size() == page_tenants;
    if (!more) break;
    after = page->back().tenant;
    // Requests come first, above all after a start, when everybody wakes up.
    timer.expires_after(std::chrono::microseconds(rests_per_page * (time_.steady_us() - began_us)));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  std::ranges::copy(found, counted_.begin());
}

}  // namespace waggle::rest
