#pragma once
// The distance from one query to single vectors of any kind: dense, sparse, or multivectors by MaxSim (Khattab and
// Zaharia, 2020). One thread at a time.
#include "storage/index/vector_block.hpp"
#include "storage/point_vectors.hpp"

namespace waggle {

class vector_scorer {
 public:
  /// `query` is well-formed for its layout, and outlives the scorer.
  explicit vector_scorer(const vector_view& query);

  /// Smaller is closer, as in `distances_to`. Of a multivector: the sum, over the query's vectors, of the least
  /// distance. `to` has the query's layout. Calls `work_limit::check` for a multivector.
  float distance(const vector_view& to) const;

  /// False only for sparse vectors that share no index.
  bool overlaps(const vector_view& to) const;

 private:
  /// Calls visit(query's value, its value) for each shared index, ascending.
  template <class Visit>
  void each_shared(const vector_view& to, Visit visit) const;

  vector_view query_;
  std::vector<prepared_query> parts_;
  mutable std::vector<float> inverse_norms_, distances_;
};

/// The metric by which such distances become scores: a sum of cosines is not bounded by 1.
inline metric scoring_metric(const vector_layout& layout) {
  return layout.kind == vector_kind::multi && layout.measure == metric::cosine ? metric::dot : layout.measure;
}

}  // namespace waggle
