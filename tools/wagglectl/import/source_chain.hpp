#pragma once
// All files of an import as one stream of records, with one file open at a time. One thread at a time.
#include <boost/unordered/unordered_flat_set.hpp>
#include <cstdint>
#include <deque>
#include <map>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "tools/wagglectl/import/opened_source.hpp"

namespace waggle::ctl {

/// Where the chain continues.
struct source_cursor {
  std::uint32_t file = 0;
  std::uint64_t offset = 0;
  std::uint64_t consumed = 0;
  std::uint64_t done_bytes = 0;  ///< of all files; not needed to continue
};

struct source_event {
  read_event what = read_event::end;
  import_record record;  ///< its position and file are set for every kind of event
  std::string reason;
  source_cursor behind;
};

class source_chain {
 public:
  /// `sources` must outlive this.
  source_chain(const source_list& sources, std::string encoding, reader_options options);

  /// Before any record is read. Otherwise a record that has the id of an earlier one is rejected.
  void allow_repeats() { allows_repeats_ = true; }
  /// Opens the first file that can be read, and decides the layout.
  outcome<void> open(const source_cursor& start);
  /// The events up to so many records, which next() gives again.
  const std::deque<source_event>& look_ahead(std::size_t records);
  void next(source_event& out);
  /// Before next(). A text that the collection searches where it is gets no copy in `content`.
  void fit_texts_to(weighted_fields searched, bool has_model) {
    searched_ = std::move(searched);
    has_model_ = has_model;
  }

  /// Of the first file.
  const source_layout& layout() const { return layout_; }
  source_format format() const { return format_; }
  /// Ends the reading. Says what happened to records, and how later files differ from the first.
  std::vector<std::string> finish();

 private:
  struct tally {
    std::uint64_t count = 0;
    std::uint32_t file = 0;  ///< of the first
    std::uint64_t position = 0;
  };
  outcome<void> open_file();
  void close_file();
  void compare_layout();
  void read(source_event& out);
  void check_repeat(source_event& event);
  void fit_text(import_record& record);
  void add_warning(const std::string& what, const tally& times);

  const source_list& sources_;
  std::string encoding_;
  reader_options options_;
  weighted_fields searched_;
  bool has_model_ = false;
  std::uint32_t file_ = 0;
  std::uint64_t bytes_before_ = 0;  ///< of the files before that one
  std::unique_ptr<opened_source> current_;
  std::string sampled_encoding_;
  bool has_layout_ = false;
  source_layout layout_;
  source_format format_ = source_format::documents;
  std::deque<source_event> ahead_;
  std::map<std::string, tally> warnings_;
  bool allows_repeats_ = false;
  boost::unordered_flat_set<std::size_t> id_hashes_;
};

}  // namespace waggle::ctl
