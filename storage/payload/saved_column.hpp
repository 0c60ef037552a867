#pragma once
// A declared payload index as an index file holds it (docs/internals/formats/index-file.md): its values in order, each
// with its rows, cut into chunks. A lookup reads only the chunks that may have its values. Immutable; any thread.
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/codec.hpp"
#include "base/function_ref.hpp"
#include "storage/payload/declared_index.hpp"
#include "storage/payload/value_column.hpp"

namespace waggle {

/// Equal for lists that declare the same columns.
std::string signature_of(std::span<const declared_index> indexes);

class saved_column {
 public:
  struct chunk {
    std::string first_value;
    std::uint64_t offset = 0, size = 0;
    std::uint32_t checksum = 0;
  };
  /// None if the bytes are gone, or differ from the checksum. May wait for the disk.
  using chunk_reader = std::function<std::optional<std::string>(const chunk&)>;

  /// `append` stores a chunk, and returns its offset.
  static void write(const declared_index& index, const value_column& column, byte_writer& directory,
                    function_ref<std::uint64_t(std::string_view)> append);
  /// Of no use unless `directory` is ok afterwards.
  saved_column(byte_reader& directory, std::uint32_t rows, chunk_reader read);

  bool is_of(const payload_path& key, const tokenizer& words) const;
  std::size_t chunks() const { return chunks_.size(); }
  /// False if the chunk cannot be read; `to` may then have a part of it.
  bool restore(std::size_t number, value_collector& to) const;
  /// After the last chunk.
  void finish(value_collector& to) const { to.finish_restore(with_values_, several_strings_); }
  /// A column that has only these values, or with `prefixes` those that begin so. Null if a chunk cannot be read.
  std::shared_ptr<const value_column> excerpt(const tokenizer& words, std::vector<std::string> values,
                                              bool prefixes) const;
  std::size_t bytes() const { return bytes_; }

 private:
  bool restore(std::size_t number, value_collector& to, function_ref<bool(std::string_view)> wanted) const;

  std::uint32_t rows_;
  chunk_reader read_;
  payload_path path_;
  std::string tokenizer_name_;
  bool several_strings_ = false;
  row_bits with_values_;
  std::vector<chunk> chunks_;
  std::size_t bytes_ = 0;
};

using saved_columns = std::vector<std::shared_ptr<const saved_column>>;

}  // namespace waggle
