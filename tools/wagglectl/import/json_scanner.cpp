#include "tools/wagglectl/import/json_scanner.hpp"

#include <algorithm>
#include <cstdint>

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

}  // namespace

bool is_json_remark(std::string_view text) { return text.starts_with("//") || text.starts_with("```"); }

std::size_t json_content_from(std::string_view text, std::size_t at) {
  for (;;) {
    at = std::min(text.find_first_not_of(" \t\r\n", at), text.size());
    if (!is_json_remark(text.substr(at))) return at;
    at = text.find('\n', at);
  }
}

char json_content_at(std::string_view text, std::size_t at) {
  at = json_content_from(text, at);
  return at < text.size() ? text[at] : '\0';
}

std::string_view first_json_value(std::string_view text) { return text.substr(0, value_scanner().scan(text)); }

std::optional<std::size_t> sole_json_object(std::string_view sample, bool whole) {
  const auto at = json_content_from(sample, sample.size() - without_bom(sample).size());
  if (json_content_at(sample, at) != '{') return std::nullopt;
  value_scanner scanner;
  const auto value = sample.substr(at, scanner.scan(sample.substr(at)));
  const bool sole = scanner.done() ? whole && json_content_at(sample, at + value.size()) == '\0'
                                   : value.find("}\n{") == value.npos && value.find("}\r\n{") == value.npos;
  return sole ? std::optional(at) : std::nullopt;
}

std::vector<scanned_member> scan_json_members(std::string_view text, std::size_t at) {
  std::vector<scanned_member> members;
  for (++at; json_content_at(text, at) == '"' && members.size() < csv_columns_max;) {
    at = json_content_from(text, at);
    const auto length = first_json_value(text.substr(at)).size();
    if (length < 2 || json_content_at(text, at + length) != ':') break;
    const auto name = text.substr(at + 1, length - 2);
    at = json_content_from(text, json_content_from(text, at + length) + 1);
    members.push_back({name, at});
    at = json_content_from(text, at + first_json_value(text.substr(at)).size());
    if (json_content_at(text, at) == ',') ++at;
  }
  return members;
}

result<int> skip_json_gap(buffered_input& in) {
  std::string remark;
  for (;;) {
    const auto next = in.peek(3);
    if (!next) return next.error();
    if (next->empty()) return -1;
    if (is_json_remark(*next)) {
      if (const auto line = in.read_line(remark, 0); !line) return line.error();
    } else if (std::string_view(" \t\r\n,").find(next->front()) != next->npos) {
      in.consume(1);
    } else {
      return static_cast<unsigned char>(next->front());
    }
  }
}

result<bool> read_json_value(buffered_input& in, std::string& out) {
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
  return !too_long;
}

result<std::string> read_json_key(buffered_input& in) {
  std::string key;
  const auto fits = read_json_value(in, key);
  if (!fits) return fits.error();
  const auto next = skip_json_gap(in);
  if (!next) return next.error();
  if (!*fits || key.size() < 2 || key.front() != '"' || *next != ':')
    return failure(ec::parse_error, in_quotes(key) + " stands where the name of a member should");
  in.consume(1);
  return key.substr(1, key.size() - 2);
}

}  // namespace waggle::ctl
