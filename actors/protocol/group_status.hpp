#pragma once
// What others may watch of a group's replica on this node. Thread-safe.
#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <mutex>
#include <optional>
#include <vector>

#include "actors/runtime/async_event.hpp"
#include "cluster/control/group_member.hpp"
#include "storage/apply/usage_counters.hpp"

namespace waggle {

/// What the leader of a group tells nodes that have no part in it.
struct group_news {
  std::uint64_t leader = 0;
  std::uint64_t term = 0;
  std::uint64_t committed = 0;
  std::uint64_t collections = 0;
  std::uint64_t points = 0;
  std::uint64_t members_index = 0;  ///< the committed log entry that made `members`
  std::vector<group_member> members;
};

struct group_status {
  /// This node has no replica: leader, term, committed, collections, points and members are what it was told, or nothing.
  std::atomic<bool> elsewhere{false};
  std::atomic<bool> dismissed{false};   ///< elsewhere, and what lies here of it is nobody's any more
  std::atomic<bool> ready{false};       ///< somebody leads, and the log is replayed
  std::atomic<bool> leads{false};       ///< this node, and it shows all that leaders before it committed
  std::atomic<std::uint64_t> leader{0};           ///< member; 0: none known
  std::atomic<std::int64_t> lease_until_us{0};    ///< steady clock: until then nobody else can lead
  std::atomic<std::int64_t> confirmed_us{0};      ///< steady clock: a quorum took this node for the leader then
  std::atomic<std::int64_t> fresh_us{0};          ///< steady clock: this node shows all that was committed then
  std::atomic<std::uint64_t> committed{0};
  std::atomic<bool> disk_full{false};   ///< growth is refused
  std::atomic<bool> failed{false};      ///< writes are refused until the store recovers
  std::atomic<std::uint64_t> term{0};
  std::atomic<std::uint64_t> applied{0};
  std::atomic<std::uint64_t> unapplied{0};  ///< the index at which applying last failed
  std::atomic<bool> overdue{false};         ///< it has had work for a long time, and applied nothing
  std::atomic<std::uint64_t> log_bytes{0};
  std::atomic<std::uint64_t> batches{0};
  std::atomic<std::uint64_t> entries{0};
  std::atomic<std::uint64_t> waiting{0};  ///< proposals that wait for a log write
  std::atomic<std::uint64_t> fenced{0};   ///< writes that came under a lead, or to a place, that was over
  std::atomic<std::uint64_t> collections{0};  ///< of all tenants
  std::atomic<std::uint64_t> points{0};
  std::array<std::atomic<std::uint64_t>, billed_counters.size()> used{};  ///< by all tenants since the start, in that order
  /// A planned handover has begun in this term, and counts as failed at this time of the steady clock.
  std::atomic<std::uint64_t> handover_term{0};
  std::atomic<std::int64_t> handover_until_us{0};
  mutable async_event role_changed;  ///< of `elsewhere`, `ready`, `leads`, `leader`, `term`, `failed`, who is a member, or a tenant's home or door
  mutable async_event progressed;    ///< of those, or of an index or a time above: with every write and heartbeat
  mutable async_event members_updated;  ///< and their `matched`: with every tick

  /// This replica applies no writes, however often it is opened again.
  bool stalled() const { return !elsewhere && (overdue || applied < unapplied); }
  /// Whether a question that came at `asked_us` (steady clock) may be answered by this leader now, with what it has: nobody else
  /// can have led since.
  bool may_answer(std::int64_t asked_us, std::int64_t now_us) const {
    return leads && (lease_until_us > now_us || confirmed_us >= asked_us);
  }
  bool hands_over(std::int64_t now_us) const { return leads && handover_term == term && now_us < handover_until_us; }
  std::vector<group_member> members() const {
    const std::lock_guard guard(lock_);
    return members_;
  }
  /// `index`: the committed entry that made them; 0: they are about to change, or were told.
  void set_members(std::vector<group_member> now, std::uint64_t index) {
    const std::lock_guard guard(lock_);
    const bool same = std::ranges::equal(members_, now, [](const auto& a, const auto& b) { return a.id == b.id && a.votes == b.votes && a.stands_by == b.stands_by; });
    members_ = std::move(now);
    members_index_ = index;
    members_updated.notify();
    if (!same) notify(true);
  }
  /// For whoever has changed something. Waiters resume later, on their own threads.
  void notify(bool new_role) const {
    if (new_role) role_changed.notify();
    progressed.notify();
  }
  /// For others, by the node that leads it; none while the members change.
  std::optional<group_news> news() const {
    const std::lock_guard guard(lock_);
    if (!leads || members_index_ == 0) return std::nullopt;
    return group_news{leader, term, committed, collections, points, members_index_, members_};
  }

 private:
  mutable std::mutex lock_;
  std::vector<group_member> members_;
  std::uint64_t members_index_ = 0;
};

}  // namespace waggle
