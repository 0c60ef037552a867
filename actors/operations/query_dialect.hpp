#pragma once
// Where the answers of the native API and of Qdrant's differ for the same plan (ADR 0105).
#include <cstdint>

namespace waggle::ops {

enum class query_dialect : std::uint8_t {
  /// A higher score is always better, a score that equals the threshold passes, and ties go by the bytes of the ids.
  native,
  /// A Euclidean or Manhattan score is the distance, a vector search must beat its threshold, and integer ids sort by
  /// value.
  qdrant,
};

}  // namespace waggle::ops
