#include "actors/operations/distance_matrix.hpp"

#include <algorithm>

#include "actors/operations/example_scores.hpp"
#include "base/work_limit.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {

result<distance_matrix> sample_distances(shard_view::views shards, const matrix_request& request) {
  query_step sampling;
  sampling.what = query_step::kind::sample;
  sampling.accept = request.accept;
  sampling.limit = std::min(request.sample, shard_view::count(shards, nullptr));
  if (sampling.limit < 2) return distance_matrix{};
  if (const auto fits = check_vectors_held("sample", sampling.limit, request.target.space.layout.dimension); !fits)
    return fits.error();
  if (sampling.limit * std::min(request.neighbours, sampling.limit - 1) > matrix_entries_max)
    return failure::validation("limit", "times `sample` exceeds 1,000,000 distances; lower one of them");
  auto sample = query_run(shards, {.vectors = true}).run(sampling);
  if (!sample) return sample.error();
  std::erase_if(*sample, [&](const scored_point& p) { return !request.target.of(p.row); });
  if (sample->size() < 2) return distance_matrix{};

  distance_matrix matrix{std::move(*sample), {}};
  auto& points = matrix.points;
  std::ranges::sort(points, [](const auto& a, const auto& b) { return place_of(a.row) < place_of(b.row); });
  read_vectors(points);
  const auto& target = request.target;
  std::vector<std::pair<float, std::uint32_t>> others;
  for (std::uint32_t row = 0; row < points.size(); ++row) {
    const vector_scorer from(target.of(points[row].row).value());
    others.clear();
    for (std::uint32_t column = 0; column < points.size(); ++column) {
      work_limit::check();
      const auto to = target.of(points[column].row).value();
      if (column != row && from.overlaps(to)) others.emplace_back(from.distance(to), column);
    }
    const auto kept = static_cast<std::ptrdiff_t>(std::min(request.neighbours, others.size()));
    std::partial_sort(others.begin(), others.begin() + kept, others.end());
    for (const auto& [distance, column] : std::span(others).first(kept))
      matrix.entries.push_back({row, column, shown_score(target.space.layout, distance)});
  }
  return matrix;
}

}  // namespace waggle::ops
