#pragma once
// Bounds what one tenant has in the log but not yet applied, while other tenants write to the group too. The log is
// applied in order, so only writes that still wait in the queue can be overtaken (ADR 0068). Pure; one thread.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <deque>
#include <unordered_map>

#include "base/ids.hpp"

namespace waggle {

class write_window {
 public:
  static constexpr std::size_t window_bytes = std::size_t{256} * 1024;
  /// Whatever their size, so that one can be synced while the other is applied. Only one while small writes wait.
  static constexpr std::size_t window_entries = 2;
  static constexpr std::size_t large_entry_bytes = std::size_t{16} * 1024;
  static constexpr std::int64_t shared_us = 10'000'000;
  /// How long a paused tenant waits for the next write of a client that has just been answered.
  static constexpr std::int64_t anticipation_us = 10'000;

  /// A write was queued. The node's own writes, which have no owner, do not make the group shared.
  void arrived(const tenant_id& owner, std::int64_t now_us) {
    if (!owner.is_nil() && owner != last_owner_) {
      if (!last_owner_.is_nil()) shared_until_us_ = now_us + shared_us;
      last_owner_ = owner;
    }
    shared_ = now_us < shared_until_us_;
  }

  bool is_open(const tenant_id& owner) const {
    if (paused_.contains(owner)) return false;
    const auto found = used_.find(owner);
    if (found == used_.end() || found->second.bytes < window_bytes) return true;
    return found->second.entries < window_entries && now_us_ >= single_entry_until_us_;
  }

  /// The owner's bulk entry has occupied apply for `held_us`. Other tenants' small writes that waited for it now get up
  /// to as long without it. Otherwise a client that writes one at a time would get one write per bulk entry.
  void pause(const tenant_id& owner, std::int64_t held_us, std::int64_t now_us) {
    if (shared_ && !owner.is_nil()) paused_[owner] = now_us + held_us;
  }
  /// Then time alone can open a window.
  bool has_pauses() const { return !paused_.empty(); }
  /// Ends the pauses that are over or that nobody uses. Call it before `release`.
  void advance(std::int64_t now_us) {
    now_us_ = now_us;
    if (paused_.empty()) return;
    const bool in_use = std::ranges::any_of(entries_, [this](const entry& one) {
      return one.bytes < large_entry_bytes && !one.owner.is_nil() && !paused_.contains(one.owner);
    });
    if (in_use) {
      anticipate_until_us_ = now_us + anticipation_us;
      single_entry_until_us_ = now_us + shared_us / 10;
    }
    std::erase_if(paused_, [this](const auto& one) { return now_us_ >= std::min(one.second, anticipate_until_us_); });
  }

  /// Counts an entry of the next log write, unless its owner's window is full.
  bool admit(const tenant_id& owner, std::size_t bytes) {
    if (!is_open(owner)) return false;
    if (!shared_) return true;
    auto& used = used_[owner];
    ++used.entries;
    used.bytes += bytes;
    entries_.push_back({owner, bytes, 0});
    ++unnumbered_;
    return true;
  }

  /// The entries admitted since the last call begin at this index; 0 if the log refused them.
  void logged(std::uint64_t first) {
    for (; unnumbered_ > 0; --unnumbered_)
      if (first != 0) entries_[entries_.size() - unnumbered_].index = first++;
  }

  /// Frees the oldest entries for which `is_settled(index)` holds: they are applied or lost.
  template <class Settled>
  void release(Settled is_settled) {
    for (; !entries_.empty() && is_settled(entries_.front().index); entries_.pop_front()) {
      const auto used = used_.find(entries_.front().owner);
      used->second.bytes -= entries_.front().bytes;
      if (--used->second.entries == 0) used_.erase(used);
    }
  }

  /// Whether entries of these sizes belong in different apply batches. A batch is acknowledged as a whole, when the
  /// last shard has taken its rows.
  bool separates(std::size_t bytes, std::size_t other_bytes) const {
    return shared_ && (bytes < large_entry_bytes) != (other_bytes < large_entry_bytes);
  }

 private:
  struct entry {
    tenant_id owner;
    std::size_t bytes;
    std::uint64_t index;
  };
  struct total {
    std::size_t entries, bytes;
  };
  std::deque<entry> entries_;
  std::unordered_map<tenant_id, total> used_;
  std::unordered_map<tenant_id, std::int64_t> paused_;  ///< until when at most
  std::int64_t now_us_ = 0, anticipate_until_us_ = 0, single_entry_until_us_ = 0;
  std::size_t unnumbered_ = 0;
  tenant_id last_owner_{};
  std::int64_t shared_until_us_ = 0;
  bool shared_ = false;
};

}  // namespace waggle
