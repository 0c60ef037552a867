#include "tools/wagglectl/graph/graph_check.hpp"

namespace waggle::ctl {

void graph_check::see(const graph_record& record) {
  if (!record.problem.empty()) {
    rejects_seen_ = true;
  } else if (record.kind == entity_kind::relationship) {
    for (const auto* end : {&record.start, &record.end})
      if (!ids_.contains(*end)) missing_.insert(*end);
  } else {
    const bool is_first = record.id.empty() || ids_.try_emplace(record.id, node_entry{record.place, nodes_}).second;
    nodes_ += is_first ? 1 : 0;
    rejects_seen_ = rejects_seen_ || !is_first;
  }
}

outcome<void> graph_check::compare(graph_client* graph) {
  std::erase_if(missing_, [this](const std::string& id) { return ids_.contains(id); });
  if (create_nodes_) implied_.insert(missing_.begin(), missing_.end());
  if (graph) {
    std::vector<std::string_view> all(missing_.begin(), missing_.end());
    for (const auto& entry : ids_) all.emplace_back(entry.first);
    const auto found = graph->existing(all);
    if (!found) return found.error();
    for (const auto& id : *found) {
      const auto entry = ids_.find(id);
      if (entry != ids_.end()) entry->second.in_graph = true;
      if (entry != ids_.end() || implied_.contains(id)) ++existing_;
      missing_.erase(id);
    }
  }
  if (create_nodes_) missing_.clear();
  return {};
}

std::string graph_check::problem_of(const graph_record& record) const {
  if (!record.problem.empty() || !has_rejects()) return record.problem;
  if (record.kind == entity_kind::relationship) {
    for (const auto* end : {&record.start, &record.end})
      if (missing_.contains(*end))
        return std::string("its ") + (end == &record.start ? "start " : "end ") + *end +
               " is not the id of a node in the files, nor the property _id of one in the graph; set _id on nodes that "
               "Cypher made, or add --create-nodes for new ones";
    return "";
  }
  const auto entry = ids_.find(record.id);
  if (entry == ids_.end() || entry->second.place == record.place) return "";
  const auto& first = entry->second.place;
  return "its id " + record.id + " is that of " + first.text() +
         (first.file == record.place.file ? "" : "; give each file an id space, as in --nodes 'Person(people)=FILE'");
}

graph_check::node_match graph_check::find_nodes(std::uint64_t begin, std::uint64_t end, bool in_graph) const {
  node_match match;
  std::uint64_t lowest = end;
  for (const auto& [id, entry] : ids_) {
    if (entry.in_graph != in_graph || entry.number < begin || entry.number >= end) continue;
    ++match.count;
    if (entry.number >= lowest) continue;
    lowest = entry.number;
    match.first = id + " of " + entry.place.text();
  }
  return match;
}

}  // namespace waggle::ctl
