#pragma once
// Bolt's framing: a message is a series of chunks, each after its size in two bytes, and ends with an empty chunk. An
// empty chunk between messages means nothing. Pure; any thread.
#include <cstddef>
#include <cstdint>
#include <string>
#include <string_view>

namespace waggle::bolt {

inline constexpr std::size_t chunk_bytes_max = UINT16_MAX;

class chunk_reader {
 public:
  enum class progress : std::uint8_t { needs_input, complete, too_large };

  /// Moves bytes from `input` to `message`, until that is complete or has one byte more than `bytes_max`.
  progress read(std::string_view& input, std::string& message, std::size_t bytes_max);
  /// Drops the rest of the message that has begun, if one has. True at its end.
  bool skip(std::string_view& input);
  bool is_inside_message() const { return begun_; }

 private:
  /// Reads chunk headers until content follows or the input ends. True if the message ends instead.
  bool ends(std::string_view& input);
  std::string_view take(std::string_view& input, std::size_t bytes_max);

  std::size_t left_ = 0;  ///< of the present chunk
  int high_byte_ = -1;    ///< of a header that is half read
  bool begun_ = false;
};

inline void append_chunk_header(std::string& out, std::size_t bytes) {
  out.push_back(static_cast<char>(bytes >> 8));
  out.push_back(static_cast<char>(bytes));
}

void append_message(std::string& out, std::string_view message);

}  // namespace waggle::bolt
