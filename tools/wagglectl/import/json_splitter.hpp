#pragma once
// Cuts a JSON source into its records without parsing them: lines, elements of one array, or values in sequence.
// Holds one record at a time. One thread at a time.
#include <cstdint>
#include <string>
#include <string_view>

#include "tools/wagglectl/import/buffered_input.hpp"
#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

struct json_framing {
  enum class kind : std::uint8_t { lines, array, sequence };
  kind what = kind::lines;
  std::size_t start = 0;   ///< offset of the first record, behind the array's bracket
  std::string wrapper;     ///< the member of an outer object that holds the array; "" = the array is outermost
  std::uint8_t depth = 0;  ///< how many objects are around the array; the wrapper is a path through them
  bool keyed = false;      ///< an object stands for the array, and the records are its members
};

/// `whole` says that nothing follows the sample.
json_framing detect_framing(std::string_view sample, bool whole, const reader_options& options);
/// Also finds the records deeper in a database's response, such as in `result.points` or `hits.hits`.
json_framing detect_point_framing(std::string_view sample, bool whole, const reader_options& options);
bool looks_like_json(std::string_view text);

enum class split_status : std::uint8_t { record, blank, too_long, end };

/// The next record of `in`, which stands at the framing's start or behind a record. Each status but `end` is one
/// position. Fails if an array is cut off, or if something follows it.
result<split_status> split_json(buffered_input& in, const json_framing& framing, std::string& out);

}  // namespace waggle::ctl
