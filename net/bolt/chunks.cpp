#include "net/bolt/chunks.hpp"

#include <algorithm>
#include <utility>

namespace waggle::bolt {

bool chunk_reader::ends(std::string_view& input) {
  while (left_ == 0 && !input.empty()) {
    const int byte = static_cast<std::uint8_t>(input.front());
    input.remove_prefix(1);
    if (high_byte_ < 0) {
      high_byte_ = byte;
      continue;
    }
    left_ = static_cast<std::size_t>(std::exchange(high_byte_, -1) << 8 | byte);
    if (std::exchange(begun_, left_ > 0) && left_ == 0) return true;
  }
  return false;
}

std::string_view chunk_reader::take(std::string_view& input, std::size_t bytes_max) {
  const auto content = input.substr(0, std::min(left_, bytes_max));
  input.remove_prefix(content.size());
  left_ -= content.size();
  return content;
}

auto chunk_reader::read(std::string_view& input, std::string& message, std::size_t bytes_max) -> progress {
  while (message.size() <= bytes_max) {
    if (ends(input)) return progress::complete;
    if (input.empty()) return progress::needs_input;
    message += take(input, bytes_max + 1 - message.size());
  }
  return progress::too_large;
}

bool chunk_reader::skip(std::string_view& input) {
  while (begun_ && !input.empty())
    if (!ends(input)) take(input, chunk_bytes_max);
  return !begun_;
}

void append_message(std::string& out, std::string_view message) {
  while (!message.empty()) {
    const auto chunk = message.substr(0, chunk_bytes_max);
    append_chunk_header(out, chunk.size());
    out += chunk;
    message.remove_prefix(chunk.size());
  }
  append_chunk_header(out, 0);
}

}  // namespace waggle::bolt
