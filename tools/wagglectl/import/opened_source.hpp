#pragma once
// One file of an import with the reader for its format. One thread at a time.
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include "tools/wagglectl/import/json_columns.hpp"
#include "tools/wagglectl/import/parquet_rows.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/source_list.hpp"
#include "tools/wagglectl/import/source_stream.hpp"
#include "tools/wagglectl/import/temporary_file.hpp"
#include "tools/wagglectl/outcome.hpp"

namespace waggle::ctl {

class opened_source {
 public:
  /// Opens the file and samples it. With a `vectors_path`, the records get their vectors from that file.
  static outcome<std::unique_ptr<opened_source>> open(const source_file& file, const std::string& encoding,
                                                      reader_options options, const std::string& vectors_path = {});

  record_reader& reader() { return *reader_; }
  source_format format() const { return stream_->format(); }
  std::string encoding() const { return stream_->encoding(); }
  /// The reader's, with the compression and the encoding in its dialect.
  source_layout layout() const;
  /// What has come up since the sample, besides the reader's warnings.
  std::vector<std::string> later_notes() const { return child_ ? child_->notes() : std::vector<std::string>(); }
  /// About how many bytes of the file are done.
  std::uint64_t done_bytes() const;

 private:
  static outcome<std::unique_ptr<opened_source>> open_sheet(const source_file& file, reader_options options);
  result<void> choose_reader(const std::string& path, reader_options options);
  /// Reads JSON that has a list for each column; does nothing for other JSON.
  result<void> open_json_columns(reader_options& options);

  std::uint64_t bytes_ = 0;
  std::optional<std::uint64_t> rows_;  ///< of a Parquet file, or of JSON columns
  std::unique_ptr<source_stream> stream_;
  std::uint64_t workbook_bytes_ = 0;  ///< if the stream is a copy of one of its sheets
  std::unique_ptr<temporary_file> copy_;
  std::unique_ptr<parquet_rows> child_;
  std::optional<json_columns> columns_;
  std::optional<buffered_input> converted_;  ///< the JSON Lines of one of those two
  std::unique_ptr<opened_source> vectors_;
  std::string vectors_path_;
  bool ignores_field_options_ = false;
  std::unique_ptr<record_reader> reader_;
};

}  // namespace waggle::ctl
