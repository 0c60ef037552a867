#include "tools/wagglectl/import/field_survey.hpp"

#include <algorithm>
#include <cmath>
#include <utility>

#include "base/json.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {
namespace {
bool has_fraction(double number) { return std::isfinite(number) && number != std::trunc(number); }
}  // namespace

bool is_base64_vector(std::string_view name, std::string_view text, std::vector<float>& out) {
  constexpr std::size_t telling_dimension = 16;
  return read_base64_floats(text, out) && (ends_like_a_vector(name) || out.size() >= telling_dimension) &&
         std::ranges::any_of(out, [](float component) { return component != 0; });
}

void field_profile::see_vector(std::span<const float> vector) {
  if (vectors++ == 0) dimension = vector.size();
  same_dimension = same_dimension && vector.size() == dimension;
  for (const float component : vector) fractional = fractional || has_fraction(component);
}

void field_profile::see_text(std::string_view text) {
  constexpr std::size_t label_bytes_max = 64;
  ++texts;
  text = trimmed(text);
  const bool bracketed = text.find_first_of("[({") == 0 || text.find("([") != text.npos;
  bulky = bulky || bracketed || text.size() > label_bytes_max;
  std::vector<float> vector;
  // Without brackets, two numbers are more often something else, such as one number with a decimal comma.
  if ((parse_vector_text(text, vector) && vector.size() >= (bracketed ? 1 : 3)) || is_base64_vector(name, text, vector))
    see_vector(vector);
  else if (text.starts_with('{'))
    ++objects;
}

void field_profile::see(const json_value& value) {
  if (value.missing()) return;
  ++values;
  if (value.is_string()) {
    see_text(value.as_string());
  } else if (value.is_bool()) {
    ++booleans;
  } else if (value.is_number()) {
    ++numbers;
    fractional = fractional || !value.is_integer();
  } else if (value.is_object()) {
    ++objects;
    bulky = true;
  } else {
    ++arrays;
    bulky = true;
    std::vector<float> vector;
    if (read_floats(value, name, vector) && !vector.empty()) see_vector(vector);
  }
}

void field_profile::see_cell(std::string_view cell) {
  if (marks_missing_value(cell)) return;
  ++values;
  if (const auto number = parse_component(cell)) {
    ++numbers;
    fractional = fractional || has_fraction(*number);
  } else {
    see_text(cell);
  }
}

std::string field_profile::type_name() const {
  const std::pair<std::size_t, const char*> kinds[] = {{numbers, fractional ? "number" : "integer"},
                                                       {booleans, "boolean"},
                                                       {texts, "text"},
                                                       {arrays, "array"},
                                                       {values - numbers - booleans - texts - arrays, "object"}};
  std::string out;
  for (const auto& [count, kind] : kinds)
    if (count > 0) out.append(out.empty() ? "" : " or ").append(kind);
  return out.empty() ? "null" : out;
}

field_profile& field_survey::at(std::string_view name) {
  if (const auto known = index_.find(name); known != index_.end()) return fields_[known->second];
  index_.emplace(name, fields_.size());
  fields_.emplace_back().name = name;
  return fields_.back();
}

const field_profile* field_survey::find(std::string_view name) const {
  const auto known = index_.find(name);
  return known == index_.end() ? nullptr : &fields_[known->second];
}

std::vector<std::string> field_survey::names() const {
  std::vector<std::string> out;
  out.reserve(fields_.size());
  for (const auto& field : fields_) out.push_back(field.name);
  return out;
}

}  // namespace waggle::ctl
