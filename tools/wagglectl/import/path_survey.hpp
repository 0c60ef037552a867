#pragma once
// What a sample holds at each path, such as `_source.embedding`, with the kinds of vectors that field_survey does not
// know. A path also leads into JSON that is written as text, and into lists of objects. One thread at a time.
#include <array>
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/reader_options.hpp"

namespace waggle::ctl {

/// Counts of the values at one path. Nulls and empty values are none.
struct path_profile {
  std::string path;
  std::string name;                      ///< the last part of the path
  const path_profile* parent = nullptr;  ///< null for a field of the record itself
  bool repeated = false;                 ///< it is in a list of several objects
  std::size_t values = 0;
  std::size_t scalars = 0;  ///< texts and numbers
  std::size_t texts = 0;
  std::size_t phrases = 0;  ///< texts of several words
  std::size_t opaque = 0;   ///< long texts in base64
  std::size_t objects = 0;
  std::size_t dense = 0;
  std::size_t matrices = 0;
  std::size_t sparse = 0;       ///< with the two below
  std::size_t sparsevecs = 0;   ///< in pgvector's notation
  std::size_t index_maps = 0;   ///< objects with numbers for keys, which need not be vectors
  std::size_t filled_maps = 0;  ///< those with every index from 0
  std::size_t dimension = 0;    ///< of the first vector that has one
  bool several_rows = false;
  bool fractional = false;

  /// That of most values, if they are vectors.
  std::optional<vector_shape> shape() const;
};

class path_survey {
 public:
  path_survey() = default;
  path_survey(const path_survey&) = delete;
  path_survey& operator=(const path_survey&) = delete;

  void see_member(std::string_view name, const json_value& value);
  void see_cell(std::string_view column, std::string_view cell);

  const path_profile* find(std::string_view path) const;
  /// In the order of their first appearance.
  const std::deque<path_profile>& paths() const { return paths_; }

 private:
  static constexpr std::size_t depth_max = 6;
  path_profile* at(const path_profile* parent, std::string_view name);
  void see(path_profile& here, const json_value& value, std::size_t depth);
  void see_text(path_profile& here, std::string_view text, std::size_t depth);
  void see_object(path_profile& here, const json_value& object, std::size_t depth);
  void see_list(path_profile& here, const json_value& list, std::size_t depth);
  void see_members(const path_profile& here, const json_value& object, std::size_t depth, bool repeated);
  void count_numbers(path_profile& here, std::size_t& count) const;

  std::deque<path_profile> paths_;
  std::map<std::string, std::size_t, std::less<>> index_;
  std::array<lenient_json_parser, depth_max> parsers_;  ///< by depth, for JSON that is written as text
  std::vector<float> numbers_;
};

}  // namespace waggle::ctl
