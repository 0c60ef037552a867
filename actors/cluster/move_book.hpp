#pragma once
// Tenants that have moved by themselves, or are moving (ADR 0033): one record for each in group 0, which every node has. The book tells the
// node's groups where each is at home. Any thread.
#include <atomic>
#include <map>
#include <mutex>
#include <optional>
#include <set>

#include "actors/protocol/groups.hpp"
#include "cluster/control/tenant_move.hpp"

namespace waggle {

inline constexpr std::string_view moves_space = "tenant_moves";
/// In place of the record of `move.version`.
put_record_op put_move(const tenant_move& move);

class move_book {
 public:
  explicit move_book(group_set& groups) : groups_(groups) {}

  /// From the log; other spaces are left alone. `at_start`: from the store; a life before this one may have let a tenant go.
  void take(const std::vector<record_change>& changes, bool at_start = false);
  /// The tenant gets no actor until the move is decided. False: it does not cross in that move.
  bool seal(const tenant_id& tenant, std::uint64_t number);

  /// Goes into the entry that begins a move: it is refused if another one has begun since.
  put_record_op take_turn() const;
  std::optional<tenant_move> find(const tenant_id& tenant) const;
  /// Another number whenever one of its moves begins, or lets its requests go on.
  std::uint64_t epoch_of(const tenant_id& tenant) const;
  std::vector<tenant_move> all() const;
  /// There is one at a time.
  std::optional<tenant_move> under_way() const;

 private:
  group_set& groups_;
  mutable std::mutex lock_;
  std::map<tenant_id, tenant_move> moves_;
  std::set<tenant_id> running_;  ///< whose last move is not over
  std::atomic<bool> any_{false};  ///< until somebody has moved, requests take no lock here
  std::uint64_t turn_version_ = 0;
};

}  // namespace waggle
