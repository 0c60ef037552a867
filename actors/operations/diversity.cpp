#include "actors/operations/diversity.hpp"

#include <algorithm>
#include <limits>

#include "actors/operations/example_scores.hpp"
#include "base/work_limit.hpp"

namespace waggle::ops {

std::vector<scored_point> pick_diverse(std::vector<scored_point> candidates, const vector_view& query,
                                       const vector_target& target, double diversity, std::size_t limit) {
  struct waiting_point {
    scored_point* point;
    double relevance;
    double redundancy = std::numeric_limits<float>::lowest();
  };
  const auto similarity = [&target](const vector_scorer& to, const scored_point& p) -> double {
    return -to.distance(target.of(p.row).value());
  };
  const vector_scorer asked(query);
  std::vector<waiting_point> waiting;
  waiting.reserve(candidates.size());
  for (auto& p : candidates) waiting.push_back({&p, similarity(asked, p)});

  const auto gain = [diversity](const waiting_point& w) {
    return (1 - diversity) * w.relevance - diversity * w.redundancy;
  };
  std::vector<scored_point> picked;
  for (auto next = waiting.begin(); next != waiting.end(); next = std::ranges::max_element(waiting, {}, gain)) {
    picked.push_back(std::move(*next->point));
    if (picked.size() >= limit) break;
    waiting.erase(next);
    const vector_scorer last(target.of(picked.back().row).value());
    for (auto& w : waiting) {
      work_limit::check();
      w.redundancy = std::max(w.redundancy, similarity(last, *w.point));
    }
  }
  return picked;
}

}  // namespace waggle::ops
