#include "actors/operations/example_scores.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/work_limit.hpp"

namespace waggle::ops {
namespace {

constexpr float greatest_score = std::numeric_limits<float>::max();

/// Finite, so that sums and differences of similarities are never NaN. Euclidean: the negated square of the distance.
double similarity_to(const vector_scorer& query, const vector_view& row) {
  return std::clamp(-query.distance(row), -greatest_score, greatest_score);
}

/// Maps the real numbers onto (-1, 1).
double sigmoid(double x) { return std::isinf(x) ? std::copysign(1.0, x) : x / (1 + std::abs(x)); }
/// Onto (0, 1).
double scaled_sigmoid(double x) { return (sigmoid(x) + 1) / 2; }

float as_score(double x) { return static_cast<float>(std::clamp<double>(x, -greatest_score, greatest_score)) + 0.0F; }

}  // namespace

float shown_score(const vector_layout& layout, float distance) {
  return as_score(is_distance(layout.measure) ? shown_distance(layout.measure, distance)
                                              : score_of(scoring_metric(layout), distance));
}

example_scorer::example_scorer(const query_step& step) : step_(step) {
  for (const auto& e : step.positive) positive_.emplace_back(vector_view::of(e.vector));
  for (const auto& e : step.negative) negative_.emplace_back(vector_view::of(e.vector));
}

float example_scorer::operator()(const vector_view& row) const {
  work_limit::check();
  switch (step_.what) {
    case query_step::kind::weighted_sum: return weighted_sum(row);
    case query_step::kind::discover: return discovery(row);
    case query_step::kind::context: return context_loss(row);
    default: return best_score(row);
  }
}

float example_scorer::ceiling(std::size_t probe, const vector_view& last) const {
  if (step_.what == query_step::kind::weighted_sum) return weighted_sum(last);
  if (step_.what == query_step::kind::best_score)
    return as_score(scaled_sigmoid(similarity_to(positive_[probe], last)));
  return as_score(static_cast<double>(negative_.size()) + scaled_sigmoid(similarity_to(positive_.back(), last)));
}

float example_scorer::best_score(const vector_view& row) const {
  const auto best = [&row](const std::vector<vector_scorer>& examples) {
    double most = -std::numeric_limits<double>::infinity();
    for (const auto& e : examples) most = std::max(most, similarity_to(e, row));
    return most;
  };
  const double good = best(positive_), bad = best(negative_);
  return as_score(good > bad ? scaled_sigmoid(good) : -scaled_sigmoid(bad));
}

float example_scorer::weighted_sum(const vector_view& row) const {
  double sum = 0;
  for (std::size_t i = 0; i < positive_.size(); ++i) sum += step_.weights[i] * similarity_to(positive_[i], row);
  return as_score(sum);
}

/// The pairs decide the integer part, and the target the fraction.
float example_scorer::discovery(const vector_view& row) const {
  int rank = 0;
  for (std::size_t pair = 0; pair < negative_.size(); ++pair) {
    const double good = similarity_to(positive_[pair], row), bad = similarity_to(negative_[pair], row);
    rank += static_cast<int>(good > bad) - static_cast<int>(good < bad);
  }
  return as_score(rank + scaled_sigmoid(similarity_to(positive_.back(), row)));
}

/// A triplet loss: 0 for a point on the positive side of every pair.
float example_scorer::context_loss(const vector_view& row) const {
  constexpr double margin = std::numeric_limits<float>::epsilon();
  double loss = 0;
  for (std::size_t pair = 0; pair < negative_.size(); ++pair)
    loss += sigmoid(std::min(0.0, similarity_to(positive_[pair], row) - similarity_to(negative_[pair], row) - margin));
  return as_score(loss);
}

}  // namespace waggle::ops
