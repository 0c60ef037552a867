#include "storage/backup/json_pieces.hpp"

#include "base/text_out.hpp"

namespace waggle {
namespace {
bool is_space(char c) { return c == ' ' || c == '\n' || c == '\r' || c == '\t'; }
bool ends_scalar(char c) { return is_space(c) || c == ',' || c == ']' || c == '}' || c == ':'; }

/// Follows a value character by character.
class value_end {
 public:
  /// How many of the bytes belong to it.
  std::size_t feed(std::string_view bytes) {
    for (std::size_t i = 0; i < bytes.size(); ++i) {
      const char c = bytes[i];
      if (quoted_) {
        if (escaped_)
          escaped_ = false;
        else if (c == '\\')
          escaped_ = true;
        else if (c == '"')
          quoted_ = false;
        if (quoted_ || depth_ > 0) continue;
        ended_ = true;
        return i + 1;
      }
      if (depth_ == 0 && ends_scalar(c)) {
        ended_ = true;
        return i;
      }
      begun_ = true;
      if (c == '"') quoted_ = true;
      if (c == '{' || c == '[') ++depth_;
      if ((c == '}' || c == ']') && --depth_ == 0) {
        ended_ = true;
        return i + 1;
      }
    }
    return bytes.size();
  }
  bool ended() const { return ended_; }
  bool is_scalar() const { return begun_ && depth_ == 0 && !quoted_; }

 private:
  int depth_ = 0;
  bool begun_ = false, quoted_ = false, escaped_ = false, ended_ = false;
};
}  // namespace

failure invalid_backup(std::string_view reason, std::string message) {
  std::string details;
  json_writer(details).begin_object().member("reason", reason).end_object();
  return failure(ec::invalid_backup, std::move(message), std::move(details));
}

result<bool> json_pieces::fill() {
  buffer_.erase(0, at_);
  at_ = 0;
  return more_(buffer_);
}

result<char> json_pieces::peek() {
  while (true) {
    while (at_ < buffer_.size() && is_space(buffer_[at_])) ++at_;
    if (at_ < buffer_.size() && buffer_[at_] == '\0') return invalid_backup("format", "The backup is not valid JSON");
    if (at_ < buffer_.size()) return buffer_[at_];
    const auto more = fill();
    if (!more) return more.error();
    if (!*more) return '\0';
  }
}

result<void> json_pieces::expect(char wanted) {
  const auto next = peek();
  if (!next) return next.error();
  if (*next != wanted) return invalid_backup("format", std::string("The backup is not valid JSON: '") + wanted + "' is missing");
  ++at_;
  return {};
}

result<bool> json_pieces::another(char close) {
  const auto next = peek();
  if (!next) return next.error();
  if (*next != ',' && *next != close) return invalid_backup("format", "The backup is not valid JSON, or is truncated");
  ++at_;
  return *next == ',';
}

result<std::string_view> json_pieces::value() {
  if (const auto first = peek(); !first) return first.error();
  value_end end;
  std::size_t seen = 0;
  while (true) {
    seen += end.feed(std::string_view(buffer_).substr(at_ + seen));
    if (end.ended()) break;
    if (seen > value_bytes_max_) return invalid_backup("limit", "The backup has a value that is too large");
    const auto more = fill();
    if (!more) return more.error();
    if (!*more && !end.is_scalar()) return invalid_backup("format", "The backup is truncated");
    if (!*more) break;
  }
  const auto from = at_;
  at_ += seen;
  return std::string_view(buffer_).substr(from, seen);
}

}  // namespace waggle
