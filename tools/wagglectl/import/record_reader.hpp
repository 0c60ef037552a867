#pragma once
// Pull parser of import sources: next() gives a record, a rejected position with its reason, the end, or a failure.
//
//   byte_source ─▶ buffered_input ─▶ record_reader (one for each format)
//
// Pure: no network, no clock, no threads; fuzzable through memory_source. Memory is bounded by `limits` below, never by
// a number found in the source. A rejected record costs only itself; `failed` means nothing after it can be trusted.
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/json.hpp"
#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/reader_options.hpp"
#include "tools/wagglectl/import/source_format.hpp"

namespace waggle::ctl {

inline constexpr std::size_t record_bytes_max = 16u << 20;  ///< one line, or one CSV record with its line breaks
inline constexpr std::size_t csv_columns_max = 70000;
inline constexpr std::size_t npy_header_bytes_max = 64u << 10;
inline constexpr std::size_t sample_bytes = 4u << 20;  ///< of a text format; more only if that holds no whole record
inline constexpr std::size_t sample_records_max = 1000;

struct import_record {
  std::uint64_t position = 0;  ///< 1-based: line (of its first byte) for text formats, record number for binary ones
  std::string id;              ///< as found; after next() never empty
  std::vector<float> vector;   ///< empty = none
  std::string text;
  bool has_text = false;
  std::string payload;  ///< a JSON object, or empty
  std::string more;     ///< further members of a point, for the node to judge: `,"expires_at":1`, or empty
  std::uint32_t file = 0;          ///< which of the import's files it is from
  bool generated_id = false;       ///< the record has no id of its own
  bool integer_id = false;         ///< it is sent as a JSON number
  bool has_named_vectors = false;  ///< they are in `more`; such a point needs no default vector
  bool joins_fields = false;       ///< its text is made of its text fields
  std::string copied_from;         ///< the payload key whose text is to be `content` as well, or ""

  bool has_vectors() const { return !vector.empty() || has_named_vectors; }
};

/// Gives a record the text that its payload has at `key`, if the payload has room for it twice.
void copy_to_content(const std::string& key, std::string_view text, import_record& record);

/// A text that stays in the payload of a record with a vector.
struct payload_text {
  std::string path;      ///< in the source
  std::string key;       ///< in the payload
  bool evident = false;  ///< by its name
  bool copied = false;   ///< to `content`
};

/// What a reader understood of its source, in words for the user.
struct source_layout {
  std::string dialect;  ///< such as "separator ';', decimal commas"
  std::string id;       ///< "" = generated from the position
  std::string vector;   ///< "" = none
  std::string text;     ///< "" = none
  std::vector<std::pair<std::string, std::string>> payload;  ///< name and type
  std::vector<std::string> notes;                            ///< what is left out or could be meant otherwise
  std::string metric;                                        ///< as --metric takes it, if the source names one
  bool counts_lines = false;                                 ///< a position is a line, not a record's number
  std::vector<named_vector_layout> named_vectors;            ///< that a new collection needs
  weighted_fields text_fields;                               ///< those of the options, as payload keys
  std::vector<payload_text> payload_texts;                   ///< if the records have no `content`
};

/// How often something that the user must be told happened to a record.
struct record_warning {
  std::uint64_t count = 0;
  std::uint64_t first_position = 0;
};

/// The start of a text source, not consumed. `whole` says that nothing follows it.
result<std::string_view> sample_of(buffered_input& in, bool& whole);

enum class read_event { record, reject, end, failed };

class record_reader {
 public:
  record_reader(buffered_input& in, reader_options options) : in_(in), options_(std::move(options)) {}
  virtual ~record_reader() = default;
  record_reader(const record_reader&) = delete;
  record_reader& operator=(const record_reader&) = delete;

  /// Reads what stands before the records, and decides the layout from a sample. Call once, before next().
  virtual result<void> open() { return {}; }
  /// Continues after a prefix that an earlier reader of the same source consumed. Call after open().
  virtual result<void> resume_at(std::uint64_t offset, std::uint64_t consumed);
  /// Each record gets the vector of the next record of `other`, which must have as many. Call before open().
  void take_vectors_from(record_reader& other) { vectors_ = &other; }

  read_event next(import_record& out);

  /// Why the last event was reject or failed.
  const std::string& reason() const { return reason_; }
  /// Position of the last event.
  std::uint64_t position() const { return position_; }
  /// Lines or records consumed; with offset() the point to resume at.
  std::uint64_t consumed() const { return consumed_; }
  std::uint64_t offset() const { return in_.offset(); }
  std::size_t dimension() const { return options_.dimension; }
  /// How many records there are, if the source says so.
  virtual std::optional<std::uint64_t> total() const { return std::nullopt; }
  const source_layout& layout() const { return layout_; }
  const std::map<std::string, record_warning>& warnings() const { return warnings_; }

 protected:
  /// Fills `out` from the next record. Sets position_ and consumed_; on reject and failed, reason_.
  virtual read_event read(import_record& out) = 0;
  read_event reject(std::string why) {
    reason_ = std::move(why);
    return read_event::reject;
  }
  read_event fail(std::string why) {
    reason_ = std::move(why);
    return read_event::failed;
  }
  /// Counts `what` for the current record.
  void warn(const std::string& what);
  result<std::string_view> peek_sample(bool& whole) { return sample_of(in_, whole); }
  bool has_vector_source() const { return vectors_ != nullptr; }

  buffered_input& in_;
  reader_options options_;
  std::uint64_t position_ = 0;
  std::uint64_t consumed_ = 0;
  std::string reason_;
  source_layout layout_;

 private:
  read_event add_vector(read_event event, import_record& out);
  read_event check(import_record& out);
  read_event check_id(import_record& out);
  std::map<std::string, record_warning> warnings_;
  json_parser payload_parser_;
  record_reader* vectors_ = nullptr;
  bool over_ = false;
};

/// Null for the formats that are not read from a stream: npz, hdf5 and parquet.
std::unique_ptr<record_reader> make_reader(source_format format, buffered_input& in, reader_options options);

}  // namespace waggle::ctl
