#include "graph_query/store/rebase.hpp"

#include <algorithm>

#include "graph_query/budget.hpp"

namespace waggle::graph_query {
namespace {

class change_replay {
 public:
  change_replay(const transaction_work& work, memory_graph& target) : work_(work), target_(target) {}

  void drop_indexes() {
    for (const auto* index : work_.base.indexes())
      if (!is_in(work_.own, *index)) target_.drop_index(index->name);
  }

  void copy_entities() {
    for (const auto id : work_.changes.nodes) copy(entity_kind::node, id, work_.own.node(id));
    for (const auto id : work_.changes.relationships) copy(entity_kind::relationship, id, work_.own.relationship(id));
  }

  void add_indexes() {
    for (const auto* index : work_.own.indexes()) {
      if (is_in(work_.base, *index)) continue;
      auto added = *index;
      if (added.label != no_token) translate(added.label);
      for (auto& label : added.more_labels) translate(label);
      for (auto& key : added.properties) translate(key);
      target_.add_index(std::move(added));
    }
  }

 private:
  static bool is_in(const graph& g, const index_definition& index) {
    const auto* found = g.find_index(index.name);
    return found && *found == index;
  }

  void translate(token& t) {
    if (t >= work_.base.token_count()) t = target_.intern(work_.own.token_name(t));
  }
  void translate_labels(node_record& record) {
    for (auto& label : record.labels) translate(label);
  }
  void translate_labels(relationship_record& record) { translate(record.type); }

  template <class Record>
  void copy(entity_kind kind, entity_id id, const Record* changed) {
    budget::spend();
    if (!changed) return target_.erase(kind, id);
    auto record = *changed;
    translate_labels(record);
    for (auto& p : record.properties) translate(p.key);
    std::ranges::sort(record.properties, {}, &property::key);
    target_.put(id, std::move(record));
  }

  const transaction_work& work_;
  memory_graph& target_;
};

}  // namespace

std::unique_ptr<memory_graph> rebase(const transaction_work& work, const std::shared_ptr<const memory_graph>& newest) {
  if (!work.reads.holds_for(*newest, work.base, work.own)) return nullptr;
  auto merged = memory_graph::fork(newest);
  change_replay replay(work, *merged);
  if (work.changes.indexes) replay.drop_indexes();
  replay.copy_entities();
  if (work.changes.indexes) replay.add_indexes();
  // Two that each add the same key have not read each other's. Run again, the second fails or finds the first.
  const auto is_violated = [&](const index_definition* index) {
    return index->unique && merged->has_duplicates(index->name);
  };
  return std::ranges::any_of(merged->indexes(), is_violated) ? nullptr : std::move(merged);
}

}  // namespace waggle::graph_query
