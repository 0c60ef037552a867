#include "storage/segment/saved_calibration.hpp"

#include <sys/xattr.h>

#include <array>

#include "base/checksum.hpp"
#include "base/codec.hpp"

namespace waggle {
namespace {
// A change to the probes or to the graph search that alters their findings needs a new version too.
constexpr std::uint8_t calibration_version = 2;

std::string attribute_name(const saved_calibration::subject& of) {
  return "user.waggle.calibration." + std::to_string(of.container_offset);
}
}  // namespace

std::string saved_calibration::encode(const subject& of) const {
  std::string bytes;
  byte_writer w(bytes);
  w.fixed(calibration_version);
  w.fixed(of.header_crc);
  w.varint(of.code_bytes);
  w.fixed(static_cast<std::uint8_t>(has_duplicates));
  w.fixed(found.spread);
  w.varint(found.like_rows.ef);
  w.fixed(static_cast<std::uint8_t>(found.like_rows.binding));
  w.varint(found.distant.size());
  for (const auto& one : found.distant) {
    w.fixed(one.affinity_max);
    w.varint(one.ef);
  }
  w.fixed(crc32c(bytes));
  return bytes;
}

std::optional<saved_calibration> saved_calibration::decode(std::string_view bytes, const subject& of) {
  byte_reader r(bytes);
  r.raw(sizeof calibration_version + sizeof of.header_crc);
  r.varint();
  saved_calibration out;
  out.has_duplicates = r.fixed<std::uint8_t>() != 0;
  out.found.spread = r.fixed<float>();
  out.found.like_rows = {r.varint(), r.fixed<std::uint8_t>() != 0};
  for (auto n = r.varint(); n > 0 && r.ok(); --n) out.found.distant.push_back({r.fixed<float>(), r.varint()});
  // This compares the version, the subject and the checksum.
  if (out.encode(of) != bytes) return std::nullopt;
  return out;
}

void saved_calibration::save(const std::string& path, const subject& of) const {
  const auto bytes = encode(of);
  ::setxattr(path.c_str(), attribute_name(of).c_str(), bytes.data(), bytes.size(), 0);
}

std::optional<saved_calibration> saved_calibration::load(const std::string& path, const subject& of) {
  std::array<char, 256> bytes{};
  const auto size = ::getxattr(path.c_str(), attribute_name(of).c_str(), bytes.data(), bytes.size());
  if (size < 0) return std::nullopt;
  return decode({bytes.data(), static_cast<std::size_t>(size)}, of);
}

}  // namespace waggle
