#pragma once
// Bytes as lower-case hexadecimal digits. Pure; any thread.
#include <array>
#include <cstring>
#include <span>
#include <string>
#include <string_view>

namespace waggle {

/// Two digits for each byte; behind the last of them.
inline char* write_hex(char* to, std::span<const unsigned char> bytes) {
  static constexpr auto pairs = [] {
    constexpr char digits[] = "0123456789abcdef";
    std::array<std::array<char, 2>, 256> all{};
    for (std::size_t byte = 0; byte < all.size(); ++byte) all[byte] = {digits[byte >> 4], digits[byte & 15]};
    return all;
  }();
  for (const auto byte : bytes) to = static_cast<char*>(std::memcpy(to, &pairs[byte], 2)) + 2;
  return to;
}

/// 8-4-4-4-12 digits, for who has no use for a string of its own.
class uuid_text {
 public:
  explicit uuid_text(std::span<const unsigned char, 16> bytes) {
    char* to = write_hex(text_, bytes.first<4>());
    for (const std::size_t at : {4, 6, 8, 10}) {
      *to++ = '-';
      to = write_hex(to, bytes.subspan(at, 2));
    }
    write_hex(to, bytes.last<4>());
  }
  std::string_view view() const { return {text_, sizeof text_}; }

 private:
  char text_[36];
};

inline void append_hex(std::string& out, std::span<const unsigned char> bytes) {
  const auto before = out.size();
  out.resize(before + 2 * bytes.size());
  write_hex(out.data() + before, bytes);
}

inline std::string to_hex(std::span<const unsigned char> bytes) {
  std::string out;
  append_hex(out, bytes);
  return out;
}
inline std::string to_hex(std::string_view bytes) {
  return to_hex({reinterpret_cast<const unsigned char*>(bytes.data()), bytes.size()});
}

}  // namespace waggle
