#include "actors/operations/diversity.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/work_limit.hpp"
#include "storage/index/vector_scorer.hpp"

namespace waggle::ops {
namespace {

scored_points points_at(scored_points& candidates, const std::vector<std::size_t>& places) {
  scored_points picked;
  picked.reserve(places.size());
  for (const auto place : places) picked.push_back(std::move(candidates[place]));
  return picked;
}

}  // namespace

std::vector<std::size_t> pick_diverse(std::span<const double> relevance, const pair_similarity& similarity,
                                      double diversity, std::size_t limit) {
  struct waiting_point {
    std::size_t place;
    double redundancy = std::numeric_limits<float>::lowest();
  };
  std::vector<waiting_point> waiting;
  waiting.reserve(relevance.size());
  for (std::size_t place = 0; place < relevance.size(); ++place) waiting.push_back({place});

  const auto gain = [&](const waiting_point& w) {
    return (1 - diversity) * relevance[w.place] - diversity * w.redundancy;
  };
  std::vector<std::size_t> picked;
  for (auto next = waiting.begin(); next != waiting.end(); next = std::ranges::max_element(waiting, {}, gain)) {
    picked.push_back(next->place);
    if (picked.size() >= limit) break;
    waiting.erase(next);
    for (auto& w : waiting) {
      work_limit::check();
      w.redundancy = std::max(w.redundancy, similarity(w.place, picked.back()));
    }
  }
  return picked;
}

double redundancy_of(std::span<const float> a, std::span<const float> b) {
  if (a.size() != b.size()) return 0;
  double dot = 0, aa = 0, bb = 0;
  for (std::size_t i = 0; i < a.size(); ++i) {
    dot += static_cast<double>(a[i]) * b[i];
    aa += static_cast<double>(a[i]) * a[i];
    bb += static_cast<double>(b[i]) * b[i];
  }
  return dot > 0 ? dot / std::sqrt(aa * bb) : 0;
}

scored_points diversify_near(scored_points candidates, const vector_view& query, const vector_target& target,
                             double diversity, std::size_t limit) {
  const vector_scorer asked(query);
  std::vector<vector_view> vectors;
  std::vector<double> relevance;
  for (const auto& point : candidates) {
    vectors.push_back(target.of(point.row).value());
    relevance.push_back(-asked.distance(vectors.back()));
  }
  std::optional<vector_scorer> scorer;
  std::size_t prepared = vectors.size();
  const auto similarity = [&](std::size_t from, std::size_t to) -> double {
    // Only MaxSim has a direction. Otherwise the pick is prepared once for all candidates.
    if (query.layout.kind != vector_kind::multi) std::swap(from, to);
    if (prepared != from) scorer.emplace(vectors[from]);
    prepared = from;
    return -scorer->distance(vectors[to]);
  };
  return points_at(candidates, pick_diverse(relevance, similarity, diversity, limit));
}

scored_points diversify_ranked(scored_points candidates, const vector_target& target, double diversity,
                               std::size_t limit) {
  if (candidates.empty()) return candidates;
  const double low = candidates.back().score, range = candidates.front().score - low;
  std::vector<std::span<const float>> vectors;
  std::vector<double> relevance;
  for (const auto& point : candidates) {
    const auto stored = target.of(point.row);
    vectors.push_back(stored ? stored->values : std::span<const float>());
    relevance.push_back(range > 0 ? (point.score - low) / range : 1);
  }
  const auto similarity = [&vectors](std::size_t a, std::size_t b) { return redundancy_of(vectors[a], vectors[b]); };
  return points_at(candidates, pick_diverse(relevance, similarity, diversity, limit));
}

}  // namespace waggle::ops
