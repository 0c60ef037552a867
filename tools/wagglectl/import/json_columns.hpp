#pragma once
// A table that is one JSON object with a list for each column, as Chroma's get() gives it, turned into JSON Lines.
// It is read at one place for each column, so memory does not grow with it. One thread at a time.
#include <cstddef>
#include <cstdint>
#include <deque>
#include <memory>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

/// `whole` says that nothing follows the sample.
bool looks_like_json_columns(std::string_view sample, bool whole, const reader_options& options);

class json_columns final : public byte_source {
 public:
  /// Reads the source once to find the columns. `options.reopen` must be set.
  result<void> open(const reader_options& options);
  result<std::size_t> read(char* into, std::size_t capacity) override;

  std::uint64_t rows() const { return rows_; }
  const std::vector<std::string>& notes() const { return notes_; }

 private:
  struct column {
    std::string name;
    std::uint64_t offset = 0;  ///< behind its bracket
    std::uint64_t length = 0;
  };
  struct cursor {
    cursor(std::string member, std::unique_ptr<byte_source> opened)
        : key(std::move(member)), source(std::move(opened)) {}
    std::string key;  ///< JSON, with the colon
    std::unique_ptr<byte_source> source;
    buffered_input in{*source, 16384};
  };

  result<std::vector<column>> find_columns(buffered_input& in);
  result<void> drop_other_lists(std::vector<column>& columns, const reader_options& options);
  result<void> next_row();

  std::deque<cursor> cursors_;
  std::vector<std::string> left_out_;
  std::vector<std::string> notes_;
  std::uint64_t rows_ = 0;
  std::uint64_t rows_read_ = 0;
  std::string row_;
  std::size_t row_given_ = 0;  ///< bytes
  std::string value_;
};

}  // namespace waggle::ctl
