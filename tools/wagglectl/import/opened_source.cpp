#include "tools/wagglectl/import/opened_source.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "tools/wagglectl/import/extractor.hpp"
#include "tools/wagglectl/import/hdf5_file.hpp"
#include "tools/wagglectl/import/npz_file.hpp"

namespace waggle::ctl {
namespace {
bool is_table(source_format format) {
  return format == source_format::csv || format == source_format::tsv || format == source_format::postgres;
}

bool has_no_fields(source_format format) {
  return format == source_format::fvecs || format == source_format::bvecs || format == source_format::npy ||
         format == source_format::word2vec || format == source_format::documents;
}

bool names_fields(const reader_options& options) {
  return options.id_field_given || options.text_field_given || !options.vector_field.empty();
}
}  // namespace

outcome<std::unique_ptr<opened_source>> opened_source::open(const source_file& file, const std::string& encoding,
                                                            reader_options options, const std::string& vectors_path) {
  if (file.format == "auto" && extracted_format(file.path) == "xlsx") return open_sheet(file, std::move(options));
  if (!options.sheet.empty()) return command_failure(exit_code::usage, "--sheet is for one xlsx file");
  // Such options say that a file is a table, or at least has records, where its name does not.
  std::string format = file.format;
  const bool vague = !format_by_ending(file.path) || format_by_ending(file.path) == source_format::documents;
  if (format == "auto" && vague && options.describes_table()) format = "csv";
  auto stream = source_stream::open(file.path, format, encoding);
  if (stream && format == "auto" && (*stream)->format() == source_format::documents && names_fields(options))
    stream = source_stream::open(file.path, "csv", encoding);
  if (!stream)
    return command_failure(stream.error().code == ec::parse_error ? exit_code::failed : exit_code::usage,
                           stream.error().message);
  auto source = std::make_unique<opened_source>();
  source->bytes_ = file.bytes;
  source->stream_ = std::move(*stream);
  const std::string name(format_name(source->format()));
  if (options.describes_table() && !is_table(source->format()))
    return command_failure(
        exit_code::usage,
        "--delimiter, --no-quotes, --decimal, --date-order, --skip-rows, --columns and --column-type are for "
        "delimited text, and the format is " +
            name);
  if (options.no_vector && (source->format() == source_format::word2vec ||
                            (!is_text_format(source->format()) && source->format() != source_format::parquet)))
    return command_failure(exit_code::usage, "--no-vector does not apply to the format " + name);
  options.document_path = file.name;
  if (source->stream_->is_regular_file())
    options.reopen = [path = file.path, name, encoding]() -> result<std::unique_ptr<byte_source>> {
      auto again = source_stream::open(path, name, encoding);
      if (!again) return again.error();
      return std::unique_ptr<byte_source>(std::move(*again));
    };
  source->ignores_field_options_ = has_no_fields(source->format()) && names_fields(options);
  auto ready = source->choose_reader(file.path, std::move(options));
  if (ready && !vectors_path.empty()) {
    auto vectors = open({vectors_path, "", "auto"}, "", {});
    if (!vectors) return vectors.error();
    source->vectors_ = std::move(*vectors);
    source->vectors_path_ = vectors_path;
    source->reader_->take_vectors_from(source->vectors_->reader());
  }
  if (ready) ready = source->reader_->open();
  if (!ready) return command_failure(exit_code::failed, ready.error().message);
  return source;
}

result<void> opened_source::open_json_columns(reader_options& options) {
  bool whole = false;
  const auto sample = sample_of(stream_->input(), whole);
  if (!sample) return sample.error();
  if (!looks_like_json_columns(*sample, whole, options)) return {};
  if (!options.reopen) {
    auto copy = temporary_file::copy_of(*stream_);
    if (!copy) return copy.error();
    copy_ = std::move(*copy);
    options.reopen = [path = copy_->path()]() -> result<std::unique_ptr<byte_source>> {
      auto again = file_source::open(path);
      if (!again) return again.error();
      return std::unique_ptr<byte_source>(std::move(*again));
    };
  }
  if (auto opened = columns_.emplace().open(options); !opened) return opened;
  copy_.reset();
  rows_ = columns_->rows();
  converted_.emplace(*columns_);
  return {};
}

outcome<std::unique_ptr<opened_source>> opened_source::open_sheet(const source_file& file, reader_options options) {
  auto table = sheet_as_csv(file.path, std::exchange(options.sheet, {}));
  if (!table) return command_failure(exit_code::usage, table.error().message);
  options.delimiter = ',';
  std::error_code ignored;
  const auto& path = (*table)->path();
  auto source = open({path, file.name, "csv", std::filesystem::file_size(path, ignored)}, "utf-8", std::move(options));
  if (!source) return source;
  (*source)->copy_ = std::move(*table);
  (*source)->workbook_bytes_ = file.bytes;
  return source;
}

result<void> opened_source::choose_reader(const std::string& path, reader_options options) {
  const source_format kind = format();
  if (kind == source_format::jsonl)
    if (auto opened = open_json_columns(options); !opened) return opened;
  if (kind != source_format::npz && kind != source_format::hdf5 && kind != source_format::parquet) {
    reader_ = make_reader(kind, converted_ ? *converted_ : stream_->input(), std::move(options));
    return {};
  }
  if (!stream_->is_regular_file() || !stream_->compression().empty()) {
    auto copy = temporary_file::copy_of(*stream_);
    if (!copy) return copy.error();
    copy_ = std::move(*copy);
  }
  const std::string& seekable = copy_ ? copy_->path() : path;
  if (kind != source_format::parquet) {
    auto arrays = kind == source_format::npz ? open_npz(seekable) : open_hdf5(seekable);
    if (!arrays) return arrays.error();
    reader_ = std::make_unique<array_set_reader>(stream_->input(), std::move(options), std::move(*arrays));
    // The library has it open, and without a name it is gone however the process ends.
    copy_.reset();
    return {};
  }
  const auto rows = count_parquet_rows(seekable);
  if (!rows) return rows.error();
  rows_ = *rows;
  auto child = read_parquet_rows(seekable);
  if (!child) return child.error();
  child_ = std::move(*child);
  reader_ = make_reader(source_format::jsonl, converted_.emplace(*child_), std::move(options));
  return {};
}

source_layout opened_source::layout() const {
  source_layout out = reader_->layout();
  if (columns_) {
    out.dialect = "a list for each column";
    out.notes.insert(out.notes.begin(), columns_->notes().begin(), columns_->notes().end());
  }
  for (const std::string& part : {encoding(), std::string(stream_->compression())})
    if (!part.empty()) out.dialect += (out.dialect.empty() ? "" : ", ") + part;
  if (vectors_) out.vector = "the rows of " + vectors_path_;
  if (rows_) out.counts_lines = false;
  if (ignores_field_options_)
    out.notes.emplace_back("this format has no fields, so --id-field, --vector-field and --text-field have no effect");
  return out;
}

std::uint64_t opened_source::done_bytes() const {
  if (workbook_bytes_ > 0)
    return std::min(bytes_, stream_->file_offset()) * workbook_bytes_ / std::max<std::uint64_t>(bytes_, 1);
  const auto rows = rows_ ? rows_ : reader_->total();
  if (!rows) return std::min(bytes_, stream_->file_offset());
  const double share =
      static_cast<double>(reader_->consumed()) / static_cast<double>(std::max<std::uint64_t>(*rows, 1));
  return static_cast<std::uint64_t>(std::min(share, 1.0) * static_cast<double>(bytes_));
}

}  // namespace waggle::ctl
