#include "storage/kv/value_reference.hpp"

#include "base/codec.hpp"

namespace waggle {

std::string value_reference::encode(std::uint64_t file, const std::vector<extent>& extents, std::string_view value) {
  std::string stored(1, version_1);
  byte_writer w(stored);
  w.varint(file);
  w.varint(extents.size());
  for (const auto& one : extents) {
    w.varint(one.position);
    w.varint(one.size);
    w.varint(one.offset);
    w.fixed(one.crc);
  }
  std::size_t at = 0;
  for (const auto& one : extents) {
    w.raw(value.substr(at, one.position - at));
    at = one.position + one.size;
  }
  w.raw(value.substr(at));
  return stored;
}

std::optional<value_reference> value_reference::decode(std::string_view stored) {
  constexpr std::uint64_t value_bytes_max = 1U << 30;
  byte_reader r(stored);
  if (r.fixed<char>() != version_1) return std::nullopt;
  value_reference out;
  out.file = r.varint();
  std::uint64_t end = 0, outside = 0;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    const extent one{r.varint(), r.varint(), r.varint(), r.fixed<std::uint32_t>()};
    if (one.position < end || one.position > value_bytes_max || one.size > value_bytes_max) return std::nullopt;
    end = one.position + one.size;
    outside += one.size;
    out.extents.push_back(one);
  }
  out.rest = r.raw(r.left());
  if (!r.ok() || end - outside > out.rest.size()) return std::nullopt;
  return out;
}

void value_reference::expand(std::string& value) const {
  value.clear();
  auto left = rest;
  for (const auto& one : extents) {
    const auto before = left.substr(0, one.position - value.size());
    value.append(before).append(one.size, '\0');
    left.remove_prefix(before.size());
  }
  value.append(left);
}

std::string value_reference::detached() const {
  std::string value;
  expand(value);
  return encode(no_file, extents, value);
}

}  // namespace waggle
