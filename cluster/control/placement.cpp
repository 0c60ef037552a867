#include "cluster/control/placement.hpp"

#include <algorithm>
#include <charconv>
#include <tuple>

#include "base/log.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::string_view balance_key = "balance";

std::optional<group_placement> read_placement(std::string_view text) {
  json_parser parser;
  const auto root = parser.parse(text);
  group_placement placed;
  if (!root || !read_nodes((*root)["nodes"], placed.nodes) || !read_nodes((*root)["before"], placed.before) ||
      !(*root)["leader"].get_uint64(placed.leader) || !(*root)["since_ms"].get_int64(placed.since_ms))
    return std::nullopt;
  return placed;
}

std::optional<rebalancing> read_rebalancing(std::string_view text) {
  json_parser parser;
  const auto root = parser.parse(text);
  std::uint64_t state = 0, to_move = 0, moved = 0;
  rebalancing out;
  if (!root || !(*root)["state"].get_uint64(state) || state > 2 || !(*root)["to_move"].get_uint64(to_move) ||
      !(*root)["moved"].get_uint64(moved) || !(*root)["since_ms"].get_int64(out.since_ms))
    return std::nullopt;
  out.now = static_cast<rebalancing::state>(state);
  out.to_move = static_cast<std::uint32_t>(to_move);
  out.moved = static_cast<std::uint32_t>(moved);
  return out;
}
}  // namespace

void write_nodes(json_writer& w, std::string_view name, const node_numbers& nodes) {
  w.key(name).begin_array();
  for (const auto id : nodes) w.value(id);
  w.end_array();
}

bool read_nodes(json_value list, node_numbers& to) {
  if (!list.is_array()) return false;
  for (const auto element : list.as_array()) {
    std::uint64_t id = 0;
    if (!json_value(element).get_uint64(id)) return false;
    to.push_back(id);
  }
  return true;
}

put_record_op put_placement(group_id group, const group_placement& placed, std::optional<std::uint64_t> if_version) {
  std::string text;
  json_writer w(text);
  w.begin_object();
  write_nodes(w, "nodes", placed.nodes);
  write_nodes(w, "before", placed.before);
  w.member("leader", placed.leader).member("since_ms", placed.since_ms).end_object();
  return {std::string(placement_space), std::to_string(group.value), std::move(text), if_version};
}

put_record_op put_rebalancing(const rebalancing& state) {
  std::string text;
  json_writer(text).begin_object().member("state", static_cast<std::uint32_t>(state.now)).member("to_move", state.to_move)
      .member("moved", state.moved).member("since_ms", state.since_ms).end_object();
  return {std::string(placement_space), std::string(balance_key), std::move(text), std::nullopt};
}

void placement_book::take(const std::vector<record_change>& changes) {
  const std::lock_guard guard(lock_);
  for (const auto& c : changes) {
    if (c.space != placement_space || !c.value) continue;
    if (c.key == balance_key) {
      balance_ = read_rebalancing(*c.value);
      continue;
    }
    std::uint32_t group = 0;
    const auto [end, error] = std::from_chars(c.key.data(), c.key.data() + c.key.size(), group);
    const auto placed = error == std::errc{} && end == c.key.data() + c.key.size() ? read_placement(*c.value) : std::nullopt;
    if (!placed) {
      log_event(log_level::error, "cluster", "the record of a shard's place can't be read", {{"shard", c.key}});
      continue;
    }
    auto& held = groups_[group_id(group)];
    if (held.version <= c.version) held = {*placed, c.version};  // read from the store while it changed
  }
}

std::optional<placement_book::entry> placement_book::find(group_id group) const {
  const std::lock_guard guard(lock_);
  const auto it = groups_.find(group);
  return it == groups_.end() ? std::nullopt : std::optional(it->second);
}

std::optional<rebalancing> placement_book::balance() const {
  const std::lock_guard guard(lock_);
  return balance_;
}

void move_replica(node_numbers& nodes, const replica_move& move) {
  std::erase(nodes, move.from);
  if (move.to != 0) nodes.insert(std::upper_bound(nodes.begin(), nodes.end(), move.to), move.to);
}

std::size_t zone_mates(const node_zones& zones, const node_numbers& nodes, std::uint64_t id) {
  const auto own = zones.find(id);
  if (own == zones.end()) return 0;
  return static_cast<std::size_t>(std::ranges::count_if(nodes, [&](std::uint64_t other) {
    const auto theirs = zones.find(other);
    return other != id && theirs != zones.end() && theirs->second == own->second;
  }));
}

namespace {
/// Groups and how many replicas each node has, while moves are thought of.
class plan {
 public:
  plan(std::map<group_id, node_numbers> now, const placement_rules& rules) : now_(std::move(now)), rules_(rules) {
    for (const auto id : rules.able) load_[id] = 0;
    for (const auto& [group, nodes] : now_)
      for (const auto id : nodes) ++load_[id];
  }

  std::vector<replica_move> make() {
    for (const auto& [group, nodes] : now_) mend(group);
    for (const auto& [group, nodes] : now_) separate(group);
    if (rules_.evenly) {
      for (const auto& [group, nodes] : now_) trim(group);
      while (level()) {
      }
    }
    return std::move(moves_);
  }

 private:
  /// How many replicas would share the zone of `id` if it had that of `instead`.
  std::size_t crowding(node_numbers nodes, std::uint64_t instead, std::uint64_t id) const {
    std::erase(nodes, instead);
    return zone_mates(rules_.zones, nodes, id);
  }
  /// Of those that may get one and have none of this group: in the emptiest zone, the one with least. 0: there is none.
  std::uint64_t least_loaded_without(const node_numbers& nodes, std::uint64_t instead = 0) const {
    const auto rank = [&](std::uint64_t id) { return std::pair(crowding(nodes, instead, id), load_.at(id)); };
    std::uint64_t best = 0;
    for (const auto id : rules_.able)
      if (!std::binary_search(nodes.begin(), nodes.end(), id) && (best == 0 || rank(id) < rank(best))) best = id;
    return best;
  }
  /// Out of a zone that has several replicas of the group, into one that has fewer. Extra replicas are trimmed instead.
  void separate(group_id group) {
    auto nodes = now_[group];
    if (nodes.size() > rules_.factor) return;
    std::ranges::stable_sort(nodes, std::greater(), [this](auto id) { return load_.at(id); });
    for (const auto id : nodes) {
      const auto to = least_loaded_without(now_[group], id);
      if (to != 0 && crowding(now_[group], id, to) < crowding(now_[group], id, id)) move(group, id, to);
    }
  }
  void move(group_id group, std::uint64_t from, std::uint64_t to) {
    moves_.push_back({group, from, to});
    move_replica(now_[group], moves_.back());
    if (from != 0) --load_[from];
    if (to != 0) ++load_[to];
  }
  void mend(group_id group) {
    const auto nodes = now_[group];
    for (const auto id : nodes) {
      const bool gone = rules_.gone.contains(id);
      if (!gone && !rules_.leaving.contains(id)) continue;
      const auto to = least_loaded_without(now_[group], id);
      if (to != 0 || gone) move(group, id, to);
    }
    while (now_[group].size() < rules_.factor) {
      const auto to = least_loaded_without(now_[group]);
      if (to == 0) return;
      move(group, 0, to);
    }
  }
  /// Who does not answer goes first: the others must be able to decide.
  void trim(group_id group) {
    const auto rather = [this, group](auto a, auto b) {
      const auto rank = [&](auto id) { return std::tuple(!rules_.able.contains(id), crowding(now_[group], id, id), load_.at(id)); };
      return rank(a) < rank(b);
    };
    while (now_[group].size() > rules_.factor) {
      const auto nodes = now_[group];
      move(group, *std::max_element(nodes.begin(), nodes.end(), rather), 0);
    }
  }
  /// One replica from a node that has two more than another to that one.
  bool level() {
    for (const auto& [group, nodes] : now_) {
      auto by_load = nodes;
      std::ranges::stable_sort(by_load, std::greater(), [this](auto id) { return load_.at(id); });
      for (const auto from : by_load) {
        const auto to = least_loaded_without(nodes, from);
        if (to == 0 || load_.at(from) < load_.at(to) + 2 || crowding(nodes, from, to) > crowding(nodes, from, from)) continue;
        move(group, from, to);
        return true;
      }
    }
    return false;
  }

  std::map<group_id, node_numbers> now_;
  const placement_rules& rules_;
  std::map<std::uint64_t, std::size_t> load_;
  std::vector<replica_move> moves_;
};
}  // namespace

std::vector<replica_move> plan_replicas(std::map<group_id, node_numbers> now, const placement_rules& rules) {
  return plan(std::move(now), rules).make();
}

}  // namespace waggle
