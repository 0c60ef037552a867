#pragma once
// The arrays that scipy.sparse.save_npz writes, as one matrix that is read row by row. One thread at a time.
#include <cstddef>
#include <cstdint>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include "tools/wagglectl/import/stored_array.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {

/// Of a matrix that is not stored by rows, and so is sorted in memory.
inline constexpr std::uint64_t unordered_entries_max = std::uint64_t{8} << 20;

class sparse_matrix final : public stored_array {
 public:
  /// Takes its parts out of `arrays`. Null if they have none, or also a dense matrix.
  static result<std::unique_ptr<sparse_matrix>> take_from(std::vector<std::unique_ptr<stored_array>>& arrays);

  /// Rows must be asked for in ascending order. The values of an index that is stored twice are added, as in SciPy.
  result<void> read_entries(std::uint64_t row, sparse_entries& out);
  result<void> read_row(std::uint64_t row, std::vector<float>& out) override;
  result<std::string> read_item(std::uint64_t row) override;

 private:
  struct entry {
    std::uint32_t row = 0;
    std::uint32_t column = 0;
    float value = 0;
  };

  result<void> open();
  /// An item of an integer array, which must be below `end`.
  result<std::uint64_t> index_at(const std::string& part, std::uint64_t at, std::uint64_t end);
  result<float> value_at(std::uint64_t at);
  result<void> load_unordered(bool by_columns);
  result<void> read_stored_row(std::uint64_t row, sparse_entries& out);

  std::map<std::string, std::unique_ptr<stored_array>> parts_;
  std::uint64_t entries_ = 0;
  bool by_rows_ = true;
  std::uint64_t next_row_ = 0;    ///< behind the one that was read last; 0 before the first
  std::uint64_t next_entry_ = 0;  ///< where that row begins
  std::vector<entry> sorted_;     ///< unless it is stored by rows
};

}  // namespace waggle::ctl
