#include "net/rest/form_reader.hpp"

#include <strings.h>

#include <algorithm>
#include <cstring>
#include <optional>

namespace waggle::rest {
namespace {
constexpr std::string_view line_end = "\r\n";

/// In any case.
bool is_token(std::string_view text, std::string_view token) {
  return text.size() == token.size() && ::strncasecmp(text.begin(), token.begin(), text.size()) == 0;
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.size(), text.find_first_not_of(" \t")));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

/// Removes the text up to the next ';' outside quotes, and returns it.
std::string_view take_item(std::string_view& rest) {
  std::size_t end = 0;
  for (bool quoted = false; end < rest.size() && (quoted || rest[end] != ';'); ++end)
    if (rest[end] == '"') quoted = !quoted;
  const auto item = rest.substr(0, end);
  rest.remove_prefix(std::min(rest.size(), end + 1));
  return without_blanks(item);
}

/// Of a header value `type; name=value; …`. "" if it has another type or lacks the parameter.
std::string_view header_parameter(std::string_view value, std::string_view type, std::string_view name) {
  if (!is_token(take_item(value), type)) return {};
  while (!value.empty()) {
    const auto item = take_item(value);
    const auto equals = item.find('=');
    if (equals == std::string_view::npos || !is_token(item.substr(0, equals), name)) continue;
    const auto text = item.substr(equals + 1);
    return text.size() >= 2 && text.front() == '"' && text.back() == '"' ? text.substr(1, text.size() - 2) : text;
  }
  return {};
}

/// Removes the text up to and including `mark`, and returns what stood before it.
std::optional<std::string_view> take_until(std::string_view& rest, std::string_view mark) {
  // Unlike string_view::find, memmem takes linear time on any input.
  const auto* found = static_cast<const char*>(::memmem(rest.data(), rest.size(), mark.data(), mark.size()));
  if (found == nullptr) return std::nullopt;
  const auto before = rest.substr(0, static_cast<std::size_t>(found - rest.data()));
  rest.remove_prefix(before.size() + mark.size());
  return before;
}

/// Removes the rest of a delimiter's line and the part's headers, and returns the part without its content.
std::optional<form_part> take_part_head(std::string_view& rest) {
  constexpr int lines_max = 16;
  constexpr std::string_view disposition = "Content-Disposition:";
  if (const auto padding = take_until(rest, line_end); !padding || !without_blanks(*padding).empty())
    return std::nullopt;
  form_part part;
  for (int lines = 0; lines < lines_max; ++lines) {
    const auto line = take_until(rest, line_end);
    if (!line) break;
    if (line->empty()) return part;
    if (!is_token(line->substr(0, disposition.size()), disposition)) continue;
    part.name = header_parameter(line->substr(disposition.size()), "form-data", "name");
    part.filename = header_parameter(line->substr(disposition.size()), "form-data", "filename");
  }
  return std::nullopt;
}

failure malformed_form() { return failure::validation("body", "is truncated, or is not multipart/form-data"); }

}  // namespace

result<form_reader> form_reader::open(std::string_view content_type, std::string_view body) {
  constexpr std::size_t boundary_bytes_max = 70;
  const auto boundary = header_parameter(content_type, "multipart/form-data", "boundary");
  if (boundary.empty() || boundary.size() > boundary_bytes_max)
    return failure::validation("Content-Type", "must be multipart/form-data with a boundary");
  auto delimiter = std::string(line_end).append("--").append(boundary);
  if (!take_until(body, std::string_view(delimiter).substr(line_end.size()))) return malformed_form();
  return form_reader(std::move(delimiter), body);
}

result<form_part> form_reader::next() {
  auto part = take_part_head(rest_);
  const auto content = part ? take_until(rest_, delimiter_) : std::nullopt;
  if (!part || !content || rest_.size() < 2) return malformed_form();
  part->content = *content;
  return *part;
}

}  // namespace waggle::rest
