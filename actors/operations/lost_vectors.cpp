#include "actors/operations/lost_vectors.hpp"

#include <algorithm>
#include <variant>

#include "storage/apply/lost_points.hpp"
#include "storage/payload/filter_tree.hpp"

namespace waggle::ops {
namespace {
bool asks_about_vectors(const filter_clauses* clauses) {
  if (clauses == nullptr) return false;
  const auto asks = [](const filter_condition& one) {
    const auto* group = std::get_if<group_condition>(&one);
    return group ? asks_about_vectors(group->clauses.get()) : std::holds_alternative<vector_condition>(one);
  };
  for (const auto* list : {&clauses->must, &clauses->should, &clauses->must_not, &clauses->min_should})
    if (std::ranges::any_of(*list, asks)) return true;
  return false;
}
}  // namespace

result<void> check_lost_vectors(call_context& scope, shard_view::views views, bool needs_vectors,
                                const filter* accept) {
  std::uint64_t lost = 0;
  for (const auto& view : views) lost += view->live().lost;
  if (lost == 0 && shard_view::line_of(views) == nullptr) return {};
  scope.set_needs_vectors(needs_vectors || (accept != nullptr && asks_about_vectors(accept->clauses())));
  if (lost != 0 && !scope.goes_on_without(lost)) return vectors_are_lost();
  return {};
}

}  // namespace waggle::ops
