#include "graphql/answer.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/names.hpp"
#include "base/text_out.hpp"

namespace waggle::graphql {
namespace {

std::string path_text(const std::vector<std::variant<std::string_view, std::size_t>>& path) {
  std::string text;
  json_writer w(text);
  w.begin_array();
  for (const auto& step : path) std::visit([&w](const auto& s) { w.value(s); }, step);
  w.end_array();
  return text;
}

const output& as_value(const output& item) { return item; }
json_value as_value(json_value::element item) { return json_value(item); }

bool same_word(std::string_view a, std::string_view b) {
  return std::ranges::equal(a, b, [](char x, char y) { return (x | 32) == (y | 32); });
}

}  // namespace

void append_error(std::string& out, const failure& why, const answer_context& of, const offset* at, std::string_view path) {
  const auto& row = info(why.code);
  json_writer w(out);
  w.begin_object().member("message", is_utf8(why.message) && !why.message.empty() ? std::string_view(why.message) : row.text);
  if (at) {
    const auto where = place_of(of.document, *at);
    w.key("locations").begin_array().begin_object().member("line", where.line).member("column", where.column).end_object().end_array();
  }
  if (!path.empty()) w.member_raw("path", path);
  w.key("extensions").begin_object().member("code", row.name).member("status", row.http_status).member("request_id", of.request_id);
  if (!why.details.empty()) w.member_raw("details", why.details);
  if (why.retry_after_seconds > 0) w.member("retry_after_seconds", why.retry_after_seconds);
  if (!why.extra_members.empty()) out.append(",").append(why.extra_members);
  w.end_object().end_object();
}

std::string refusal(const std::vector<fault>& faults, const answer_context& of) {
  std::string out = R"({"errors":[)";
  for (const auto& one : faults) {
    if (&one != &faults.front()) out += ',';
    append_error(out, failure(one.of_syntax ? ec::parse_error : ec::validation_error, one.message), of, &one.at, "");
  }
  return out + "]}";
}

std::string refusal(const failure& why, std::string_view request_id) {
  std::string out = R"({"errors":[)";
  append_error(out, why, {"", request_id}, nullptr, "");
  return out + "]}";
}

void answer_writer::begin(const planned_field& field) {
  data_ += data_.empty() ? '{' : ',';
  append_json_string(data_, field.name);
  data_ += ':';
  path_.assign(1, std::string_view(field.name));
}

bool answer_writer::add(const planned_field& field, const output& found) { return add_value(field, found); }
bool answer_writer::add(const planned_field& field, const json_value& found) { return add_value(field, found); }

template <class Value>
bool answer_writer::add_value(const planned_field& field, const Value& found) {
  const auto data_before = data_.size(), errors_before = errors_.size();
  begin(field);
  const bool written = write(field, field.definition->type, found);
  if (over_budget_) {
    const auto why = std::move(*over_budget_);
    over_budget_.reset();
    data_.resize(data_before);
    data_.shrink_to_fit();
    errors_.resize(errors_before);
    checked_bytes_ = bytes();
    return add(field, why);
  }
  if (!written) without_data_ = true;
  return !without_data_;
}

bool answer_writer::within_budget() {
  constexpr std::size_t step_bytes = 64 * 1024;
  if (!fits_ || bytes() < checked_bytes_ + step_bytes) return true;
  checked_bytes_ = bytes();
  if (const auto fits = fits_(checked_bytes_); !fits) over_budget_ = fits.error();
  return !over_budget_;
}

bool answer_writer::add(const planned_field& field, const failure& why) {
  begin(field);
  refuse(field, why);
  data_ += "null";
  if (field.definition->type.required) without_data_ = true;
  return !without_data_;
}

bool answer_writer::add_known(const planned_field& field, const type_definition& root) {
  const auto& name = field.definition->name;
  if (name == "__typename") {
    begin(field);
    append_json_string(data_, root.name);
  } else if (name == "__schema") {
    add(field, itself_.schema_value());
  } else if (name == "__type") {
    json_parser parser;
    const auto wanted = parser.parse(field.arguments.member("name")->json);
    add(field, wanted ? itself_.type(wanted->as_string()) : json_value());
  } else {
    return false;
  }
  return true;
}

std::string answer_writer::take() {
  std::string out = "{";
  if (!errors_.empty()) out.append(R"("errors":[)").append(errors_).append("],");
  out += R"("data":)";
  if (without_data_) return out + "null}";
  if (data_.empty()) data_ += '{';
  out.reserve(out.size() + data_.size() + 2);
  out.append(data_).append("}}");
  return out;
}

bool answer_writer::refuse(const planned_field& field, const failure& why) {
  if (!errors_.empty()) errors_ += ',';
  append_error(errors_, why, of_, &field.at, path_text(path_));
  return false;
}

/// False when there is nothing and nothing may not be here; then it is up to what is around it.
template <class Value>
bool answer_writer::write(const planned_field& field, const type_ref& type, const Value& found) {
  const auto before = data_.size();
  if (!found.missing() && write_present(field, type, found)) return within_budget();
  if (over_budget_) return false;
  if (found.missing() && type.required) refuse(field, failure::internal("graphql: no value for " + field.definition->name));
  data_.resize(before);
  if (type.required) return false;
  data_ += "null";
  return true;
}

template <class Value>
bool answer_writer::write_present(const planned_field& field, const type_ref& type, const Value& found) {
  if constexpr (std::same_as<Value, output>) {
    if (const auto* numbers = found.template get<std::vector<float>>(); numbers && type.is_list()) {
      append_floats(data_, *numbers);
      return true;
    }
  } else if (const auto ref = found["ref"]; ref.present() && field.type->name == "__Type") {
    return write_object(field, itself_.type(ref.as_string()));
  }
  if (!type.is_list()) {
    if (!field.type->is_leaf()) return write_object(field, found);
    return write_leaf(*field.type, found) || refuse(field, failure(ec::internal_error, "The value does not fit into " + field.type->name));
  }
  if (!found.is_array()) return refuse(field, failure(ec::internal_error));
  data_ += '[';
  std::size_t index = 0;
  for (const auto& element : found.as_array()) {
    if (index > 0) data_ += ',';
    path_.emplace_back(index++);
    const bool fine = write(field, type.item.front(), as_value(element));
    path_.pop_back();
    if (!fine) return false;
  }
  data_ += ']';
  return true;
}

template <class Value>
bool answer_writer::write_object(const planned_field& field, const Value& found) {
  data_ += '{';
  for (const auto& one : field.selections) {
    if (&one != &field.selections.front()) data_ += ',';
    append_json_string(data_, one.name);
    data_ += ':';
    const auto& name = one.definition->name;
    if (name == "__typename") {
      append_json_string(data_, field.type->name);
    } else {
      path_.emplace_back(std::string_view(one.name));
      const bool fine = write(one, one.definition->type, found[name]);
      path_.pop_back();
      if (!fine) return false;
    }
  }
  data_ += '}';
  return true;
}

bool answer_writer::write_enum(const type_definition& type, std::string_view name) {
  const auto value = std::ranges::find_if(type.values, [&](const enum_value& v) { return same_word(v.name, name); });
  if (value == type.values.end()) return false;
  append_json_string(data_, value->name);
  return true;
}

bool answer_writer::write_leaf(const type_definition& type, const output& found) {
  const auto& name = type.name;
  if (const auto* text = found.get<std::string>()) {
    if (type.is == type_definition::kind::enumeration) return write_enum(type, *text);
    append_json_string(data_, *text);
    return name != "Int" && name != "Float" && name != "Boolean";
  }
  if (const auto* whole = found.get<std::int64_t>()) {
    append_number(data_, *whole);
    return name == "Float" || (name == "Int" && std::in_range<std::int32_t>(*whole));
  }
  if (const auto* number = found.get<float>()) {
    append_number(data_, *number);
    return name == "Float" && std::isfinite(*number);
  }
  if (const auto* flag = found.get<bool>()) {
    data_ += *flag ? "true" : "false";
    return name == "Boolean";
  }
  const auto* json = found.get<output::json>();
  if (json) data_ += json->text;
  return json && name == "JSON";
}

bool answer_writer::write_leaf(const type_definition& type, const json_value& found) {
  if (type.is == type_definition::kind::enumeration) return found.is_string() && write_enum(type, found.as_string());
  bool fits = true;
  if (type.name == "Int") {
    std::int64_t whole = 0;
    fits = found.get_int64(whole) && whole >= std::numeric_limits<std::int32_t>::min() && whole <= std::numeric_limits<std::int32_t>::max();
  } else if (type.name == "Float") {
    fits = found.is_number();
  } else if (type.name == "Boolean") {
    fits = found.is_bool();
  } else if (type.name != "JSON") {
    fits = found.is_string();
  }
  if (fits) found.append_text(data_);
  return fits;
}

}  // namespace waggle::graphql
