#pragma once
// An array in a .npy, .npz or HDF5 file, read row by row with bounded memory. One thread at a time.
#include <cstddef>
#include <cstdint>
#include <string>
#include <vector>

#include "base/error.hpp"

namespace waggle::ctl {

inline constexpr std::size_t array_block_bytes = std::size_t{8} << 20;  ///< read at once where rows are not contiguous
inline constexpr std::size_t arrays_max = 1024;                         ///< in one file

struct array_info {
  enum class element : std::uint8_t { number, integer, boolean, text, other };
  std::string name;
  std::vector<std::uint64_t> shape;
  element kind = element::other;
  std::string type;  ///< for the user: "float16", or why the array cannot be read

  bool is_matrix() const { return shape.size() == 2 && kind != element::text && kind != element::other; }
};

/// Rows must be asked for in ascending order.
class stored_array {
 public:
  stored_array() = default;
  virtual ~stored_array() = default;
  stored_array(const stored_array&) = delete;
  stored_array& operator=(const stored_array&) = delete;

  const array_info& info() const { return info_; }
  /// Of a matrix with 1 to limits::dimension_max columns.
  virtual result<void> read_row(std::uint64_t row, std::vector<float>& out) = 0;
  /// Of an array with one dimension: a text as it is, anything else as JSON.
  virtual result<std::string> read_item(std::uint64_t row) = 0;

 protected:
  array_info info_;
};

}  // namespace waggle::ctl
