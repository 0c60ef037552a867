#include "actors/backup/backup_threads.hpp"

#include <algorithm>
#include <set>

namespace waggle {

bool has_no_core_left(runtime& rt) {
  runtime_stats now;
  rt.internal_scheduler().fill(now);
  return now.engaged_workers >= rt.workers();
}

bool backup_threads::line::lets_in(place& one) {
  constexpr std::size_t at_work_max = backup_slots - 1;
  const std::lock_guard guard(lock);
  std::set<tenant_id> busy;
  for (const auto* other : places)
    if (other->at_work) busy.insert(other->whose);
  if (busy.size() >= at_work_max) return false;
  const auto next = std::ranges::find_if(places, [&busy](const auto* other) { return !busy.contains(other->whose); });
  if (next == places.end() || *next != &one) return false;
  return one.at_work = true;
}

boost::asio::awaitable<std::shared_ptr<void>> backup_threads::take_turn(tenant_id whose, std::uint64_t bytes, const std::atomic<bool>& stop) {
  constexpr std::uint64_t large_bytes = 32u << 20;
  constexpr std::chrono::milliseconds stop_checked_every{100};
  if (bytes < large_bytes) co_return nullptr;
  std::shared_ptr<place> mine(new place{whose}, [line = line_](place* done) {
    {
      const std::lock_guard guard(line->lock);
      line->places.remove(done);
    }
    line->moved.notify();
    delete done;
  });
  {
    const std::lock_guard guard(line_->lock);
    line_->places.push_back(mine.get());
  }
  const std::function<bool()> admitted = [&] { return line_->lets_in(*mine); };
  for (bool in = false; !in && !stop;) in = co_await line_->moved.wait(admitted, stop_checked_every);
  line_->moved.notify();
  co_return mine;
}

}  // namespace waggle
