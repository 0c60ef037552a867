#pragma once
// The .npy format, versions 1 to 3: floats, integers, booleans and strings, in either byte order, in C or Fortran
// order. Source: numpy/lib/format.py. One thread at a time.
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/stored_array.hpp"

namespace waggle::ctl {

class npy_array : public stored_array {
 public:
  /// `in` stands at the start of the .npy data, and must outlive this.
  npy_array(buffered_input& in, std::string name) : in_(in) { info_.name = std::move(name); }
  /// Reads the header. An array of a type that cannot be read is of the kind `other`.
  result<void> open();
  result<void> read_row(std::uint64_t row, std::vector<float>& out) override;
  result<std::string> read_item(std::uint64_t row) override;

 private:
  using convert_row = void (*)(const char* bytes, std::size_t n, float* out);
  result<void> parse_header(std::string_view header);
  void parse_type(std::string_view descr);
  /// Puts the row's `count` elements into bytes_, in this machine's byte order.
  result<void> fetch(std::uint64_t row, std::size_t count);
  result<void> fetch_contiguous(std::uint64_t row);
  result<void> load_block(std::uint64_t row, std::size_t columns);
  failure cut_off() const;
  /// An array without dimensions has one item.
  std::uint64_t rows() const { return info_.shape.empty() ? 1 : info_.shape[0]; }

  buffered_input& in_;
  std::uint64_t data_offset_ = 0;
  char code_ = 0;          ///< NumPy's letter for the kind
  std::size_t width_ = 0;  ///< bytes of one element
  bool big_endian_ = false;
  bool fortran_order_ = false;
  convert_row convert_ = nullptr;
  std::vector<char> bytes_;
  // In Fortran order, some rows of each column are read at a time.
  std::unique_ptr<byte_source> copy_;  ///< of the data, if the source cannot seek
  std::vector<char> block_;
  std::uint64_t block_first_ = 0;
  std::size_t block_rows_ = 0;
};

}  // namespace waggle::ctl
