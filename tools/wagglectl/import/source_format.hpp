#pragma once
// The formats of import sources, and how they are told apart. Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "tools/wagglectl/import/buffered_input.hpp"

namespace waggle::ctl {

/// `jsonl` includes JSON arrays, and `csv` every separator.
enum class source_format : std::uint8_t {
  jsonl,
  csv,
  tsv,
  postgres,
  fvecs,
  bvecs,
  npy,
  npz,
  hdf5,
  parquet,
  word2vec,
  documents
};

/// What --format takes, "auto" first.
std::vector<std::string> format_names();
std::string_view format_name(source_format format);
std::optional<source_format> format_by_name(std::string_view name);
/// By the file name's ending in any letter case, before that of a compression.
std::optional<source_format> format_by_ending(std::string_view path);
bool is_text_format(source_format format);

/// The format that `name` gives, or else the magic bytes or the ending; none if only the text can tell. Fails for the
/// magic bytes of a format that cannot be imported, and says how to convert it.
result<std::optional<source_format>> evident_format(std::string_view name, std::string_view path, buffered_input& in);
/// The evident format, or else what the text in `in` looks like.
result<source_format> choose_format(std::string_view name, std::string_view path, buffered_input& in);

}  // namespace waggle::ctl
