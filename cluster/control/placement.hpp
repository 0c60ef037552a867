#pragma once
// Which nodes shall have a replica of which group, as the log has it (group 0 is on every node), and what to change about it. Pure, but for
// the book, which any thread reads.
#include <cstdint>
#include <map>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "base/ids.hpp"
#include "base/json.hpp"
#include "base/text_out.hpp"
#include "storage/apply/record_change.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

using node_numbers = std::vector<std::uint64_t>;  ///< sorted
/// As they stand in records.
void write_nodes(json_writer& w, std::string_view name, const node_numbers& nodes);
bool read_nodes(json_value list, node_numbers& to);

struct group_placement {
  node_numbers nodes;
  node_numbers before;       ///< what the last change replaced
  std::uint64_t leader = 0;  ///< who shall lead; 0: whoever has least to do
  std::int64_t since_ms = 0;
  bool operator==(const group_placement&) const = default;
};

/// Replicas are being shared out evenly; kept when it is over.
struct rebalancing {
  enum class state : std::uint8_t { running, paused, completed };
  state now = state::completed;
  std::uint32_t to_move = 0;
  std::uint32_t moved = 0;
  std::int64_t since_ms = 0;
  bool operator==(const rebalancing&) const = default;
};

inline constexpr std::string_view placement_space = "placement";
put_record_op put_placement(group_id group, const group_placement& placed, std::optional<std::uint64_t> if_version);
put_record_op put_rebalancing(const rebalancing& state);

class placement_book {
 public:
  /// From the log; other spaces are left alone.
  void take(const std::vector<record_change>& changes);
  struct entry {
    group_placement placed;
    std::uint64_t version = 0;  ///< of its record
  };
  /// None: it was never decided, so every node has it.
  std::optional<entry> find(group_id group) const;
  std::optional<rebalancing> balance() const;

 private:
  mutable std::mutex lock_;
  std::map<group_id, entry> groups_;
  std::optional<rebalancing> balance_;
};

/// One replica from a node to another; `from` 0: one more, `to` 0: one less.
struct replica_move {
  group_id group;
  std::uint64_t from = 0;
  std::uint64_t to = 0;
  bool operator==(const replica_move&) const = default;
};
using node_zones = std::map<std::uint64_t, std::string>;
/// How many of `nodes`, other than `id`, are in its zone.
std::size_t zone_mates(const node_zones& zones, const node_numbers& nodes, std::uint64_t id);

struct placement_rules {
  std::size_t factor = 3;               ///< replicas of each group, if there are so many nodes
  std::set<std::uint64_t> able;         ///< may get replicas
  std::set<std::uint64_t> leaving;      ///< shall have none, if another can have it: drained, or silent for long
  std::set<std::uint64_t> gone;         ///< were removed
  bool evenly = false;                  ///< also moves what could stay, until no node has two more than another
  node_zones zones = {};                ///< a group's replicas share as few as they can
};
/// In an order in which they can be made. None: all is well.
std::vector<replica_move> plan_replicas(std::map<group_id, node_numbers> now, const placement_rules& rules);
/// What a move makes of it.
void move_replica(node_numbers& nodes, const replica_move& move);

}  // namespace waggle
