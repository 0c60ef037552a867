#pragma once
// A text in the place of a vector, as Qdrant's `Document`. inference.hpp makes the vector. Pure; any thread.
#include <cstddef>
#include <string>

namespace waggle::ops {

struct document {
  std::string text;
  std::string model;    ///< `Qdrant/bm25`, or the name or model of an embedding provider
  std::string options;  ///< a JSON object, or ""
};

/// A vector that a point of a write still lacks.
struct point_document {
  std::size_t place = 0;  ///< of the point in the request
  std::string vector;     ///< the name, as the collection's `vector_catalog` has it
  document source;
};

}  // namespace waggle::ops
