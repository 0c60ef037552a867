#include "actors/cluster/tenant_balancer.hpp"

#include "actors/runtime/jobs.hpp"
#include "base/limits.hpp"

namespace waggle {
namespace {
/// Longer than a group takes to truncate its log after a move, and than a joining node waits between attempts.
constexpr std::int64_t join_gap_us = 4'000'000;
}  // namespace

boost::asio::awaitable<result<std::vector<planned_tenant_move>>> tenant_balancer::plan() {
  constexpr std::size_t page_size = limits::list_page_items_max;
  std::vector<tenant_size> tenants;
  if (!may_move_tenants(with_.groups.hashed(), with_.groups.size())) co_return std::vector<planned_tenant_move>();
  for (std::optional<tenant_id> after;;) {
    const auto lines = co_await with_.roll.page(after, page_size);
    if (!lines) co_return lines.error();
    for (const auto& line : *lines) {
      if (line.tenant.is_nil() || !line.account.now.has_data()) continue;
      // The account includes distributed collections, which do not move with their tenant.
      const std::uint64_t bytes = line.account.annexes == 0 ? line.account.now.bytes : 0;
      tenants.push_back({line.tenant, with_.groups.home_of(line.tenant).id, bytes});
    }
    if (lines->size() < page_size) break;
    after = lines->back().tenant;
  }
  auto work = [&] {
    auto moves = plan_tenant_moves(std::move(tenants), with_.groups.size());
    // The hash has spread the others evenly enough.
    if (with_.groups.size() == with_.groups.hashed().count)
      std::erase_if(moves, [](const auto& one) { return one.from != group_id{}; });
    return moves;
  };
  co_return co_await run_blocking(with_.rt, work);
}

task_group::task tenant_balancer::run(task_group tasks) {
  constexpr std::chrono::milliseconds interval{500};
  while (!tasks.cancelled()) {
    with_.places.keep_replicas(false);
    co_await tasks.sleep(interval);
    const auto balance = with_.places.balance();
    if (!balance || !is_running(balance->since_ms) || !with_.places.view().tenants_pending) continue;
    auto moving = move_all(tasks, progress_of(*balance));
    co_await std::move(moving);
  }
}

task_group::task tenant_balancer::move_all(const task_group& tasks, progress done) {
  constexpr std::chrono::milliseconds interval{50};
  constexpr int attempts_max = 3;
  if (with_.mover.book().under_way()) co_return;
  const auto moves = co_await plan();
  if (!moves) {
    done.reason = "The tenants cannot be listed: " + moves.error().message;
    publish(done);
    co_return;
  }
  done.to_move = moves->size();
  done.failed = 0;
  std::pair<group_id, group_id> gathered;
  std::string last_failure;
  for (const auto& next : *moves) {
    for (int attempts = 0;;) {
      publish(done);
      co_await tasks.sleep(interval);
      if (tasks.cancelled() || !is_running(done.since_ms)) co_return;
      if (with_.mover.book().under_way()) {
        joins_wait_until_us_ = with_.time.steady_us() + join_gap_us;
        continue;
      }
      if (attempts == attempts_max || with_.groups.home_of(next.tenant).id != next.from) break;
      if (!may_begin(next, gathered == std::pair(next.from, next.to))) continue;
      with_.places.keep_replicas(true);
      const auto begun = co_await with_.mover.begin(next.tenant, next.to, true);
      with_.places.keep_replicas(begun.has_value());
      done.reason = begun ? last_failure : begun.error().message;
      if (!begun) continue;
      gathered = {next.from, next.to};
      ++attempts;
    }
    const bool stayed = with_.groups.home_of(next.tenant).id == next.from;
    if (const auto last = with_.mover.book().find(next.tenant); last && stayed) last_failure = last->why_not;
    ++(stayed ? done.failed : done.moved);
    --done.to_move;
  }
  done.reason = last_failure;
  publish(done);
  with_.places.tenants_balanced(done.since_ms);
}

bool tenant_balancer::may_begin(const planned_tenant_move& next, bool same_groups) {
  // The extra replicas of the previous pair go first. What comes from group 0 was on every node anyway.
  if (!same_groups && next.from != group_id{}) {
    with_.places.keep_replicas(false);
    if (!with_.places.plan(true).empty()) return false;
  }
  const std::lock_guard guard(lock_);
  if (with_.time.steady_us() < moves_wait_until_us_) return false;
  joins_wait_until_us_ = with_.time.steady_us() + join_gap_us;
  return true;
}

bool tenant_balancer::yield_to_join() {
  const std::lock_guard guard(lock_);
  const bool moving = with_.time.steady_us() < joins_wait_until_us_;
  moves_wait_until_us_ = with_.time.steady_us() + join_gap_us;
  return moving;
}

bool tenant_balancer::is_running(std::int64_t since_ms) const {
  const auto balance = with_.places.balance();
  return with_.groups.control().status->leads && balance && balance->since_ms == since_ms &&
         balance->now == rebalancing::state::running;
}

tenant_balancer::progress tenant_balancer::progress_of(const rebalancing& balance) const {
  const std::lock_guard guard(lock_);
  return progress_.since_ms == balance.since_ms ? progress_ : progress{.since_ms = balance.since_ms};
}

void tenant_balancer::publish(const progress& done) {
  const std::lock_guard guard(lock_);
  progress_ = done;
}

}  // namespace waggle
