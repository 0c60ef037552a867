#pragma once
// The reference for the scores of sparse searches.
#include <algorithm>

#include "storage/types.hpp"

namespace waggle {

/// Inner product of two sparse vectors, summed in double by ascending index.
inline float dot_sparse(const sparse_vector& a, const sparse_vector& b) {
  double sum = 0;
  std::size_t i = 0, j = 0;
  const auto a_size = std::min(a.indices.size(), a.values.size());
  const auto b_size = std::min(b.indices.size(), b.values.size());
  while (i < a_size && j < b_size) {
    if (a.indices[i] < b.indices[j]) {
      ++i;
    } else if (b.indices[j] < a.indices[i]) {
      ++j;
    } else {
      sum += static_cast<double>(a.values[i++]) * static_cast<double>(b.values[j++]);
    }
  }
  return static_cast<float>(sum);
}

}  // namespace waggle
