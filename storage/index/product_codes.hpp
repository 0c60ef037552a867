#pragma once
// Product quantization (Jégou, Douze & Schmid, 2011): a row, turned (`rotation`) and of unit length for cosine, is cut into parts, and each part is
// the number of the nearest of 256 centroids. Finding those takes seconds, so unlike other codes these lie in the segment's file:
//
//   f32 × dimension × 256   each dimension of all centroids of its part
//   u8 × rows × parts       part p has the dimensions from p * dimension / parts on
#include <atomic>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "storage/index/rotation.hpp"
#include "storage/index/vector_block.hpp"

namespace waggle {

class product_codes final : public row_codes {
 public:
  /// One for 4 dimensions until they fill a cache line; of more than 1024 dimensions one for 16.
  static std::size_t parts_for(std::size_t dimension);
  /// The bytes to store for a block that has rows. Long and CPU-bound. Errors: shutting_down (cancelled), internal_error.
  static result<std::string> encode(const vector_block& block, const std::atomic<bool>& cancel);
  /// Whether `stored` has the size for such a block. Whatever else it says, distances are numbers.
  static bool fits(std::string_view stored, const vector_block& block);

  /// `stored` fits, is aligned for floats, and outlives this.
  product_codes(std::string_view stored, std::size_t dimension);

  std::unique_ptr<row_distances> distances_from(const prepared_query& query) const override;
  std::size_t row_bytes() const override { return parts_; }
  std::size_t bytes() const override { return rotation_.bytes(); }
  std::size_t reach() const override { return 2; }

 private:
  std::size_t parts_;
  const float* centroids_;
  const std::uint8_t* codes_;
  rotation rotation_;
};

}  // namespace waggle
