#include "graph_query/store/read_set.hpp"

#include <algorithm>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {
namespace {

constexpr std::size_t entry_bytes = 64;

std::uint64_t bit_in_word(entity_id id) { return std::uint64_t{1} << (id & 63); }

template <class Marks>
bool is_marked(const Marks& marks, entity_id id) {
  const auto word = marks.find(id >> 6);
  return word != marks.end() && (word->second & bit_in_word(id)) != 0;
}

bool have_same_indexes(const graph& a, const graph& b) {
  return std::ranges::equal(a.indexes(), b.indexes(), [](const auto* x, const auto* y) { return *x == *y; });
}

}  // namespace

bool read_set::has_room(std::size_t bytes) {
  if (bytes_ > bytes_max) return false;
  bytes_ += bytes;
  return true;
}

void read_set::mark(id_marks& marks, entity_id id) {
  if (bytes_ > bytes_max) return;
  const auto [word, is_new] = marks.try_emplace(id >> 6, 0);
  word->second |= bit_in_word(id);
  if (is_new) bytes_ += entry_bytes / 2;
}

void read_set::add_members(entity_kind kind, std::span<const token> labels) {
  for (const auto label : labels.empty() ? std::span(&any_label, 1) : labels)
    if (!members_.contains({kind, label}) && has_room(entry_bytes)) members_.emplace(kind, label);
}

void read_set::add_neighbours(entity_id node, direction way, std::span<const token> types) {
  if (bytes_ > bytes_max) return;
  for (const auto type : types.empty() ? std::span(&any_label, 1) : types) mark(neighbours_[{way, type}], node);
}

void read_set::add_between(entity_id from, entity_id to, direction way, std::span<const token> types) {
  for (const auto type : types.empty() ? std::span(&any_label, 1) : types) {
    if (bytes_ > bytes_max) return;
    if (way != direction::incoming && pairs_.emplace(from, to, type).second) bytes_ += entry_bytes;
    if (way != direction::outgoing && pairs_.emplace(to, from, type).second) bytes_ += entry_bytes;
  }
}

read_set::index_reads& read_set::reads_of(std::string_view index) {
  const auto known = indexes_.find(index);
  return known != indexes_.end() ? known->second : indexes_[std::string(index)];
}

void read_set::add_range(std::string_view index, const index_range& range) {
  // Each changed entity is compared with each range.
  constexpr std::size_t ranges_max = 256;
  auto& reads = reads_of(index);
  if (reads.whole) return;
  if (!range.prefix && !range.low.is_null() && range.low.is_same(range.high)) {
    if (!reads.keys.contains(range.low) && has_room(entry_bytes + range.low.weight())) reads.keys.insert(range.low);
    return;
  }
  auto bytes = entry_bytes + range.low.weight() + range.high.weight();
  for (const auto& part : range.prefix.value_or(value_list())) bytes += part.weight();
  reads.whole = reads.ranges.size() == ranges_max;
  if (!reads.whole && has_room(bytes)) reads.ranges.push_back(range);
}

void read_set::add_index(std::string_view index) { reads_of(index).whole = true; }

void read_set::add_missing_name(std::string_view name) {
  if (!missing_names_.contains(name) && has_room(entry_bytes + name.size())) missing_names_.emplace(name);
}

/// Tests the reads against each entity that others have changed.
class read_set::validation {
 public:
  validation(const read_set& reads, const memory_graph& newest, const memory_graph& base, const memory_graph& own)
      : reads_(reads), newest_(newest), base_(base), own_(own) {}

  bool passes() {
    if (reads_.all_names_ && newest_.token_count() != base_.token_count()) return false;
    if (reads_.schema_ && !have_same_indexes(base_, newest_)) return false;
    bool knows_all = reads_.bytes_ <= bytes_max;
    for (const auto& [name, reads] : reads_.indexes_) {
      const auto* before = base_.find_index(name);
      const auto* now = newest_.find_index(name);
      if (before && (!now || *now != *before)) return false;
      if (const auto* used = own_.find_index(name); before && used && *used == *before) {
        indexes_.emplace_back(before, &reads);
      } else {
        knows_all = false;
      }
    }
    return newest_.scan_differences(base_,
                                    [&](entity_kind kind, entity_id id) { return knows_all && !was_read(kind, id); });
  }

 private:
  /// Tries each token under which the transaction may have read a label of `newest`.
  bool under_any_token(token label, function_ref<bool(token)> was_read_as) const {
    if (was_read_as(any_label)) return true;
    if (label < base_.token_count()) return was_read_as(label);
    const auto& name = newest_.token_name(label);
    const auto own = own_.find_token(name);
    return (own != no_token && was_read_as(own)) || (reads_.missing_names_.contains(name) && was_read_as(no_token));
  }

  bool was_read(entity_kind kind, entity_id id) const {
    if (is_marked(reads_.records_.at(static_cast<std::size_t>(kind)), id)) return true;
    const auto before = base_.view(kind, id);
    const auto after = newest_.view(kind, id);
    const bool came_or_went = !before.properties || !after.properties;
    if (came_or_went && reads_.members_.contains({kind, any_label})) return true;
    if (came_or_went || !std::ranges::equal(before.labels, after.labels)) {
      if (kind == entity_kind::node ? is_marked(reads_.shapes_, id) : was_traversed(id)) return true;
      if (was_member(kind, before.labels, after.labels) || was_member(kind, after.labels, before.labels)) return true;
    }
    budget::spend(indexes_.size());
    return std::ranges::any_of(indexes_, [&](const auto& entry) {
      return entry.first->entities == kind && was_searched(*entry.first, *entry.second, before, after);
    });
  }

  bool was_member(entity_kind kind, std::span<const token> labels, std::span<const token> except) const {
    budget::spend(labels.size() * (1 + except.size() / 16));
    const auto was_listed = [&](token t) { return t != any_label && reads_.members_.contains({kind, t}); };
    return std::ranges::any_of(labels, [&](token label) {
      return std::ranges::count(except, label) == 0 && under_any_token(label, was_listed);
    });
  }

  bool was_traversed(entity_id relationship) const {
    const auto* older = base_.relationship(relationship);
    const auto& r = older ? *older : *newest_.relationship(relationship);
    return under_any_token(r.type, [&](token type) {
      const auto was_expanded = [&](entity_id node, direction way) {
        const auto nodes = reads_.neighbours_.find({way, type});
        return nodes != reads_.neighbours_.end() && is_marked(nodes->second, node);
      };
      return was_expanded(r.start, direction::outgoing) || was_expanded(r.end, direction::incoming) ||
             was_expanded(r.start, direction::both) || was_expanded(r.end, direction::both) ||
             reads_.pairs_.contains({r.start, r.end, type});
    });
  }

  static bool was_searched(const index_definition& index, const index_reads& reads, const entity_view& before,
                           const entity_view& after) {
    if (reads.whole) {
      return std::ranges::any_of(index.properties, [&](token key) {
        const auto covered = [&](const entity_view& entity) {
          const auto* found = has_indexed_label(index, entity) ? find(*entity.properties, key) : nullptr;
          return found ? *found : value();
        };
        return !covered(before).is_same(covered(after));
      });
    }
    const auto was_sought = [&](const value& key) {
      budget::spend(reads.ranges.size());
      const auto holds_key = [&](const index_range& range) { return std::is_eq(range.place_of(key)); };
      return !key.is_null() && (reads.keys.contains(key) || std::ranges::any_of(reads.ranges, holds_key));
    };
    const auto old_key = index_key(index, before);
    const auto new_key = index_key(index, after);
    return std::is_neq(order(old_key, new_key)) && (was_sought(old_key) || was_sought(new_key));
  }

  const read_set& reads_;
  const memory_graph& newest_;
  const memory_graph& base_;
  const memory_graph& own_;
  std::vector<std::pair<const index_definition*, const index_reads*>> indexes_;
};

bool read_set::holds_for(const memory_graph& newest, const memory_graph& base, const memory_graph& own) const {
  return newest.is_related_to(base) && validation(*this, newest, base, own).passes();
}

}  // namespace waggle::graph_query
