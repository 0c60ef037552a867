#pragma once
// Tenants that have moved by themselves, or are moving (ADR 0033): one record for each in group 0, which every node has. The book tells the
// node's groups where each is at home. Any thread.
#include <atomic>
#include <map>
#include <mutex>
#include <optional>

#include "actors/protocol/groups.hpp"
#include "cluster/control/placement.hpp"

namespace waggle {

/// A tenant's last move.
struct tenant_move {
  enum class phase : std::uint8_t {
    gathering,  ///< both groups get onto the same nodes
    crossing,   ///< its requests wait; it may still stay
    decided,    ///< `home` is final, and has not taken it in yet
    settling,   ///< it is served; the other group has not heard that it is gone
    over,
  };
  tenant_id tenant;
  std::uint64_t number = 0;  ///< of its moves, from 1
  phase now = phase::gathering;
  group_id from, to;
  group_id home;                        ///< one of the two
  std::uint64_t from_node = 0, to_node = 0;  ///< who led them when it began
  node_numbers from_nodes, to_nodes;    ///< who had them, and has them afterwards
  std::int64_t since_ms = 0;
  std::int64_t crossed_ms = 0;  ///< Unix time at which its requests began to wait
  std::int64_t cutover_ms = 0;  ///< for how long
  std::string why_not;          ///< it stays where it was
  std::uint64_t version = 0;    ///< of the record

  /// Who has both groups meanwhile.
  node_numbers nodes() const;
  /// `residence::move` of its steps. The one after it is left for putting right what a recovery has left.
  std::uint64_t of_steps() const { return 2 * number; }
};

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
  /// It has decided where replicas are, and not undone that yet.
  bool holds_replicas() const;

 private:
  group_set& groups_;
  mutable std::mutex lock_;
  std::map<tenant_id, tenant_move> moves_;
  std::atomic<bool> any_{false};  ///< until somebody has moved, requests take no lock here
  std::uint64_t turn_version_ = 0;
};

}  // namespace waggle
