#include "net/bolt/wire.hpp"

#include <array>

#include "base/names.hpp"

namespace waggle::bolt {

std::string_view wire_reader::take(std::size_t bytes) {
  if (bytes > rest_.size()) throw malformed("the bytes end inside a value");
  const auto taken = rest_.substr(0, bytes);
  rest_.remove_prefix(bytes);
  return taken;
}

std::uint64_t wire_reader::number(std::size_t bytes) {
  std::uint64_t n = 0;
  for (const char c : take(bytes)) n = n << 8 | static_cast<std::uint8_t>(c);
  return n;
}

item wire_reader::container(item_kind kind, std::uint64_t size) {
  announced_ += kind == item_kind::map ? 2 * size : size;
  if (announced_ > rest_.size()) throw malformed("a list, map or structure announces more items than follow");
  return {kind, 0, static_cast<std::int64_t>(size), {}};
}

item wire_reader::next() {
  if (announced_ > 0) --announced_;
  const auto mark = static_cast<std::uint8_t>(number(1));
  if (mark < 0x80 || mark >= 0xf0) return {item_kind::integer, 0, std::int64_t{mark} - (mark < 0x80 ? 0 : 256), {}};
  const std::size_t tiny_size = mark & 0x0f;
  switch (mark & 0xf0) {
    case marker::tiny_string: return {item_kind::string, 0, 0, take(tiny_size)};
    case marker::tiny_list: return container(item_kind::list, tiny_size);
    case marker::tiny_map: return container(item_kind::map, tiny_size);
    case marker::structure: {
      const auto tag = static_cast<std::uint8_t>(number(1));
      return {item_kind::structure, tag, container(item_kind::structure, tiny_size).number, {}};
    }
    default: break;
  }
  if (mark == marker::null) return {};
  if (mark == marker::floating) return {item_kind::floating, 0, static_cast<std::int64_t>(number(8)), {}};
  if (mark == marker::no || mark == marker::yes) return {item_kind::boolean, 0, mark == marker::yes ? 1 : 0, {}};
  const std::size_t width = std::size_t{1} << (mark & 3);
  const auto family = mark & ~3;
  if (family == marker::integer) {
    const auto unused_bits = 64 - 8 * width;
    return {item_kind::integer, 0, static_cast<std::int64_t>(number(width) << unused_bits) >> unused_bits, {}};
  }
  if (width < 8) {
    if (family == marker::bytes) return {item_kind::bytes, 0, 0, take(number(width))};
    if (family == marker::string) return {item_kind::string, 0, 0, take(number(width))};
    if (family == marker::list) return container(item_kind::list, number(width));
    if (family == marker::map) return container(item_kind::map, number(width));
  }
  throw malformed("byte " + std::to_string(mark) + " starts no PackStream value");
}

item wire_reader::expect(item_kind kind, std::string_view what) {
  constexpr std::array names{"null",     "a boolean", "an integer", "a float",    "bytes",
                             "a string", "a list",    "a map",      "a structure"};
  const auto found = next();
  if (found.kind != kind) throw malformed(std::string(what) + " must be " + names[static_cast<std::size_t>(kind)]);
  return found;
}

std::string_view wire_reader::string(std::string_view what) {
  const auto text = expect(item_kind::string, what).text;
  if (!is_utf8(text)) throw malformed(std::string(what) + " is not UTF-8");
  return text;
}

std::string_view wire_reader::skip() {
  const auto start = rest_;
  const auto others = announced_ > 0 ? announced_ - 1 : 0;
  next();
  while (announced_ > others) next();
  return start.substr(0, start.size() - rest_.size());
}

bool wire_reader::skip_some(std::size_t items) {
  do next();
  while (announced_ > 0 && --items > 0);
  return announced_ == 0;
}

}  // namespace waggle::bolt
