// SHORTEST and ANY. A breadth-first search of pairs of a node and a state of the pattern finds the shortest walks.
// These bound a search backwards from each end node, which lists the trails of one length after the other.
#include <algorithm>
#include <unordered_map>
#include <utility>

#include "graph_query/budget.hpp"
#include "graph_query/executor/evaluator.hpp"
#include "graph_query/executor/hash_tables.hpp"
#include "graph_query/executor/path_automaton.hpp"
#include "graph_query/executor/trail_stack.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::size_t no_arrival = SIZE_MAX;

bool all_hold(const std::vector<const expression*>& tests, context& c) {
  return std::ranges::all_of(tests, [&](const expression* test) { return holds(*test, c); });
}

/// The part of the product of graph and automaton that has been reached. Vertex 0 is the start.
class product_graph {
 public:
  struct position {
    entity_id node;
    std::uint32_t segment, hop;
    /// Without an upper bound, it stops counting at the lower one.
    std::size_t repetitions;
    bool operator==(const position&) const = default;
  };
  struct vertex {
    position at;
    std::size_t distance;
    std::size_t last_arrival = no_arrival;
  };
  struct arrival {
    std::size_t from;
    /// Its type is `no_token` if it only goes on to the next segment.
    edge by;
    std::size_t earlier;
  };

  product_graph(const path_automaton& automaton, entity_id start, context& c) : automaton_(automaton), c_(c) {
    enter({start, 0, 0, 0}, 0, no_arrival, {});
  }

  const vertex& operator[](std::size_t number) const { return vertices_[number]; }
  const arrival& arrival_at(std::size_t number) const { return arrivals_[number]; }
  /// The vertices at the end of the pattern, by their distance.
  const std::vector<std::size_t>& ends() const { return ends_; }
  bool is_complete() const { return next_ == vertices_.size(); }

  /// Afterwards every walk of that length is known.
  void grow_to(std::size_t length) {
    while (!is_complete() && vertices_[next_].distance < length) grow();
  }

  void grow() {
    const auto number = next_++;
    const auto [at, distance, unused] = vertices_[number];
    if (at.segment == automaton_.segments.size()) return;
    const auto& segment = automaton_.segments[at.segment];
    const auto& r = *segment.pattern;
    if (at.repetitions == r.max_length) return;
    auto next = at;
    if (++next.hop == segment.hops.size()) {
      next.hop = 0;
      next.repetitions += r.max_length != unbounded || at.repetitions < r.min_length ? 1 : 0;
    }
    // Entering a vertex runs tests, which use the slots of this hop.
    steps_.clear();
    segment.hops[at.hop].visit(at.node, c_, [&](const edge& e) {
      memory_.add(2 * sizeof(arrival));
      steps_.push_back(e);
      return true;
    });
    for (const auto& e : steps_) {
      next.node = e.neighbour;
      enter(next, distance + 1, number, e);
    }
  }

 private:
  struct position_hash {
    std::size_t operator()(const position& p) const {
      return mix_hash(mix_hash(p.repetitions, std::uint64_t{p.segment} << 32 | p.hop),
                      static_cast<std::uint64_t>(p.node));
    }
  };

  void enter(const position& at, std::size_t distance, std::size_t from, const edge& by) {
    constexpr std::size_t vertex_bytes = 2 * sizeof(vertex) + 2 * sizeof(arrival) + 64;
    budget::spend();
    const auto [known, is_new] = numbers_.try_emplace(at, vertices_.size());
    const auto number = known->second;
    if (is_new) vertices_.push_back({at, distance});
    if (from != no_arrival)
      arrivals_.push_back({from, by, std::exchange(vertices_[number].last_arrival, arrivals_.size())});
    if (!is_new) return;
    memory_.add(vertex_bytes);
    if (at.segment == automaton_.segments.size()) return ends_.push_back(number);
    const auto& segment = automaton_.segments[at.segment];
    if (at.hop != 0 || at.repetitions < segment.pattern->min_length) return;
    if (segment.exit != no_slot) c_.row[segment.exit] = value::node(at.node);
    if (all_hold(segment.exit_tests, c_))
      enter({at.node, at.segment + 1, 0, 0}, distance, number, {0, no_token, at.node});
  }

  const path_automaton& automaton_;
  context& c_;
  std::unordered_map<position, std::size_t, position_hash> numbers_;
  std::vector<vertex> vertices_;
  std::vector<arrival> arrivals_;
  std::vector<std::size_t> ends_;
  std::vector<edge> steps_;
  std::size_t next_ = 0;
  reservation memory_;
};

class path_selection {
 public:
  path_selection(const path_automaton& automaton, context& c, consumer emit)
      : automaton_(automaton),
        c_(c),
        emit_(emit),
        start_(c.row[automaton.ends.from].id()),
        reached_(automaton, start_, c) {}

  bool run() {
    const auto& ends = automaton_.ends;
    for (std::size_t next = 0; wanted_; ++next) {
      while (next == reached_.ends().size()) {
        if (reached_.is_complete()) return true;
        reached_.grow();
      }
      const auto end = reached_.ends()[next];
      const auto node = reached_[end].at.node;
      if (ends.to_is_bound && c_.row[ends.to].id() != node) continue;
      c_.row[ends.to] = value::node(node);
      if (all_hold(automaton_.end_tests, c_)) select_to(end);
      if (ends.to_is_bound) break;
    }
    return wanted_;
  }

 private:
  void select_to(std::size_t end) {
    // A few more lengths are tried before the whole graph is reached. Only then can a search know that it is futile.
    constexpr std::size_t lengths_tried_first = 3;
    left_ = automaton_.path.wanted;
    for (std::size_t extra = 0; left_ > 0 && wanted_; ++extra) {
      const auto length = reached_[end].distance + extra;
      reached_.grow_to(extra <= lengths_tried_first ? length : unbounded);
      may_be_longer_ = !reached_.is_complete();
      found_ = false;
      list_trails(end, length);
      if (found_ && automaton_.path.selector == path_selector::shortest_groups) --left_;
      if (!may_be_longer_) return;
    }
  }

  void list_trails(std::size_t end, std::size_t length) {
    trail_.cut_to(0);
    chosen_.clear();
    for (auto next = reached_[end].last_arrival; left_ > 0 && wanted_;) {
      budget::spend();
      if (next == no_arrival) {
        if (chosen_.empty()) return;
        const auto& last = reached_.arrival_at(chosen_.back());
        if (last.by.type != no_token) trail_.cut_to(trail_.edges().size() - 1);
        chosen_.pop_back();
        next = last.earlier;
        continue;
      }
      const auto& step = reached_.arrival_at(next);
      const bool moves = step.by.type != no_token;
      if (moves && trail_.contains(step.by.relationship)) {
        next = step.earlier;
        continue;
      }
      if (moves) trail_.push(step.by);
      chosen_.push_back(next);
      memory_.grow_to(chosen_.capacity() * 4 * sizeof(edge));
      const bool fits = trail_.edges().size() + reached_[step.from].distance <= length;
      if (!fits) may_be_longer_ = may_be_longer_ || leads_to_start(step.from);
      if (step.from == 0 && trail_.edges().size() == length) offer(end);
      next = fits ? reached_[step.from].last_arrival : no_arrival;
    }
  }

  /// Without the relationships of the trail.
  bool leads_to_start(std::size_t vertex) const {
    id_table seen;
    reservation memory;
    for (std::vector pending{vertex}; !pending.empty();) {
      const auto here = pending.back();
      pending.pop_back();
      if (here == 0) return true;
      // The earliest arrival, which is on a shortest walk, ends up on top.
      for (auto next = reached_[here].last_arrival; next != no_arrival; next = reached_.arrival_at(next).earlier) {
        budget::spend();
        const auto& step = reached_.arrival_at(next);
        const bool is_taken = step.by.type != no_token && trail_.contains(step.by.relationship);
        if (!is_taken && seen.insert(static_cast<entity_id>(step.from)).is_new) pending.push_back(step.from);
      }
      memory.grow_to(pending.capacity() * sizeof(std::size_t));
    }
    return false;
  }

  /// The nodes and relationships of each segment, from left to right.
  std::vector<value_list> chosen_elements() const {
    std::vector<value_list> parts{{value::node(start_)}};
    budget::spend(chosen_.size());
    for (auto i = chosen_.size(); i-- > 0;) {
      const auto& by = reached_.arrival_at(chosen_[i]).by;
      if (by.type == no_token) {
        parts.emplace_back();
      } else {
        parts.back().push_back(value::relationship(by.relationship, by.type));
      }
      parts.back().push_back(value::node(by.neighbour));
    }
    parts.pop_back();
    if (automaton_.ends.reversed)
      for (auto& part : parts) std::ranges::reverse(part);
    return parts;
  }

  void offer(std::size_t end) {
    const auto parts = chosen_elements();
    const auto& segments = automaton_.segments;
    c_.row[automaton_.ends.to] = value::node(reached_[end].at.node);
    for (std::size_t i = 0; i < segments.size(); ++i) {
      const auto& r = *segments[i].pattern;
      if (segments[i].exit != no_slot)
        c_.row[segments[i].exit] = automaton_.ends.reversed ? parts[i].front() : parts[i].back();
      if (r.group) {
        bind_repetitions(r, parts[i], c_);
      } else {
        c_.row[r.id.variable] = parts[i][1];
      }
    }
    const auto& path = automaton_.path;
    if (path.id.variable != no_slot) c_.row[path.id.variable] = path_value(path, c_);
    for (std::size_t i = 0; i < segments.size(); ++i)
      if (const auto& group = segments[i].pattern->group;
          group && !holds_in_each_repetition(*group, segments[i].late_tests, parts[i], c_))
        return;
    if (!all_hold(automaton_.late_tests, c_)) return;
    found_ = true;
    if (path.selector == path_selector::shortest_paths) --left_;
    wanted_ = emit_();
  }

  const path_automaton& automaton_;
  context& c_;
  consumer emit_;
  entity_id start_;
  product_graph reached_;
  bool wanted_ = true;

  /// For the present end node: the paths or groups still to find, and what the search of one length has seen.
  std::uint64_t left_ = 0;
  bool found_ = false;
  bool may_be_longer_ = false;
  /// The arrivals from the end backwards, and their relationships.
  std::vector<std::size_t> chosen_;
  trail_stack trail_;
  reservation memory_;
};

}  // namespace

row_step select_paths(path_automaton automaton) {
  return [automaton = std::move(automaton)](context& c, consumer emit) {
    return path_selection(automaton, c, emit).run();
  };
}

}  // namespace waggle::graph_query
