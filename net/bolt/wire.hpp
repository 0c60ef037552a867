#pragma once
// PackStream's markers: writes and reads one item at a time, and knows nothing of what structures mean. Pure; any
// thread.
#include <bit>
#include <cstddef>
#include <cstdint>
#include <stdexcept>
#include <string>
#include <string_view>

namespace waggle::bolt {

namespace marker {
inline constexpr std::uint8_t tiny_string = 0x80;
inline constexpr std::uint8_t tiny_list = 0x90;
inline constexpr std::uint8_t tiny_map = 0xa0;
inline constexpr std::uint8_t structure = 0xb0;
inline constexpr std::uint8_t null = 0xc0;
inline constexpr std::uint8_t floating = 0xc1;
inline constexpr std::uint8_t no = 0xc2;
inline constexpr std::uint8_t yes = 0xc3;
// Each of these is followed by one byte. The next markers are followed by 2 and 4 bytes, and for integers by 8.
inline constexpr std::uint8_t integer = 0xc8;
inline constexpr std::uint8_t bytes = 0xcc;
inline constexpr std::uint8_t string = 0xd0;
inline constexpr std::uint8_t list = 0xd4;
inline constexpr std::uint8_t map = 0xd8;
}  // namespace marker

/// Appends to a string. A list, map or structure is followed by its items, which the caller writes.
class wire_writer {
 public:
  explicit wire_writer(std::string& out) : out_(out) {}

  wire_writer& null() { return put<0>(marker::null); }
  wire_writer& boolean(bool b) { return put<0>(b ? marker::yes : marker::no); }
  wire_writer& floating(double d) { return put<8>(marker::floating, std::bit_cast<std::uint64_t>(d)); }
  wire_writer& integer(std::int64_t i) {
    if (i >= -16 && i <= INT8_MAX) return put<0>(static_cast<std::uint8_t>(i));
    if (i >= INT8_MIN && i <= INT8_MAX) return put<1>(marker::integer, i);
    if (i >= INT16_MIN && i <= INT16_MAX) return put<2>(marker::integer + 1, i);
    if (i >= INT32_MIN && i <= INT32_MAX) return put<4>(marker::integer + 2, i);
    return put<8>(marker::integer + 3, i);
  }
  wire_writer& string(std::string_view utf8) {
    return sized(marker::tiny_string, marker::string, utf8.size()).raw(utf8);
  }
  wire_writer& bytes(std::string_view contents) { return with_wide_size(marker::bytes, contents.size()).raw(contents); }
  wire_writer& list(std::size_t items) { return sized(marker::tiny_list, marker::list, items); }
  wire_writer& map(std::size_t entries) { return sized(marker::tiny_map, marker::map, entries); }
  wire_writer& structure(std::uint8_t tag, std::uint8_t fields) { return put<1>(marker::structure | fields, tag); }
  /// Bytes that are PackStream already.
  wire_writer& raw(std::string_view packed) {
    out_.append(packed);
    return *this;
  }

 private:
  template <int Bytes>
  wire_writer& put(std::uint8_t mark, std::uint64_t number = 0) {
    if constexpr (Bytes == 0) {
      out_.push_back(static_cast<char>(mark));
    } else {
      char bytes[Bytes + 1] = {static_cast<char>(mark)};
      for (int i = 0; i < Bytes; ++i) bytes[Bytes - i] = static_cast<char>(number >> (8 * i));
      out_.append(bytes, Bytes + 1);
    }
    return *this;
  }
  wire_writer& sized(std::uint8_t tiny, std::uint8_t wide, std::size_t size) {
    return size < 16 ? put<0>(tiny | size) : with_wide_size(wide, size);
  }
  wire_writer& with_wide_size(std::uint8_t wide, std::size_t size) {
    if (size <= UINT8_MAX) return put<1>(wide, size);
    if (size <= UINT16_MAX) return put<2>(wide + 1, size);
    return put<4>(wide + 2, size);
  }

  std::string& out_;
};

/// Its text is safe to show to the client.
struct malformed : std::runtime_error {
  using std::runtime_error::runtime_error;
};

enum class item_kind : std::uint8_t { null, boolean, integer, floating, bytes, string, list, map, structure };

struct item {
  item_kind kind = item_kind::null;
  std::uint8_t tag = 0;
  /// An integer, 0 or 1, the bits of a float, or the number of a container's items, entries or fields.
  std::int64_t number = 0;
  /// Of a string or of bytes. Not yet checked to be UTF-8.
  std::string_view text;
};

/// Reads untrusted bytes, and throws `malformed`. All open containers together never announce more items than there are
/// bytes left, so a caller may reserve room for them.
class wire_reader {
 public:
  explicit wire_reader(std::string_view bytes) : rest_(bytes) {}

  /// Of a container, only the header.
  item next();
  /// The next item, which must be of this kind. `what` names it in the error.
  item expect(item_kind kind, std::string_view what);
  std::int64_t integer(std::string_view what) { return expect(item_kind::integer, what).number; }
  /// Checked to be UTF-8.
  std::string_view string(std::string_view what);
  /// Passes over a whole value of any depth, and returns its bytes.
  std::string_view skip();
  /// Passes over at most so many items of a value that is in no container. True at the value's end.
  bool skip_some(std::size_t items);

  std::string_view rest() const { return rest_; }

 private:
  std::string_view take(std::size_t bytes);
  std::uint64_t number(std::size_t bytes);
  item container(item_kind kind, std::uint64_t size);

  std::string_view rest_;
  std::uint64_t announced_ = 0;
};

}  // namespace waggle::bolt
