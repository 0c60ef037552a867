#include "tools/wagglectl/import/source_format.hpp"

#include <array>

#include "base/names.hpp"
#include "tools/wagglectl/import/csv_dialect.hpp"
#include "tools/wagglectl/import/json_splitter.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/word_vector_reader.hpp"

namespace waggle::ctl {
namespace {
using std::string_view_literals::operator""sv;

struct format_row {
  source_format format;
  std::string_view name;
  std::array<std::string_view, 7> endings;
  std::string_view magic;
};
constexpr format_row formats[] = {
    {source_format::jsonl, "jsonl", {".jsonl", ".ndjson", ".json"}, {}},
    {source_format::jsonl, "json", {}, {}},
    {source_format::csv, "csv", {".csv", ".tsv", ".tab", ".psv"}, {}},
    {source_format::tsv, "tsv", {}, {}},
    {source_format::postgres, "postgres", {}, {}},
    {source_format::fvecs, "fvecs", {".fvecs"}, {}},
    {source_format::bvecs, "bvecs", {".bvecs"}, {}},
    {source_format::npy, "npy", {".npy"}, "\x93NUMPY"},
    {source_format::npz, "npz", {".npz"}, "PK\x03\x04"},
    {source_format::hdf5, "hdf5", {".hdf5", ".h5", ".hdf"}, "\x89HDF\r\n\x1a\n"},
    {source_format::parquet, "parquet", {".parquet", ".pq"}, "PAR1"},
    {source_format::word2vec, "word2vec", {}, {}},
    {source_format::word2vec, "glove", {}, {}},
    {source_format::documents, "documents", {".txt", ".text", ".md", ".markdown", ".mdx", ".rst", ".adoc"}, {}},
};

struct foreign_format {
  std::string_view magic;
  std::string_view advice;
};
constexpr foreign_format foreign_formats[] = {
    {"\xfd\x37zXZ\0"sv, "compressed with xz; unpack it with `xz -d`, or pipe it from `xzcat`"},
    {"BZh91AY&SY", "compressed with bzip2; unpack it with `bzip2 -d`, or pipe it from `bzcat`"},
    {"\xd0\xcf\x11\xe0", "an Excel or Word file; save it as CSV or text"},
    {"%PDF-", "a PDF file; extract its text, for example with `pdftotext`"},
    {"SQLite format 3\0"sv, "an SQLite database; write a table as CSV with `sqlite3 -csv -header`"},
    {"ARROW1\0"sv, "an Arrow (Feather) file; save it as Parquet"},
    {"\x80\x04\x95", "a Python pickle; save the data as Parquet, JSON Lines or .npy"},
    {"\x80\x05\x95", "a Python pickle; save the data as Parquet, JSON Lines or .npy"},
    {"version https://git-lfs", "a Git LFS pointer; fetch the file with `git lfs pull`"},
};

std::string uncompressed_name(std::string_view path) {
  std::string name = lower_ascii(path);
  for (const std::string_view ending : {".gz", ".gzip", ".zst", ".zstd"})
    if (name.ends_with(ending)) return name.substr(0, name.size() - ending.size());
  return name;
}

std::optional<source_format> format_by_magic(std::string_view head) {
  // A CSV header may begin with these letters; in Parquet a Thrift field or compressed bytes follow them.
  if (head.starts_with("PAR1") && head.size() > 4 && head[4] >= ' ') return std::nullopt;
  for (const auto& row : formats)
    if (!row.magic.empty() && head.starts_with(row.magic)) return row.format;
  return std::nullopt;
}
}  // namespace

std::vector<std::string> format_names() {
  std::vector<std::string> names{"auto"};
  for (const auto& row : formats) names.emplace_back(row.name);
  return names;
}

std::string_view format_name(source_format format) {
  for (const auto& row : formats)
    if (row.format == format) return row.name;
  return "";
}

std::optional<source_format> format_by_name(std::string_view name) {
  for (const auto& row : formats)
    if (name == row.name) return row.format;
  return std::nullopt;
}

std::optional<source_format> format_by_ending(std::string_view path) {
  const std::string name = uncompressed_name(path);
  for (const auto& row : formats)
    for (const auto ending : row.endings)
      if (!ending.empty() && name.ends_with(ending)) return row.format;
  return std::nullopt;
}

bool is_text_format(source_format format) {
  return format == source_format::jsonl || format == source_format::csv || format == source_format::tsv ||
         format == source_format::postgres || format == source_format::word2vec || format == source_format::documents;
}

result<std::optional<source_format>> evident_format(std::string_view name, std::string_view path, buffered_input& in) {
  if (const auto named = format_by_name(name)) return named;
  if (name != "auto") return failure(ec::validation_error, "Unknown format '" + std::string(name) + "'");
  const auto head = in.peek(32);
  if (!head) return head.error();
  for (const auto& row : foreign_formats)
    if (head->starts_with(row.magic)) return failure(ec::validation_error, "The source is " + std::string(row.advice));
  if (const auto format = format_by_magic(*head)) return format;
  // Tables and JSON are often saved as .txt.
  if (uncompressed_name(path).ends_with(".txt")) return std::optional<source_format>();
  return format_by_ending(path);
}

result<source_format> choose_format(std::string_view name, std::string_view path, buffered_input& in) {
  const auto evident = evident_format(name, path, in);
  if (!evident) return evident.error();
  if (*evident) return **evident;
  const auto head = in.peek(buffered_input::buffer_bytes);
  if (!head) return head.error();
  const std::string_view text = without_bom(*head);
  if (looks_like_json(text)) return source_format::jsonl;
  const auto vectors = count_vector_lines(text, head->size() < buffered_input::buffer_bytes);
  if (vectors != vector_lines::all && looks_like_table(text)) return source_format::csv;
  if (vectors != vector_lines::few) return source_format::word2vec;
  if (format_by_ending(path)) return source_format::documents;
  const auto line = text.substr(0, text.find('\n'));
  if (line.find_first_of(",;\t|") != line.npos && is_utf8(line)) return source_format::csv;
  std::string names;
  for (const auto& row : formats) names.append(names.empty() ? "" : "|").append(row.name);
  return failure(ec::validation_error, "Cannot tell the format of the source; say which with --format " + names);
}

}  // namespace waggle::ctl
