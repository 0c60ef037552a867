#pragma once
// Builds one block of a column, from earlier blocks and from the rows after them, in resumable steps. One thread at a
// time.
#include "storage/payload/saved_column.hpp"
#include "storage/payload/value_index.hpp"

namespace waggle {

enum class column_kind : std::uint8_t {
  values,
  /// For `values_count`, `is_empty` and `is_null`: the count of each value at the path, or 0 if there is none;
  /// `shape_null` and `shape_null_in_array`.
  shapes,
  /// For `has_id`: the `id_bucket` of each row. It has no path.
  id_buckets,
};
inline constexpr std::string_view shape_null = "null", shape_null_in_array = "true";

/// A short hash as a JSON string; the same for all spellings of a UUID.
std::string id_bucket(std::string_view id);

struct column_key {
  column_kind kind = column_kind::values;
  payload_path path = {};
  tokenizer words = nullptr;
  bool operator==(const column_key&) const = default;
};

struct indexed_rows {
  payload_of_row payload;
  id_of_row id;  ///< may be null
};

class column_builder {
 public:
  /// The block covers `merged`, which end at row `first`, and the rows from there to before `end`. `source` outlives
  /// it.
  column_builder(column_key key, const indexed_rows& source, std::span<const column_block> merged, std::uint32_t first,
                 std::uint32_t end, std::size_t bytes_max);
  column_builder(const column_builder&) = delete;

  /// Before `resume`, which reads the payloads only if `stored` is malformed or has other rows.
  void restore_from(std::string stored) { stored_ = std::move(stored); }
  /// Likewise, if a chunk cannot be read.
  void restore_from(std::shared_ptr<const saved_column> saved) { saved_ = std::move(saved); }
  /// As `value_collector::go_on`. `for_request`: the payloads count as parsed by a request.
  value_collector::state resume(std::chrono::steady_clock::time_point until, std::size_t text_max, bool for_request);
  std::size_t text_bytes() const { return collector_.text_bytes(); }
  /// Once, when it is complete.
  column_block take();

 private:
  /// The payload, or for the other kinds a document with the derived values.
  std::string_view document(std::uint32_t row);
  void append_shapes(const json_value& payload);

  const column_key key_;
  const indexed_rows& source_;
  const std::vector<column_block> merged_;
  const std::uint32_t first_, end_;
  std::size_t next_merged_ = 0;
  bool for_request_ = false;
  std::string stored_, derived_;
  std::shared_ptr<const saved_column> saved_;
  std::size_t next_chunk_ = 0;
  const payload_of_row document_;
  value_collector collector_;
};

}  // namespace waggle
