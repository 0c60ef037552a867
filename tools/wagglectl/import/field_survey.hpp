#pragma once
// What the fields of a sample hold, whether they are members of JSON objects or columns. One thread at a time.
#include <cstddef>
#include <deque>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

namespace waggle {
class json_value;
}

namespace waggle::ctl {

/// Counts of a field's values. Nulls and empty cells are no values.
struct field_profile {
  std::string name;
  std::size_t values = 0;
  std::size_t numbers = 0;
  std::size_t booleans = 0;
  std::size_t texts = 0;
  std::size_t arrays = 0;
  std::size_t objects = 0;    ///< also written as text
  std::size_t vectors = 0;    ///< lists of numbers, also written as text
  std::size_t dimension = 0;  ///< of the first vector
  bool same_dimension = true;
  bool fractional = false;  ///< a number, or a component of a vector, is not whole
  bool bulky = false;       ///< a value is nested, or could be a vector in a notation that is not known

  void see(const json_value& value);
  void see_cell(std::string_view cell);
  /// Such as "integer", or "number or text".
  std::string type_name() const;

 private:
  void see_text(std::string_view text);
  void see_vector(std::span<const float> vector);
};

/// Whether the text in a field of this name is a vector in base64, and not a hash or a word that reads as one.
bool is_base64_vector(std::string_view name, std::string_view text, std::vector<float>& out);

class field_survey {
 public:
  /// The profile of this name, which is added if it is new. It stays valid as long as the survey.
  field_profile& at(std::string_view name);
  const field_profile* find(std::string_view name) const;
  /// In the order of their first appearance.
  const std::deque<field_profile>& fields() const { return fields_; }
  std::vector<std::string> names() const;

 private:
  std::deque<field_profile> fields_;
  std::map<std::string, std::size_t, std::less<>> index_;
};

}  // namespace waggle::ctl
