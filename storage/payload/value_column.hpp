#pragma once
// What the rows of a segment have at one key: each value once, with the rows that have it. Elements of arrays are
// values of their own, as conditions have it. Immutable; any thread.
//
//   keywords, uuids, integers, booleans   looked up among the sorted values; the rows of a frequent one are a bitmap
//   ranges of numbers and of times        rows in the order of their values
//   areas                                 places in the order of their latitudes
//   words                                 a column of their own, whose values are the words of the key's strings
#include <chrono>
#include <cstdint>
#include <functional>
#include <map>
#include <string>
#include <string_view>
#include <unordered_map>
#include <utility>
#include <vector>

#include "storage/payload/column_cache.hpp"
#include "storage/payload/path.hpp"
#include "storage/payload/predicate.hpp"
#include "storage/payload/selected_rows.hpp"

namespace waggle {

/// The payload of a row: compact JSON or "", with json_parser::padding readable bytes behind it.
using payload_of_row = std::function<std::string_view(std::uint32_t row)>;

/// Rows in some order. Long stretches of it have their bits ready, so that a wide range costs little.
class row_list {
 public:
  row_list() = default;
  /// Rows are below `rows_of_segment`.
  row_list(std::vector<std::uint32_t> rows, std::uint32_t rows_of_segment);
  /// Adds those from place `first` to before `end`.
  void select(std::uint32_t first, std::uint32_t end, row_collector& out) const;
  std::span<const std::uint32_t> all() const { return rows_; }
  std::size_t bytes() const { return rows_.size() * sizeof(std::uint32_t) + bits_.size() * sizeof(std::uint64_t); }
  /// What it takes for each row, at most.
  static constexpr std::size_t bytes_per_row = 6;

 private:
  std::vector<std::uint32_t> rows_;
  std::uint32_t stretch_ = 0;  ///< rows of it
  std::size_t words_ = 0;      ///< of its bits
  std::vector<std::uint64_t> bits_;
};

class value_column {
 public:
  /// Other conditions are asked about each value: of columns with more text than this it costs less to ask rows.
  static constexpr std::size_t asked_text_max = 256 << 10;

  /// Without its cache.
  std::size_t bytes() const;
  bool can_tell(const predicate& test) const { return is_looked_up(test) || texts_.size() <= asked_text_max; }
  /// Adds rows with a value for which `test` holds. False: nothing is known, for want of memory. Requires can_tell.
  bool select(const predicate& test, row_collector& out) const;
  /// Of a column of words. False: these rows have the words, but maybe not in one string or side by side.
  bool select_words(const has_words& test, row_collector& out) const;
  /// Those with a value that is not null, even if it has no words. It ends with the last of them.
  const row_bits& rows_with_values() const { return with_values_; }
  bool has_several_strings() const { return several_strings_; }
  /// Adds the rows of the value with this text, or of all that begin with it.
  void select_text(std::string_view wanted, row_collector& out, bool as_prefix = false) const;
  /// Whether values are found by order instead of being asked one by one.
  static bool is_looked_up(const predicate& test);

  /// Values of one kind, ascending.
  struct sorted_range {
    std::vector<std::uint32_t> values;
    std::vector<std::uint32_t> row_ends;  ///< in `rows`, of each
    row_list rows;
    std::uint32_t rows_before(std::uint32_t at) const { return at == 0 ? 0 : row_ends[at - 1]; }
    std::span<const std::uint32_t> rows_at(std::uint32_t at) const { return rows.all().first(row_ends[at]).subspan(rows_before(at)); }
    std::size_t bytes() const { return 2 * values.size() * sizeof(std::uint32_t) + rows.bytes(); }
  };
  const sorted_range& numbers() const { return numbers_; }
  const sorted_range& times() const { return times_; }
  bool has_leap_second() const { return leap_second_; }
  /// Where the values that pass a range test begin and end in `numbers` or `times`. None for other tests.
  std::optional<std::pair<std::uint32_t, std::uint32_t>> places_within(const sorted_range& all, const predicate& test) const;

  /// The number of distinct values. Their ordinals ascend with the bytes of their texts.
  std::uint32_t values() const { return static_cast<std::uint32_t>(text_ends_.size()); }
  /// Compact JSON, or a word. `json_parser::padding` bytes follow it.
  std::string_view text(std::uint32_t value) const;
  /// None unless it is a number or a time that an index of this type holds.
  std::optional<long double> order_key_of(std::uint32_t value, index_type type = index_type::none) const;
  /// Its rows, ascending, perhaps in `buffer`. A row repeats if its array repeats the value.
  std::span<const std::uint32_t> postings(std::uint32_t value, std::vector<std::uint32_t>& buffer) const;
  column_cache& cache() const { return *cache_; }

 private:
  friend class value_collector;
  struct place {
    geo_point at;
    std::uint32_t value;
  };

  void select(std::uint32_t value, row_collector& out) const;
  template <class T, class Read>
  std::pair<std::uint32_t, std::uint32_t> find_range(const sorted_range& all, const bounds<T>& range, Read read) const;
  void note_floats();
  bool select_by(const is_one_of& test, row_collector& out) const;
  bool select_by(const in_number_range& test, row_collector& out) const;
  bool select_by(const in_time_range& test, row_collector& out) const;
  template <class Area>
  bool select_by(const is_within<Area>& test, row_collector& out) const;
  template <class Test>
  bool select_by(const Test& test, row_collector& out) const;

  std::string texts_;                     ///< of the values, ascending by bytes: one JSON array (but for words), and padding
  std::vector<std::uint32_t> text_ends_;  ///< in texts_, of each value
  std::vector<std::uint32_t> row_ends_;   ///< in rows_, of each value
  std::vector<std::uint32_t> rows_;       ///< of value 0, of value 1, …; none of a frequent one
  std::map<std::uint32_t, row_bitmap> frequent_;
  sorted_range numbers_, times_;
  row_bits with_values_;
  std::vector<place> places_;
  bool several_strings_ = false;  ///< words: some row has
  bool leap_second_ = false;
  bool whole_floats_ = false, fractions_ = false;  ///< some float is a whole number; some is not
  std::unique_ptr<column_cache> cache_ = std::make_unique<column_cache>();
};

/// Makes a column in one pass over the payloads, which may be interrupted and gone on with. One thread at a time.
class value_collector {
 public:
  enum class state { going_on, complete, useless };
  /// Useless: it would take more than `bytes_max`, or a payload is no JSON. `payload` outlives it. With `words`: a column of these.
  value_collector(payload_path path, tokenizer words, std::uint32_t rows, const payload_of_row& payload, std::size_t bytes_max)
      : path_(std::move(path)), words_(words), rows_(rows), payload_(payload), bytes_max_(bytes_max) {}

  /// Skips the payloads before this row.
  void start_at(std::uint32_t row) { next_ = row; }
  /// Takes skipped rows from a column of the same key: in the order of rows, and before `go_on`.
  void add_column(const value_column& earlier);
  /// Until then, or until there is more text than `text_max`. Calls `work_limit::check`; what was collected stays.
  state go_on(std::chrono::steady_clock::time_point until, std::size_t text_max);
  std::size_t text_bytes() const { return text_bytes_; }
  /// Once, when it is complete.
  value_column take();

  /// What it has collected from the payloads of all rows (stored_column.hpp).
  std::string stored() const;
  /// In place of collecting. False, and nothing changes, if `stored` is malformed.
  bool restore(std::string_view stored);
  // The same from a `saved_column`, value by value.
  /// False if the value is malformed, or known already. `rows` ascend.
  bool restore_value(std::string_view text, std::span<const std::uint32_t> rows);
  void finish_restore(row_bits with_values, bool several_strings);
  void cancel_restore();

 private:
  void add(std::string text, std::size_t more_bytes);

  const payload_path path_;
  const tokenizer words_;
  const std::uint32_t rows_;
  const payload_of_row& payload_;
  const std::size_t bytes_max_;
  std::uint32_t next_ = 0;
  std::size_t text_bytes_ = 0, other_bytes_ = 0;
  bool several_strings_ = false;
  std::unordered_map<std::string, std::uint32_t> known_;
  std::vector<std::pair<std::uint32_t, std::uint32_t>> found_;  ///< value, row
  row_bits with_values_;
  json_parser parser_;
};

}  // namespace waggle
