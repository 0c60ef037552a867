#include "tools/wagglectl/import/json_splitter.hpp"

#include <algorithm>

#include "base/json.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// Finds the end of one value by its brackets and quotes, across any number of windows.
class value_scanner {
 public:
  /// How many of `bytes` belong to the value.
  std::size_t scan(std::string_view bytes) {
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      const char c = bytes[i];
      if (escaped_) {
        escaped_ = false;
      } else if (in_string_) {
        escaped_ = c == '\\';
        in_string_ = c != '"';
        done_ = !in_string_ && depth_ == 0;
      } else if (depth_ == 0 && begun_ && (c == ',' || c == ']' || c == '}' || c == '\n')) {
        done_ = true;
        return i;
      } else if (c == '"') {
        in_string_ = true;
      } else if (c == '{' || c == '[') {
        ++depth_;
      } else if (c == '}' || c == ']') {
        done_ = --depth_ <= 0;
      }
      begun_ = true;
      if (done_) return i + 1;
    }
    return bytes.size();
  }
  bool done() const { return done_; }

 private:
  std::int64_t depth_ = 0;
  bool in_string_ = false;
  bool escaped_ = false;
  bool begun_ = false;
  bool done_ = false;
};

/// A comment, or the code fence of text that was copied from Markdown.
bool is_remark(std::string_view text) { return text.starts_with("//") || text.starts_with("```"); }

/// The offset of the first byte from `at` on that is not blank or in a remark.
std::size_t content_from(std::string_view text, std::size_t at) {
  for (;;) {
    at = std::min(text.find_first_not_of(" \t\r\n", at), text.size());
    if (!is_remark(text.substr(at))) return at;
    at = text.find('\n', at);
  }
}

char content_at(std::string_view text, std::size_t at) {
  at = content_from(text, at);
  return at < text.size() ? text[at] : '\0';
}

/// For `{"count": 2, "points": [{…}, {…}]}`. An object with a member that has a role is a record itself.
json_framing wrapped_array(std::string_view text, std::size_t at, const reader_options& options) {
  json_framing found;
  for (++at; content_at(text, at) == '"'; at = content_from(text, at) + (content_at(text, at) == ',' ? 1 : 0)) {
    at = content_from(text, at);
    const auto length = value_scanner().scan(text.substr(at));
    if (length < 2 || content_at(text, at + length) != ':') break;
    const auto name = text.substr(at + 1, length - 2);
    at = content_from(text, content_from(text, at + length) + 1);
    const bool records = content_at(text, at) == '[' && content_at(text, at + 1) == '{';
    if (!records && (names_a_role(name, options) || names_a_vector(name)) && lower_ascii(name) != "metadata") return {};
    if (records && found.wrapper.empty()) found = {json_framing::kind::array, at + 1, std::string(name)};
    at += value_scanner().scan(text.substr(at));
  }
  return found;
}

/// Consumes blanks, commas and remarks. Gives the next byte, or -1 at the end.
result<int> skip_gap(buffered_input& in) {
  std::string remark;
  for (;;) {
    const auto next = in.peek(3);
    if (!next) return next.error();
    if (next->empty()) return -1;
    if (is_remark(*next)) {
      if (const auto line = in.read_line(remark, 0); !line) return line.error();
    } else if (std::string_view(" \t\r\n,").find(next->front()) != next->npos) {
      in.consume(1);
    } else {
      return static_cast<unsigned char>(next->front());
    }
  }
}

result<split_status> read_value(buffered_input& in, std::string& out) {
  out.clear();
  value_scanner scanner;
  bool too_long = false;
  while (!scanner.done()) {
    const auto bytes = in.window();
    if (!bytes) return bytes.error();
    if (bytes->empty()) return failure(ec::parse_error, "the source ends inside a record");
    const auto n = scanner.scan(*bytes);
    too_long = too_long || out.size() + n > record_bytes_max;
    if (!too_long) out += bytes->substr(0, n);
    in.consume(n);
  }
  return too_long ? split_status::too_long : split_status::record;
}

/// Behind the array of an outer object, only that object's other members may follow.
result<split_status> finish_wrapper(buffered_input& in, std::string& scratch) {
  for (;;) {
    const auto next = skip_gap(in);
    if (!next) return next.error();
    if (*next < 0) return failure(ec::parse_error, "the source ends before its outer object is closed");
    if (*next == '}' || *next == ':') {
      in.consume(1);
      if (*next == '}') return split_status::end;
    } else if (const auto skipped = read_value(in, scratch); !skipped) {
      return skipped;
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
  return content.empty() || is_remark(content) ? split_status::blank : split_status::record;
}

}  // namespace

bool looks_like_json(std::string_view text) {
  const auto at = content_from(text, 0);
  if (content_at(text, at) == '{') return std::string_view("\"'}").find(content_at(text, at + 1)) != text.npos;
  return content_at(text, at) == '[' && (content_at(text, at + 1) == '{' || content_at(text, at + 1) == '[');
}

json_framing detect_framing(std::string_view sample, bool whole, const reader_options& options) {
  const auto at = content_from(sample, sample.size() - without_bom(sample).size());
  const char first = content_at(sample, at);
  if (first == '[') {
    const char second = content_at(sample, at + 1);
    if (second == '{' || second == '[' || second == ']') return {json_framing::kind::array, at + 1, {}};
  }
  if (first != '{') return {};
  value_scanner scanner;
  const auto value = sample.substr(at, scanner.scan(sample.substr(at)));
  const bool only_value = scanner.done() ? whole && content_at(sample, at + value.size()) == '\0'
                                         : value.find("}\n{") == value.npos && value.find("}\r\n{") == value.npos;
  if (only_value)
    if (auto wrapped = wrapped_array(sample, at, options); !wrapped.wrapper.empty()) return wrapped;
  // A broken first line of JSON Lines spans several lines as well, but is not valid.
  const auto line_end = value.find('\n');
  if (line_end != value.npos && (trimmed(value.substr(0, line_end)) == "{" || json_parser().parse(value)))
    return {json_framing::kind::sequence, at, {}};
  return {};
}

result<split_status> split_json(buffered_input& in, const json_framing& framing, std::string& out) {
  if (framing.what == json_framing::kind::lines) return split_line(in, out);
  const bool in_array = framing.what == json_framing::kind::array;
  for (;;) {
    auto next = skip_gap(in);
    if (!next) return next.error();
    if (*next < 0 && in_array) return failure(ec::parse_error, "the source ends before its array is closed");
    if (*next < 0) return split_status::end;
    if (*next != ']' || !in_array) return read_value(in, out);
    in.consume(1);
    if (!framing.wrapper.empty())
      if (const auto finished = finish_wrapper(in, out); !finished) return finished;
    next = skip_gap(in);
    if (!next) return next.error();
    if (*next < 0) return split_status::end;
    if (*next != '[' || !framing.wrapper.empty()) return failure(ec::parse_error, "more text follows the array");
    in.consume(1);
  }
}

}  // namespace waggle::ctl
