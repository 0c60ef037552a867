#pragma once
// How a reader sees one row, wherever it lives: in a mapped file or in memory. Rows of a source never move and never
// change; a source's seqs ascend strictly with the row number. Const calls: any thread.
#include <cstddef>
#include <cstdint>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include "storage/point_vectors.hpp"
#include "storage/types.hpp"

namespace waggle {

struct document_terms;

/// A sparse vector that somebody else owns.
struct sparse_view {
  std::span<const std::uint32_t> indices;
  std::span<const float> values;
  bool empty() const { return indices.empty(); }
};

/// Valid as long as the source and this object, or a copy of it, live. At least segment_payload_padding bytes are readable behind `payload`.
struct row_fields {
  seq_no seq;
  std::string_view id;
  bool integer_id = false;
  std::string_view payload;
  std::span<const float> vector;  ///< the default one; empty if the point lacks it
  float inverse_norm = 0;  ///< cosine only
  sparse_view sparse;
  point_vectors vectors = {};
  bool vectors_unread = false;                    ///< see `row_parts`
  std::shared_ptr<const void> storage = nullptr;  ///< what was read from a paged segment
};

/// What is read from the disk. Of the other parts, only the sizes may be used. Sparse vectors come with the keys.
enum class row_parts : std::uint8_t { keys, payload, all };

/// A point as a row, without its inverse norm.
inline row_fields fields_of(seq_no seq, const point& p) {
  return {seq, p.id.str(), p.id.integer(), p.payload, p.vector, 0, {p.sparse.indices, p.sparse.values}, point_vectors(p)};
}

/// Where some rows of a run lack the default vector, those of the others lie apart, like a named vector's. No collection has both a
/// default vector and a space without a name.
inline vector_layout default_layout(metric measure, std::size_t dimension) {
  return {vector_kind::dense, measure, datatype::float32, static_cast<std::uint32_t>(dimension)};
}
inline bool is_default_space(std::string_view name, const vector_layout& layout) { return name.empty() && layout.kind == vector_kind::dense; }

class row_source {
 public:
  virtual ~row_source() = default;
  virtual row_fields row(std::size_t number) const = 0;
  virtual row_fields partial_row(std::size_t number, row_parts) const { return row(number); }
  row_fields keys(std::size_t number) const { return partial_row(number, row_parts::keys); }
  /// The numbers of a vector that a partial row has left unread; they may be put into the buffer.
  virtual std::span<const float> read_floats(std::span<const float> unread, std::vector<float>& /*buffer*/) const { return unread; }
  /// The analysed text of a row if the source keeps it, else null (analyse the payload again).
  virtual const document_terms* terms(std::size_t number) const = 0;
};

}  // namespace waggle
