#include "actors/graph/plan_cache.hpp"

namespace waggle {

graph_plan::graph_plan(std::string_view text, const graph_query::graph& g, std::shared_ptr<const graph_schema> indexes,
                       const graph_query::procedure_catalog& procedures, const graph_query::budget_limits& limits)
    : compiled(text, g, procedures, limits),
      schema(std::move(indexes)),
      nodes(g.count(graph_query::entity_kind::node)),
      relationships(g.count(graph_query::entity_kind::relationship)) {}

bool graph_plan::suits(const graph_query::graph& g, const graph_schema* indexes) const {
  const auto similar = [](std::int64_t a, std::int64_t b) { return a <= 2 * b + 8 && b <= 2 * a + 8; };
  return indexes && indexes == schema.get() && similar(nodes, g.count(graph_query::entity_kind::node)) &&
         similar(relationships, g.count(graph_query::entity_kind::relationship));
}

graph_plan_ptr plan_cache::find(std::string_view text) const {
  const std::lock_guard guard(lock_);
  const auto found = plans_.find(text);
  return found == plans_.end() ? nullptr : found->second;
}

void plan_cache::put(std::string_view text, graph_plan_ptr plan) {
  // A plan takes some tens of bytes for each byte of its text.
  constexpr std::size_t plans_max = 256, statement_bytes_max = 8 << 10, text_bytes_max = 64 << 10;
  if (text.size() > statement_bytes_max) return;
  decltype(plans_) evicted;
  const std::lock_guard guard(lock_);
  if (plans_.size() == plans_max || text_bytes_ + text.size() > text_bytes_max) {
    evicted.swap(plans_);
    text_bytes_ = 0;
  }
  if (plans_.insert_or_assign(std::string(text), std::move(plan)).second) text_bytes_ += text.size();
}

void plan_cache::clear() {
  decltype(plans_) evicted;
  const std::lock_guard guard(lock_);
  evicted.swap(plans_);
  text_bytes_ = 0;
}

}  // namespace waggle
