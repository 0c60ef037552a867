#include "tools/wagglectl/import/json_splitter.hpp"

#include <algorithm>

#include "base/json.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/json_scanner.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

bool opens_records(std::string_view text, std::size_t at) {
  return json_content_at(text, at) == '[' && json_content_at(text, at + 1) == '{';
}

/// An object with such a member is a record itself.
bool marks_a_record(std::string_view name, const reader_options& options) {
  return (names_a_role(name, options) || names_a_vector(name)) && lower_ascii(name) != "metadata";
}

/// For `{"count": 2, "points": [{…}, {…}]}`.
json_framing wrapped_array(std::string_view text, std::size_t object, const reader_options& options) {
  json_framing found;
  for (const auto& [name, at] : scan_json_members(text, object)) {
    const bool records = opens_records(text, at);
    if (!records && marks_a_record(name, options)) return {};
    if (records && found.wrapper.empty()) found = {json_framing::kind::array, at + 1, std::string(name), 1};
  }
  return found;
}

/// For `{"a": {"id": "a", …}, "b": {"id": "b", …}}`.
bool opens_keyed_records(std::string_view text, std::size_t at) {
  if (json_content_at(text, at) != '{') return false;
  const auto records = scan_json_members(text, at);
  if (records.empty() || json_content_at(text, records.front().at) != '{') return false;
  return std::ranges::count(scan_json_members(text, records.front().at), "id", &scanned_member::name) > 0;
}

json_framing response_records(std::string_view text, std::size_t object, const reader_options& options,
                              std::uint8_t depth) {
  constexpr std::string_view outer_names[] = {"result", "results", "response", "hits", "data", "Get"};
  constexpr std::uint8_t depth_max = 4;
  json_framing found;
  for (const auto& [name, at] : scan_json_members(text, object)) {
    const bool keyed = name == "vectors" && opens_keyed_records(text, at);
    const bool records = keyed || opens_records(text, at);
    if (!records && marks_a_record(name, options)) return {};
    if (!found.wrapper.empty()) continue;
    if (records) {
      found = {json_framing::kind::array, at + 1, std::string(name), depth, keyed};
    } else if (json_content_at(text, at) == '{' && depth < depth_max && std::ranges::count(outer_names, name) > 0) {
      found = response_records(text, at, options, depth + 1);
      if (!found.wrapper.empty()) found.wrapper.insert(0, std::string(name) + ".");
    }
  }
  return found;
}

result<split_status> read_record_text(buffered_input& in, bool keyed, std::string& out) {
  if (keyed) {
    if (const auto key = read_json_key(in); !key) return key.error();
    if (const auto next = skip_json_gap(in); !next) return next.error();
  }
  const auto fits = read_json_value(in, out);
  if (!fits) return fits.error();
  return *fits ? split_status::record : split_status::too_long;
}

/// Behind the array of an outer object, only that object's other members may follow.
result<split_status> finish_wrapper(buffered_input& in, std::string& scratch) {
  for (;;) {
    const auto next = skip_json_gap(in);
    if (!next) return next.error();
    if (*next < 0) return failure(ec::parse_error, "the source ends before its outer object is closed");
    if (*next == '}' || *next == ':') {
      in.consume(1);
      if (*next == '}') return split_status::end;
    } else if (const auto skipped = read_json_value(in, scratch); !skipped) {
      return skipped.error();
    }
  }
}

result<split_status> split_line(buffered_input& in, std::string& out) {
  const auto status = in.read_line(out, record_bytes_max);
  if (!status) return status.error();
  if (*status == buffered_input::line_status::end) return split_status::end;
  if (*status == buffered_input::line_status::too_long) return split_status::too_long;
  // Files that were joined have a byte order mark in later lines, too.
  out.erase(0, out.size() - without_bom(out).size());
  const auto content = trimmed(out);
  return content.empty() || is_json_remark(content) ? split_status::blank : split_status::record;
}

}  // namespace

bool looks_like_json(std::string_view text) {
  const auto at = json_content_from(text, 0);
  if (json_content_at(text, at) == '{')
    return std::string_view("\"'}").find(json_content_at(text, at + 1)) != text.npos;
  return json_content_at(text, at) == '[' &&
         (json_content_at(text, at + 1) == '{' || json_content_at(text, at + 1) == '[');
}

json_framing detect_framing(std::string_view sample, bool whole, const reader_options& options) {
  const auto at = json_content_from(sample, sample.size() - without_bom(sample).size());
  const char first = json_content_at(sample, at);
  if (first == '[') {
    const char second = json_content_at(sample, at + 1);
    if (second == '{' || second == '[' || second == ']') return {json_framing::kind::array, at + 1, {}};
  }
  if (first != '{') return {};
  if (sole_json_object(sample, whole))
    if (auto wrapped = wrapped_array(sample, at, options); !wrapped.wrapper.empty()) return wrapped;
  const auto value = first_json_value(sample.substr(at));
  // A broken first line of JSON Lines spans several lines as well, but is not valid.
  const auto line_end = value.find('\n');
  if (line_end != value.npos && (trimmed(value.substr(0, line_end)) == "{" || json_parser().parse(value)))
    return {json_framing::kind::sequence, at, {}};
  return {};
}

json_framing detect_point_framing(std::string_view sample, bool whole, const reader_options& options) {
  auto framing = detect_framing(sample, whole, options);
  const auto object = framing.wrapper.empty() ? sole_json_object(sample, whole) : std::nullopt;
  auto inner = object ? response_records(sample, *object, options, 1) : json_framing();
  return inner.wrapper.empty() ? framing : inner;
}

result<split_status> split_json(buffered_input& in, const json_framing& framing, std::string& out) {
  if (framing.what == json_framing::kind::lines) return split_line(in, out);
  const bool in_array = framing.what == json_framing::kind::array;
  for (;;) {
    auto next = skip_json_gap(in);
    if (!next) return next.error();
    if (*next < 0 && in_array) return failure(ec::parse_error, "the source ends before its array is closed");
    if (*next < 0) return split_status::end;
    if (*next != (framing.keyed ? '}' : ']') || !in_array) return read_record_text(in, framing.keyed, out);
    in.consume(1);
    for (std::uint8_t open = framing.depth; open > 0; --open)
      if (const auto finished = finish_wrapper(in, out); !finished) return finished;
    next = skip_json_gap(in);
    if (!next) return next.error();
    if (*next < 0) return split_status::end;
    if (*next != '[' || !framing.wrapper.empty()) return failure(ec::parse_error, "more text follows the array");
    in.consume(1);
  }
}

}  // namespace waggle::ctl
