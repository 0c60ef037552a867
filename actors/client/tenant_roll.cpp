#include "actors/client/tenant_roll.hpp"

#include <algorithm>

#include "actors/runtime/jobs.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
constexpr std::int64_t totals_age_us_max = 10'000'000;
}

tenant_roll::reply<std::optional<tenant_record>> tenant_roll::account(tenant_id tenant) {
  auto work = [&kv = kv_, tenant] { return known_account(write_overlay(kv), tenant); };
  co_return co_await run_blocking(rt_, std::move(work));
}

tenant_roll::reply<std::vector<std::string>> tenant_roll::collections(tenant_context who) {
  auto work = [&kv = kv_, who]() -> result<std::vector<std::string>> {
    auto catalog = collections_of(write_overlay(kv), tenant_keyspace(who));
    if (!catalog) return catalog.error();
    std::vector<std::string> names;
    for (auto& record : *catalog)
      if (!record.config.is_graph()) names.push_back(std::move(record.config.name));
    std::sort(names.begin(), names.end());
    return names;
  };
  co_return co_await run_blocking(rt_, std::move(work));
}

tenant_roll::reply<std::map<std::string, std::uint32_t>> tenant_roll::dimensions(tenant_id tenant) {
  auto work = [&kv = kv_, tenant] { return collection_dimensions(kv, tenant); };
  co_return co_await run_blocking(rt_, std::move(work));
}

tenant_roll::reply<std::vector<tenant_roll::line>> tenant_roll::page(std::optional<tenant_id> after, std::size_t most) {
  return page_of({}, after, most);
}

tenant_roll::reply<std::vector<tenant_roll::line>> tenant_roll::page_of(chosen which, std::optional<tenant_id> after, std::size_t most) {
  auto work = [&kv = kv_, which = std::move(which), after, most]() -> result<std::vector<line>> {
    std::vector<line> lines;
    const auto visit = [&](const tenant_id& tenant, const tenant_record& account) {
      if (which && !which(tenant)) return true;
      lines.push_back({tenant, account});
      return lines.size() < most;
    };
    if (auto visited = visit_accounts(kv, after, visit); !visited) return visited.error();
    return lines;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<std::vector<tenant_roll::news>> tenant_roll::with_news() {
  auto work = [&kv = kv_]() -> result<std::vector<news>> {
    std::vector<news> found;
    const auto visit = [&found](const tenant_id& tenant, const tenant_record& account) {
      const bool any = account.reporting || account.now.position > account.reported.position;
      if (any && !tenant.is_nil()) found.push_back({tenant, account.reported.time_ms});
      return true;
    };
    if (auto visited = visit_accounts(kv, std::nullopt, visit); !visited) return visited.error();
    return found;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<std::optional<frozen_usage>> tenant_roll::freeze(tenant_id tenant) {
  auto work = [&kv = kv_, tenant] { return freeze_usage(kv, tenant); };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<std::optional<frozen_usage>> tenant_roll::newest(tenant_id tenant) {
  auto work = [&kv = kv_, tenant] { return newest_usage(kv, tenant); };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<reported_collections> tenant_roll::reported(tenant_id tenant, std::uint64_t position) {
  auto work = [&kv = kv_, tenant, position] { return reported_at(write_overlay(kv), tenant, position); };
  co_return co_await run_blocking(rt_, std::move(work));
}

tenant_roll::reply<tenant_roll::idle_page> tenant_roll::idle_since(std::int64_t before_ms, std::optional<tenant_id> after,
                                                                   std::size_t most) {
  return idle_of({}, before_ms, after, most);
}

tenant_roll::reply<tenant_roll::idle_page> tenant_roll::idle_of(chosen which, std::int64_t before_ms, std::optional<tenant_id> after,
                                                                std::size_t most) {
  auto work = [&kv = kv_, which = std::move(which), before_ms, after, most]() -> result<idle_page> {
    idle_page page;
    const write_overlay store(kv);
    result<void> bad;
    std::size_t collections = 0;
    const auto visit = [&](const tenant_id& tenant, const tenant_record& account) {
      page.last = tenant;
      const auto& at = account.reported;
      const bool idle = at.position > 0 && at.position == account.now.position && !account.reporting && at.time_ms < before_ms;
      if (tenant.is_nil() || !idle || (which && !which(tenant))) return true;
      auto held = reported_at(store, tenant, at.position);
      if (!held) {
        bad = held.error();
        return false;
      }
      collections += held->size();
      page.tenants.push_back({tenant, at, std::move(*held)});
      return page.tenants.size() < most && collections < report_collections_max;
    };
    if (auto visited = visit_accounts(kv, after, visit); !visited) return visited.error();
    if (!bad) return bad.error();
    if (page.tenants.size() < most && collections < report_collections_max) page.last.reset();
    return page;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<tenant_roll::sums> tenant_roll::sums_of(chosen which) {
  auto work = [&kv = kv_, which = std::move(which)]() -> result<sums> {
    sums all;
    const auto visit = [&](const tenant_id& tenant, const tenant_record& account) {
      if (which && !which(tenant)) return true;
      ++all.tenants;
      all.bytes += account.now.bytes;
      return true;
    };
    if (auto visited = visit_accounts(kv, std::nullopt, visit); !visited) return visited.error();
    return all;
  };
  co_return co_await run_in(rt_, work_class::maintenance, tenant_id{}, std::move(work));
}

tenant_roll::reply<tenant_roll::sums> tenant_roll::totals() {
  {
    const std::lock_guard guard(lock_);
    if (totals_ && time_.steady_us() - totals_us_ < totals_age_us_max) co_return *totals_;
  }
  auto read = co_await count();
  if (!read) co_return read.error();
  const std::lock_guard guard(lock_);
  totals_ = *read;
  totals_us_ = time_.steady_us();
  co_return *read;
}

tenant_roll::reply<std::optional<tenant_roll::line>> tenant_roll::first_with_data() {
  constexpr std::size_t tenants_per_page = 256;
  for (std::optional<tenant_id> after;;) {
    auto lines = co_await page(after, tenants_per_page);
    if (!lines) co_return lines.error();
    if (lines->empty()) co_return std::nullopt;
    for (auto& one : *lines)
      if (one.account.now.has_data()) co_return std::move(one);
    after = lines->back().tenant;
  }
}

}  // namespace waggle
