#pragma once
// Writes whose answer says what an earlier entry did: proposed by another node, or repeated. They are answered when this node shows
// that entry too, so that who wrote reads what it wrote. Pure; one thread.
#include <cstdint>
#include <functional>
#include <map>
#include <utility>
#include <vector>

#include "base/error.hpp"
#include "storage/apply/write_outcome.hpp"

namespace waggle {

class passed_on_writes {
 public:
  using writer = std::function<void(result<write_outcome>)>;

  void hold(writer answer, write_outcome outcome) {
    const auto index = outcome.index.value;
    waiting_.emplace(index, std::pair(std::move(answer), std::move(outcome)));
    release();
  }
  /// This node's shards are told of everything up to here. Said in order; they have it in any.
  void telling(std::uint64_t upto) { told_.emplace(upto, false); }
  void told(std::uint64_t upto) {
    told_[upto] = true;
    for (auto it = told_.begin(); it != told_.end() && it->second; it = told_.erase(it)) applied_ = it->first;
    release();
  }
  /// This node will never show the entries that writers wait for.
  void answer_all() {
    for (auto& [index, one] : std::exchange(waiting_, {})) one.first(std::move(one.second));
  }
  /// Every shard shows all up to here.
  std::uint64_t shown() const { return applied_; }

 private:
  void release() {
    std::vector<std::pair<writer, write_outcome>> due;
    const auto end = waiting_.upper_bound(applied_);
    for (auto it = waiting_.begin(); it != end; ++it) due.push_back(std::move(it->second));
    waiting_.erase(waiting_.begin(), end);
    for (auto& [answer, outcome] : due) answer(std::move(outcome));
  }

  std::map<std::uint64_t, bool> told_;
  std::uint64_t applied_ = 0;  ///< by every shard, too
  std::multimap<std::uint64_t, std::pair<writer, write_outcome>> waiting_;
};

}  // namespace waggle
