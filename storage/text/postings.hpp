#pragma once
// The sealed inverted index of one segment: flat bytes that can be memory-mapped and read in place.
// The builder belongs to the thread that seals; a view is immutable and may be read by any thread while its bytes live.
// Integrity (checksum, owner) is the segment file's; `open` makes sure that no bytes whatever can lead a reader astray.
//
// Layout, little endian, no alignment required:
//   header        u64 magic "WGPOST\0\1" · u32 version (2 to 4) · u32 rows · u64 terms · u64 list bytes
//   analysis      u8 tokenizer · u8 accent folding · varint size · language; from version 3, which any analysis but
//                 `text_analysis{}` gets
//   fields        u8 count · for each varint size · key · u8 weight; only in version 4, which an analysis with fields gets
//   terms         u64[terms]      ascending hash_term values
//   offsets       u64[terms + 1]  into lists; list t is [offsets[t], offsets[t+1])
//   fingerprints  u64[rows]       document_terms::fingerprint, 0 for a row without text
//   lengths       u32[rows]       document_terms::length
//   lists         varint documents, then per document varint (gap·2 + (count == 1)) and, unless count is 1, varint
//   count;
//                 gap = row − previous row − 1 (the first: row)
//   words         by their text (word_lists.hpp), up to the end; version 1 has none
//
// Beside the bytes a view keeps, in memory, a note of each block of a long list: where it begins and ends, and what
// bounds the scores in it. `open` makes them while it checks, so they follow from the bytes. Only a paged file
// stores them.
#include <array>
#include <cstdint>
#include <cstring>
#include <memory>
#include <span>
#include <string>
#include <unordered_map>
#include <vector>

#include "base/error.hpp"
#include "storage/text/document_terms.hpp"

namespace waggle {

class byte_reader;
class byte_writer;
class list_reader;
class word_lists;

/// The sections, in the layout above.
struct postings_data {
  std::string bytes;
  std::span<const std::byte> span() const { return std::as_bytes(std::span(bytes.data(), bytes.size())); }
};

/// The documents of a posting list that is being written.
struct growing_postings {
  std::string bytes;
  std::uint32_t documents = 0;
  std::uint32_t last_row = 0;
  /// Rows ascending, each once.
  void add(std::uint32_t row, std::uint32_t count);
  void write_to(std::string& out) const;
};

class postings_builder {
 public:
  /// Rows ascending, each at most once; rows left out have no text. `document` as analyze_document makes it.
  void add(std::uint32_t row, const document_terms& document);
  /// For rows that were added without their terms. It must get a document.
  growing_postings& list_of(std::uint64_t term) { return lists_[term]; }
  /// `words`: what a word_lists_builder made of the same texts. The builder is empty afterwards.
  postings_data finish(std::string_view words = {}, const text_analysis& analysis = {});

 private:
  std::unordered_map<std::uint64_t, growing_postings> lists_;
  std::vector<std::uint32_t> lengths_;
  std::vector<std::uint64_t> fingerprints_;
};

/// So many documents of a list, one after the other; the last block may have fewer.
struct posting_block {
  static constexpr std::uint32_t documents = 128;
  static constexpr std::uint16_t none = 0xFFFF;

  std::uint64_t offset = 0;  ///< in the list, of the first document; nobody goes back to the first block
  std::uint32_t last_row = 0;
  std::uint32_t count_max = 0;
  /// No document is shorter that has the term once, twice, or more often. `none`: there is no such document.
  std::array<std::uint16_t, 3> shortest{none, none, none};

  /// The next document: `length` in words.
  void add(std::uint32_t row, std::uint32_t count, std::uint32_t length);
};

/// Walks one posting list, rows ascending. Stops rather than read outside its list.
class posting_cursor {
 public:
  posting_cursor() = default;
  explicit posting_cursor(std::string_view list);
  /// Of a list in memory: its documents, and notes of them if they are several blocks.
  posting_cursor(const growing_postings& list, std::span<const posting_block> blocks);
  bool done() const { return left_ == 0; }
  std::uint32_t row() const { return row_; }      ///< while not done
  std::uint32_t count() const { return count_; }  ///< while not done
  std::uint32_t documents() const { return documents_; }
  /// Of a list that has several.
  std::span<const posting_block> blocks() const { return blocks_; }
  void advance() {
    if (--left_ != 0) read();
  }
  /// On to `row`, or to the first behind it that is there. Never back.
  void seek(std::uint32_t row) {
    if (left_ == 0 || row_ >= row) return;
    if (block_ < blocks_.size() && blocks_[block_].last_row < row) skip_blocks(row);
    while (left_ != 0 && row_ < row) advance();
  }

 private:
  bool varint(std::uint64_t& value) {
    if (at_ != end_ && static_cast<unsigned char>(*at_) < 128) {
      value = static_cast<unsigned char>(*at_++);
      return true;
    }
    return long_varint(value);
  }
  bool long_varint(std::uint64_t& value);
  void skip_blocks(std::uint32_t row);
  void stop() { documents_ = left_ = 0; }
  void read() {
    std::uint64_t code = 0, count = 1;
    const bool whole = varint(code) && ((code & 1) != 0 || varint(count));
    const std::uint64_t gap = code >> 1;
    if (!whole || gap >= row_limit - next_row_ || count == 0 || count > row_limit) return stop();
    row_ = static_cast<std::uint32_t>(next_row_ + gap);
    count_ = static_cast<std::uint32_t>(count);
    next_row_ = std::uint64_t{row_} + 1;
  }

  static constexpr std::uint64_t row_limit = 0xFFFFFFFF;
  const char* begin_ = nullptr;
  const char* at_ = nullptr;
  const char* end_ = nullptr;
  std::span<const posting_block> blocks_;
  std::size_t block_ = 0;       // it stands in this one or a later one
  std::uint64_t next_row_ = 0;  // the smallest row that may follow
  std::uint32_t row_ = 0, count_ = 0, documents_ = 0, left_ = 0;
  std::shared_ptr<const std::string> copy_;  // of a list on disk
  friend class postings_view;
};

class postings_view {
 public:
  /// No rows, no terms.
  postings_view() = default;
  /// Checks every section and every list once (linear in the bytes). Errors: corrupt_data.
  /// The bytes must outlive the view.
  static result<postings_view> open(std::span<const std::byte> bytes);
  /// The same for a section on disk, whose lists are not read. `notes`: what `write_notes` wrote. `reader` outlives the view.
  static result<postings_view> open_paged(std::string_view unread, const list_reader& reader, byte_reader& notes);
  void write_notes(byte_writer& out) const;

  /// What made the terms; without stop words.
  const text_analysis& analysis() const { return analysis_; }
  std::uint32_t rows() const { return rows_; }
  std::size_t terms() const { return terms_; }
  /// 0 for rows that have no text.
  std::uint32_t length(std::uint32_t row) const {
    return row < rows_ ? load<std::uint32_t>(lengths_ + std::size_t{row} * 4) : 0;
  }
  std::uint64_t fingerprint(std::uint32_t row) const {
    return row < rows_ ? load<std::uint64_t>(fingerprints_ + std::size_t{row} * 8) : 0;
  }
  /// Done at once when no document has the term.
  posting_cursor find(std::uint64_t term) const;
  /// f(row, count), rows ascending.
  template <class F>
  void for_each(std::uint64_t term, F&& f) const {
    for (auto cursor = find(term); !cursor.done(); cursor.advance()) f(cursor.row(), cursor.count());
  }
  /// f(term, posting_cursor) for every term.
  template <class F>
  void for_each_list(F&& f) const {
    for (std::size_t i = 0; i < terms_; ++i) f(term_at(i), cursor_at(i));
  }
  /// Null in a file of version 1, until somebody gives them.
  const word_lists* words() const { return words_.get(); }
  void set_words(std::shared_ptr<const word_lists> words) { words_ = std::move(words); }
  /// Bytes of memory beside those of the file.
  std::size_t notes_bytes() const;

 private:
  template <class N>
  static N load(const char* from) {
    N value;
    std::memcpy(&value, from, sizeof value);
    return value;
  }
  std::uint64_t term_at(std::size_t i) const { return load<std::uint64_t>(term_ids_ + i * 8); }
  std::uint64_t offset_at(std::size_t i) const { return load<std::uint64_t>(offsets_ + i * 8); }
  std::string_view list_at(std::size_t i) const {
    const auto first = offset_at(i), end = offset_at(i + 1);
    return first <= end && end <= list_bytes_ ? std::string_view(lists_ + first, end - first) : std::string_view();
  }
  posting_cursor cursor_at(std::size_t i) const { return reader_ ? read_list_at(i) : posting_cursor(list_at(i)); }
  posting_cursor read_list_at(std::size_t term) const;
  /// `directory` has the bytes of `section` before its lists, at least.
  static result<postings_view> open_directory(std::string_view directory, std::string_view section, bool& has_words);
  void read_notes(byte_reader& in);
  std::span<const posting_block> blocks_of(std::size_t term, std::uint32_t documents) const;
  /// Checks every list and notes its blocks.
  bool read_lists(std::uint64_t list_bytes);
  bool read_list(std::size_t term);

  struct long_list {
    std::size_t term;
    std::size_t first_block;
  };

  text_analysis analysis_;
  const char* term_ids_ = nullptr;
  const char* offsets_ = nullptr;
  const char* fingerprints_ = nullptr;
  const char* lengths_ = nullptr;
  const char* lists_ = nullptr;
  std::uint64_t list_bytes_ = 0;
  std::size_t terms_ = 0;
  std::uint32_t rows_ = 0;
  std::vector<long_list> long_lists_;  // by term; the others are one block each, which needs no note
  std::vector<posting_block> blocks_;
  std::shared_ptr<const word_lists> words_;
  std::size_t directory_bytes_ = 0;
  const list_reader* reader_ = nullptr;           // null: the lists are read in place
  std::shared_ptr<const std::string> directory_;  // beside a reader
};

}  // namespace waggle
