#pragma once
// What a condition asks of one payload value. Each predicate holds or does not hold for a value that is no array; the
// evaluator (filter.cpp) applies it to the elements of arrays. Owned by a filter's tree; immutable; any thread.
#include <compare>
#include <cstdint>
#include <limits>
#include <optional>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include "base/datetime.hpp"
#include "base/json.hpp"
#include "storage/payload/geo.hpp"
#include "storage/payload/index_types.hpp"
#include "storage/payload/tokenizer.hpp"

namespace waggle {

/// A JSON integer of either sign up to 64 bits. 1 and 1.0 differ: the second is no integer.
struct json_integer {
  bool negative = false;
  std::uint64_t bits = 0;  ///< two's complement
  auto operator<=>(const json_integer&) const = default;
  /// Nothing unless `value` was written without fraction and exponent and fits.
  static std::optional<json_integer> read(const json_value& value);
  /// As an integer index reads: also a float that `is_whole_number`.
  static std::optional<json_integer> read_whole(const json_value& value);
};
inline bool is_whole_number(double v) { return v >= -0x1p63 && v < 0x1p63 && static_cast<double>(static_cast<std::int64_t>(v)) == v; }
/// Whether a keyword, integer, float or datetime index holds the value. True for other types.
bool is_of_type(const json_value& value, index_type type);

using match_value = std::variant<std::string_view, std::int64_t, std::uint64_t, bool>;

/// Strings, integers and booleans to compare with, byte for byte and bit for bit.
class value_set {
 public:
  /// False when `value` is of another kind.
  bool insert(const json_value& value);
  /// A string is UTF-8.
  void add(const match_value& value);
  /// From now on it contains 1.0 if it contains 1.
  void add_whole_floats() { whole_floats_ = true; }
  std::vector<long double> whole_floats() const;
  /// Sorts; call once after the last insert.
  void seal();
  bool contains(const json_value& value) const;
  /// Its values as compact JSON, in any order.
  const std::vector<std::string>& texts() const { return texts_; }
  const std::vector<std::string>& strings() const { return strings_; }
  std::size_t integer_count() const { return integers_.size(); }

 private:
  std::vector<std::string> texts_, strings_;
  std::vector<json_integer> integers_;
  bool has_[2] = {false, false};
  bool whole_floats_ = false;
};

/// match value, match any.
struct is_one_of {
  value_set set;
  bool holds(const json_value& value) const { return set.contains(value); }
};

/// match except: a value that is not null and not in the set, of whatever kind.
struct is_none_of {
  value_set set;
  index_type only = index_type::none;  ///< of the key's index, which hides other values
  bool holds(const json_value& value) const { return !value.is_null() && is_of_type(value, only) && !set.contains(value); }
};

/// match text (every word), text_any (one word), phrase (the words side by side). No words: never.
struct has_words {
  enum class mode { every, any, phrase, except };  ///< except: a word that is not listed
  mode how = mode::every;
  tokenizer tokens = nullptr;
  std::vector<std::string> words;  ///< sorted and unique unless a phrase
  bool across_values = false;      ///< every: the words may be in different strings of a point
  bool holds(const json_value& value) const;
  /// The same for a string that `tokens` has split.
  bool holds_for(const std::vector<std::string>& found) const;

  /// The words of an `every` test that the strings so far have had.
  class progress {
   public:
    explicit progress(const has_words& test) : test_(test), seen_(test.words.size()), missing_(test.words.size()) {}
    /// True when these tokens supply the last missing word.
    bool add(const std::vector<std::string>& found);

   private:
    const has_words& test_;
    std::vector<bool> seen_;
    std::size_t missing_;
  };
};

/// The text matches of the Qdrant dialect on a key without a text index: the string contains one of these, byte for byte.
struct has_substring {
  std::vector<std::string> any_of;
  bool holds(const json_value& value) const;
};

/// match prefix and the text forms of the Vectorizer clients: bytes, case matters.
struct has_text {
  enum class mode { exact, prefix, suffix, contains };
  mode how = mode::prefix;
  std::string text;
  bool holds(const json_value& value) const;
};

/// Vectorizer's `match_value: null`: there is a value.
struct is_present {
  bool holds(const json_value& value) const { return !value.is_null(); }
};

template <class T>
struct bounds {
  std::optional<T> gt, gte, lt, lte;
  bool hold(const T& v) const {
    return !(gt && !(v > *gt)) && !(gte && !(v >= *gte)) && !(lt && !(v < *lt)) && !(lte && !(v <= *lte));
  }
};

/// long double holds every 64-bit integer and every double exactly, so mixed comparisons lose nothing.
static_assert(std::numeric_limits<long double>::digits >= 64);
struct in_number_range {
  bounds<long double> range;
  bool only_whole = false;  ///< as an integer index reads
  bool holds(const json_value& value) const;
};

struct in_time_range {
  bounds<instant> range;
  bool holds(const json_value& value) const;
};

template <class Area>
struct is_within {
  Area area;
  bool holds(const json_value& value) const {
    const auto place = read_place(value);
    return place && area.contains(*place);
  }
};

using predicate = std::variant<is_one_of, is_none_of, has_words, has_substring, has_text, is_present, in_number_range, in_time_range,
                               is_within<geo_box>, is_within<geo_circle>, is_within<geo_polygon>>;

/// True when `test` holds for the value, or, of an array, for one of its elements.
template <class Test>
bool any_element(const json_value& value, Test&& test) {
  if (!value.is_array()) return test(value);
  for (const auto item : value.as_array())
    if (test(json_value(item))) return true;
  return false;
}

/// The exact number a JSON number stands for.
long double exact_number(const json_value& value);

}  // namespace waggle
