#pragma once
// The model `Qdrant/bm25`: a text as a sparse vector whose indices are hashes of its tokens. The vectors are stored and
// are exchanged with Qdrant, so tokens, hashes and weights must never change. Immutable; any thread.
#include <cstdint>
#include <memory>
#include <string_view>

#include "storage/text_analyzer.hpp"
#include "storage/vector_space.hpp"

namespace waggle {

class bm25_vectors {
 public:
  /// `options`: a JSON object, or "" for the defaults. A failure names the option.
  static result<bm25_vectors> make(std::string_view options);

  /// A document's tokens get BM25's term frequency factor, and a query's get 1. Obeys the `work_limit`.
  result<named_vector> embed(std::string_view utf8, text_analyzer::input kind) const;

 private:
  bm25_vectors() = default;
  result<void> read_weights(const json_value& options);

  std::shared_ptr<const text_analyzer> analyzer_;
  double k_ = 1.2, b_ = 0.75, average_length_ = 256;
  std::uint64_t shortest_prefix_ = 1;  ///< in code points
};

}  // namespace waggle
