#include "storage/index/vector_scorer.hpp"

#include <limits>

#include "base/work_limit.hpp"

namespace waggle {

vector_scorer::vector_scorer(const vector_view& query) : query_(query) {
  const std::size_t dimension = query.layout.dimension;
  for (std::size_t at = 0; dimension != 0 && at < query.values.size(); at += dimension)
    parts_.emplace_back(query.layout.measure, query.values.subspan(at, dimension));
}

template <class Visit>
void vector_scorer::each_shared(const vector_view& to, Visit visit) const {
  for (std::size_t q = 0, x = 0; q < query_.indices.size() && x < to.indices.size();) {
    const auto asked = query_.indices[q], stored = to.indices[x];
    if (asked == stored) visit(query_.values[q], to.values[x]);
    q += static_cast<std::size_t>(asked <= stored);
    x += static_cast<std::size_t>(stored <= asked);
  }
}

bool vector_scorer::overlaps(const vector_view& to) const {
  bool any = query_.layout.kind != vector_kind::sparse;
  each_shared(to, [&any](float, float) { any = true; });
  return any;
}

float vector_scorer::distance(const vector_view& to) const {
  constexpr double most = std::numeric_limits<float>::max();
  const auto& layout = query_.layout;
  double sum = 0;
  if (layout.kind == vector_kind::sparse) {
    each_shared(to, [&sum](double a, double b) { sum -= a * b; });
    return static_cast<float>(std::clamp(sum, -most, most));
  }
  vector_block block{to.values.data(), to.values.size() / layout.dimension, layout.dimension, to.inverse_norm,
                     layout.measure};
  if (layout.measure == metric::cosine && block.inverse_norms == nullptr) {
    inverse_norms_.resize(block.count);
    for (std::size_t i = 0; i < block.count; ++i) inverse_norms_[i] = inverse_norm({block.row(i), block.dimension});
    block.inverse_norms = inverse_norms_.data();
  }
  distances_.resize(block.count);
  for (const auto& part : parts_) {
    if (layout.kind == vector_kind::multi) work_limit::check();
    distances_to(block, part, nullptr, block.count, distances_.data());
    sum += std::clamp<double>(*std::min_element(distances_.begin(), distances_.end()), -most, most);
  }
  return static_cast<float>(std::clamp(sum, -most, most));
}

}  // namespace waggle
