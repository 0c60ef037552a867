#pragma once
// Reads the values of one found row from the payload indexes that its segment has already. It builds none: a few
// candidates do not pay for that. One thread.
#include <optional>
#include <span>

#include "storage/payload/value_column.hpp"
#include "storage/segment/row_source.hpp"

namespace waggle {

class row_run;

class indexed_values {
 public:
  struct found {
    std::shared_ptr<const value_column> column;
    std::span<const std::uint32_t> ordinals;  ///< distinct, and not in the payload's order
  };

  /// `run` is null for a row of another node.
  indexed_values(const row_run* run, seq_no row) : run_(run), seq_(row) {}
  /// None: no index of the key covers the row.
  std::optional<found> at(const payload_path& key);

 private:
  const row_run* run_;
  seq_no seq_;
  std::optional<std::size_t> row_;
};

}  // namespace waggle
