#include "base/json.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/limits.hpp"
#include "base/packed_floats.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {
using simdjson::dom::element_type;

/// A double stays one: without fraction or exponent it would read back as an integer, or, beyond 64 bits, not at all.
void append_double(std::string& out, double v) {
  const auto start = out.size();
  append_number(out, v);
  if (out.find_first_of(".e", start) == out.npos) out += ".0";
}

void append_element(std::string& out, const simdjson::dom::element& e) {
  switch (e.type()) {
    case element_type::OBJECT: {
      out += '{';
      bool first = true;
      for (const auto member : simdjson::dom::object(e)) {
        if (!first) out += ',';
        first = false;
        append_json_string(out, member.key);
        out += ':';
        append_element(out, member.value);
      }
      out += '}';
      break;
    }
    case element_type::ARRAY: {
      out += '[';
      bool first = true;
      for (const auto item : simdjson::dom::array(e)) {
        if (!first) out += ',';
        first = false;
        append_element(out, item);
      }
      out += ']';
      break;
    }
    case element_type::STRING: append_json_string(out, std::string_view(e)); break;
    case element_type::INT64: append_number(out, std::int64_t(e)); break;
    case element_type::UINT64: append_number(out, std::uint64_t(e)); break;
    case element_type::DOUBLE: append_double(out, double(e)); break;
    case element_type::BOOL: out += bool(e) ? "true" : "false"; break;
    case element_type::NULL_VALUE: out += "null"; break;
  }
}
/// simdjson refuses a value at its maximum depth itself (an empty array or object it does not count).
constexpr std::size_t parser_depth = limits::json_depth_max + 1;

/// Python's json module, among others, writes these words, and simdjson blames a missing comma for them.
bool has_nan_or_infinity(std::string_view text) {
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    if (text[i] == '"')
      in_string = !in_string;
    else if (in_string)
      i += text[i] == '\\' ? 1 : 0;
    else if (text.substr(i).starts_with("NaN") || text.substr(i).starts_with("Infinity"))
      return true;
  }
  return false;
}

/// The same on every system: later versions of simdjson add the error's name, and that it is fatal to the parser.
std::string_view describe(simdjson::error_code code) {
  std::string_view text = simdjson::error_message(code);
  const auto name_end = text.find_first_not_of("ABCDEFGHIJKLMNOPQRSTUVWXYZ_8");
  if (name_end != std::string_view::npos && text.substr(name_end).starts_with(": ")) text.remove_prefix(name_end + 2);
  text = text.substr(0, text.find(" This is a fatal"));
  return text.substr(0, text.find_last_not_of(' ') + 1);
}

failure parse_failure(simdjson::error_code code, std::string_view body = {}) {
  failure why(ec::parse_error);
  why.subject = "is not valid JSON: ";
  why.subject += has_nan_or_infinity(body) ? "it contains NaN or Infinity; send finite numbers only" : describe(code);
  if (code == simdjson::DEPTH_ERROR) why.subject = "is nested deeper than 64 levels";
  why.message = "The body " + why.subject;
  return why;
}
}  // namespace

std::string detail_of(const failure& why, std::string_view member) {
  json_parser parser;
  const auto details = parser.parse(why.details);
  return details && (*details)[member].is_string() ? std::string((*details)[member].as_string()) : std::string();
}

json_value json_value::operator[](std::string_view name) const {
  if (!is_object()) return {};
  simdjson::dom::element found;
  if (element_.get_object().value_unsafe().at_key(name).get(found)) return {};
  return json_value(found);
}
std::string_view json_value::as_string() const {
  std::string_view text;
  if (element_.get_string().get(text)) return {};
  return text;
}
bool json_value::as_bool() const {
  bool v = false;
  if (element_.get_bool().get(v)) return false;
  return v;
}
double json_value::as_double() const {
  double v = 0;
  if (element_.get_double().get(v)) return 0;
  return v;
}
bool json_value::get_uint64(std::uint64_t& out) const { return present_ && !element_.get_uint64().get(out); }
bool json_value::get_int64(std::int64_t& out) const { return present_ && !element_.get_int64().get(out); }
simdjson::dom::object json_value::as_object() const { return element_.get_object().value_unsafe(); }
simdjson::dom::array json_value::as_array() const { return element_.get_array().value_unsafe(); }
std::size_t json_value::size() const {
  if (is_array()) {
    std::size_t n = 0;
    for ([[maybe_unused]] const auto item : as_array()) ++n;
    return n;
  }
  if (is_object()) {
    std::size_t n = 0;
    for ([[maybe_unused]] const auto member : as_object()) ++n;
    return n;
  }
  return 0;
}
std::string json_value::to_text() const {
  std::string out;
  append_text(out);
  return out;
}
void json_value::append_text(std::string& out) const {
  if (present_)
    append_element(out, element_);
  else
    out += "null";
}

namespace {
/// simdjson does not count an empty container at the last level: only then is the depth counted by hand.
bool empty_container_too_deep(std::string_view text) {
  if (text.find("[]") == text.npos && text.find("{}") == text.npos) return false;
  std::size_t depth = 0;
  bool in_string = false;
  for (std::size_t i = 0; i < text.size(); ++i) {
    const char c = text[i];
    if (in_string) {
      if (c == '\\') ++i;
      if (c == '"') in_string = false;
    } else if (c == '"') {
      in_string = true;
    } else if (c == '[' || c == '{') {
      if (++depth > limits::json_depth_max) return true;
    } else if (c == ']' || c == '}') {
      --depth;
    }
  }
  return false;
}
}  // namespace

result<json_value> json_parser::parse(std::string_view text) {
  // What is needed only while parsing is the thread's, and so in the processor's caches; but no thread keeps that of a large text.
  constexpr std::size_t shared_bytes_max = 16 * 1024;
  static thread_local simdjson::dom::parser of_thread;
  auto& parser = text.size() <= shared_bytes_max ? of_thread : parser_;
  simdjson::dom::element root;
  if (parser.max_depth() != parser_depth) {
    if (const auto error = parser.allocate(text.size() + 1, parser_depth)) return parse_failure(error);
    // The largest text first: then it never grows, which would tell of the texts before.
    if (&parser == &of_thread) {
      const auto largest = std::string(shared_bytes_max - 1, ' ') + '0';
      if (const auto error = parser.parse_into_document(parser_.doc, largest.data(), largest.size(), true).get(root)) return parse_failure(error);
    }
  }
  if (const auto error = parser.parse_into_document(parser_.doc, text.data(), text.size(), true).get(root)) return parse_failure(error, text);
  if (empty_container_too_deep(text)) return parse_failure(simdjson::DEPTH_ERROR);
  return json_value(root);
}

result<json_value> json_parser::parse_padded(std::string_view text) {
  if (parser_.max_depth() != parser_depth)
    if (const auto error = parser_.allocate(text.size() + 1, parser_depth)) return parse_failure(error);
  simdjson::dom::element root;
  if (const auto error = parser_.parse(text.data(), text.size(), false).get(root)) return parse_failure(error, text);
  return json_value(root);
}

result<void> read_floats(const json_value& value, std::string_view field, std::vector<float>& out) {
  out.clear();
  if (!value.is_array()) return failure::validation(field, "must be an array of numbers");
  const auto array = value.as_array();
  if (std::string_view packed; array.size() == 1 && !(*array.begin()).get_string().get(packed)) {
    if (!read_packed_floats(packed, out)) return failure::validation(field, "must hold numbers only");
    const bool finite = std::all_of(out.begin(), out.end(), [](float f) { return std::isfinite(f); });
    return finite ? result<void>() : failure::validation(field, "must hold finite numbers only");
  }
  out.reserve(array.size());
  for (const auto item : array) {
    double v;
    if (item.get_double().get(v)) return failure::validation(field, "must hold numbers only");
    const auto f = static_cast<float>(v);
    if (!std::isfinite(f)) return failure::validation(field, "holds a number that does not fit a 32-bit float");
    out.push_back(f);
  }
  return {};
}

}  // namespace waggle
