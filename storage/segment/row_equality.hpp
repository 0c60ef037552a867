#pragma once
// Compares rows of any sources. Pure; any thread.
#include <algorithm>

#include "storage/segment/row_source.hpp"

namespace waggle {

inline bool have_same_id_and_vectors(const row_fields& a, const row_fields& b) {
  return a.id == b.id && a.integer_id == b.integer_id && std::ranges::equal(a.vector, b.vector) &&
         std::ranges::equal(a.sparse.indices, b.sparse.indices) &&
         std::ranges::equal(a.sparse.values, b.sparse.values) && a.vectors.copy_named() == b.vectors.copy_named();
}

}  // namespace waggle
