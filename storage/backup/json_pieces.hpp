#pragma once
// Walks a JSON document of any size that comes piece by piece, and hands out values that fit into memory. It only finds where they end; who takes
// a value parses it, so nothing that is not JSON passes. Pure; one thread.
#include <functional>
#include <string>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

class json_pieces {
 public:
  /// Appends more of the document; false at its end.
  using source = std::function<result<bool>(std::string& to)>;
  json_pieces(source more, std::size_t value_bytes_max) : more_(std::move(more)), value_bytes_max_(value_bytes_max) {}

  /// The next character that is not white space, which stays; 0 at the end.
  result<char> peek();
  /// Takes it. INVALID_BACKUP when it is another one.
  result<void> expect(char wanted);
  /// Takes a whole value, or what stands between values up to a limit. Valid until the next call.
  result<std::string_view> value();
  /// Behind an element or a member: true when there is another one, false when `close` was taken.
  result<bool> another(char close);

 private:
  result<bool> fill();
  source more_;
  const std::size_t value_bytes_max_;
  std::string buffer_;
  std::size_t at_ = 0;
};

/// 400 INVALID_BACKUP; `reason`: checksum | format | limit.
failure invalid_backup(std::string_view reason, std::string message);

}  // namespace waggle
