#pragma once
// Those who want to see a group's state as it is between two entries of the log, where it is the same on every replica. A replica's; its thread.
#include <algorithm>
#include <functional>
#include <limits>
#include <vector>

#include "actors/protocol/messages.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

class state_watch {
 public:
  using told = std::function<void(result<bool>)>;

  void add(const show_state& wanted, told answer) { waiting_.push_back({wanted, std::move(answer)}); }
  /// The last entry that may be applied before somebody has looked.
  std::uint64_t stop_at() const {
    std::uint64_t first = std::numeric_limits<std::uint64_t>::max();
    for (const auto& w : waiting_) first = std::min(first, w.wanted.index);
    return first;
  }
  /// Nothing is being applied: `applied` was the last, `next` comes; 0: nobody knows yet what.
  void look(std::uint64_t applied, std::uint64_t next, const kv_store& kv) {
    std::erase_if(waiting_, [&](auto& w) {
      const auto index = w.wanted.index;
      if (applied < index && next <= index) return false;
      if (applied <= index) (*w.wanted.to)(kv.snapshot());
      w.answer(applied <= index ? result<bool>(true) : result<bool>(failure(ec::conflict)));
      return true;
    });
  }
  /// Steady microseconds: whoever has waited for too long hears so.
  void end_waits(std::int64_t now_us) {
    end_where([now_us](const show_state& wanted) { return wanted.until_us < now_us; });
  }
  void end_all() {
    end_where([](const show_state&) { return true; });
  }

 private:
  struct waiter {
    show_state wanted;
    told answer;
  };
  template <class Which>
  void end_where(Which which) {
    std::erase_if(waiting_, [&](auto& w) {
      if (!which(w.wanted)) return false;
      w.answer(failure(ec::not_ready));
      return true;
    });
  }
  std::vector<waiter> waiting_;
};

}  // namespace waggle
