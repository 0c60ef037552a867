#include "storage/backup/native_codec.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>

#include "base/checksum.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/log/lz4_block.hpp"
#include "storage/vector_codec.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::native {
namespace {
enum flag : std::uint8_t { integer_id = 1, ends = 2, has_sparse = 4, is_gone = 8, has_named = 16, lacks_vector = 32, known_flags = 63 };

failure malformed(std::string message) { return invalid_backup("format", std::move(message)); }

bool is_integer(const std::string& id) {
  std::uint64_t n = 0;
  const auto end = std::from_chars(id.data(), id.data() + id.size(), n).ptr;
  return end == id.data() + id.size() && std::to_string(n) == id;
}
bool all_finite(const std::vector<float>& values) {
  return std::ranges::all_of(values, [](float v) { return std::isfinite(v); });
}
void append_floats(byte_writer& w, const std::vector<float>& values) {
  w.raw({reinterpret_cast<const char*>(values.data()), values.size() * sizeof(float)});
}
bool take_floats(byte_reader& r, std::size_t count, std::vector<float>& out) {
  if (count > r.left() / sizeof(float)) return false;
  const auto bytes = r.raw(count * sizeof(float));
  out.resize(count);
  if (count > 0) std::memcpy(out.data(), bytes.data(), bytes.size());
  return all_finite(out);
}

/// As the node itself would have stored it.
bool is_stored_payload(std::string_view text, std::size_t bytes_max) {
  thread_local json_parser parser;
  const auto json = parser.parse(text);
  if (!json) return false;
  const auto stored = compact_payload(*json, bytes_max);
  return stored && *stored == text;
}
/// One point has one form, or its hash would say nothing.
bool is_written_as(const point& p, std::string_view bytes) {
  std::string again;
  append_point(again, p);
  return byte_reader(again).text() == bytes;
}
}  // namespace

std::string header(std::uint32_t version) {
  std::string out(magic);
  byte_writer w(out);
  w.fixed(version);
  w.fixed(crc32c(out));
  return out;
}

result<std::uint32_t> read_header(std::string_view bytes) {
  byte_reader r(bytes);
  if (r.raw(magic.size()) != magic) return malformed("The file is not a native backup");
  const auto said = r.fixed<std::uint32_t>();
  const auto sum = r.fixed<std::uint32_t>();
  if (!r.ok() || sum != crc32c(bytes.substr(0, header_bytes - sizeof sum))) return malformed("The header of the backup is damaged");
  if (said < first_version || said > version_with_documents) return malformed("The backup has a newer format version; upgrade the node");
  return said;
}

std::string pack_frame(frame_kind kind, std::string_view content) {
  constexpr int acceleration = 8;  // most of it is vectors, in which there is little to find
  const auto packed = pack_lz4(content, acceleration);
  std::string out;
  out.reserve(packed.size() + frame_extra_bytes);
  byte_writer w(out);
  w.fixed(static_cast<std::uint32_t>(kind));
  w.fixed(static_cast<std::uint32_t>(packed.size() - sizeof(std::uint32_t)));
  w.raw(packed);
  w.fixed(crc32c(out));
  return out;
}

result<frame_head> read_frame_head(std::string_view bytes) {
  byte_reader r(bytes);
  frame_head head{static_cast<frame_kind>(r.fixed<std::uint32_t>()), 0, 0};
  head.packed_bytes = r.fixed<std::uint32_t>();
  head.bytes = r.fixed<std::uint32_t>();
  if (!r.ok() || head.kind < frame_kind::about || head.kind > frame_kind::graph)
    return malformed("The backup is damaged: a frame has an unknown type");
  return head;
}

result<std::string> unpack_frame(std::string_view frame, std::size_t bytes_max) {
  const auto body = frame.substr(0, frame.size() - std::min(frame.size(), sizeof(std::uint32_t)));
  byte_reader end(frame.substr(body.size()));
  if (end.fixed<std::uint32_t>() != crc32c(body) || !end.ok()) return malformed("The backup is damaged: a frame fails its checksum");
  auto content = unpack_lz4(body.substr(std::min(body.size(), 2 * sizeof(std::uint32_t))), bytes_max);
  if (!content) return malformed("The backup is damaged: a frame cannot be decompressed");
  return content;
}

void append_point(std::string& out, const point& p) {
  thread_local std::string bytes;
  bytes.clear();
  byte_writer w(bytes);
  const int flags = (p.id.integer() ? integer_id : 0) | (p.expires_ms != 0 ? ends : 0) | (p.sparse.empty() ? 0 : has_sparse) |
                    (p.named.empty() ? 0 : has_named) | (p.vector.empty() ? lacks_vector : 0);
  w.fixed(static_cast<std::uint8_t>(flags));
  w.text(p.id.str());
  if (p.expires_ms != 0) w.fixed(p.expires_ms);
  append_floats(w, p.vector);
  if (!p.sparse.empty()) {
    w.varint(p.sparse.indices.size());
    for (const auto index : p.sparse.indices) w.fixed(index);
    append_floats(w, p.sparse.values);
  }
  if (!p.named.empty()) vector_codec::write_named(w, p.named);
  w.raw(p.payload);
  byte_writer(out).text(bytes);
}

void append_gone(std::string& out, std::string_view id) {
  std::string bytes(1, static_cast<char>(is_gone));
  byte_writer(bytes).text(id);
  byte_writer(out).text(bytes);
}

bool read_entry(byte_reader& from, entry& out) {
  out.bytes = from.text();
  byte_reader r(out.bytes);
  const auto flags = r.fixed<std::uint8_t>();
  out.id = r.text();
  out.gone = (flags & is_gone) != 0;
  out.expires_ms = flags & ends ? r.fixed<std::int64_t>() : 0;
  return from.ok() && r.ok() && (flags & ~known_flags) == 0 && !out.id.empty() && (!out.gone || (flags == is_gone && r.done()));
}

result<point> read_point(const entry& from, std::uint32_t dimension, bool foreign, std::size_t payload_bytes_max) {
  constexpr std::int64_t expires_ms_max = 253'402'300'799'999;  // the end of the year 9999
  byte_reader r(from.bytes);
  const auto flags = r.fixed<std::uint8_t>();
  auto id = point_id::parse(r.text());
  if (!id) return malformed("A point of the backup has an invalid id: " + id.error().message);
  const auto wrong = [&id](std::string_view what) { return malformed("Vector '" + id->str() + "' of the backup " + std::string(what)); };
  point p;
  p.id = point_id::trusted(id->str(), (flags & integer_id) != 0);
  if (p.id.integer() && !is_integer(p.id.str())) return wrong("has an id that is marked as an integer but is not one");
  if (flags & ends) p.expires_ms = r.fixed<std::int64_t>();
  if ((flags & ends) && !is_staged(p.expires_ms) && (p.expires_ms <= 0 || p.expires_ms > expires_ms_max)) return wrong("has an invalid expiry time");
  if (!take_floats(r, flags & lacks_vector ? 0 : dimension, p.vector)) return wrong("has the wrong dimension, or numbers that are not finite");
  if (flags & has_sparse) {
    const auto count = r.varint();
    if (count == 0 || count > r.left() / (2 * sizeof(float))) return wrong("has a malformed sparse vector");
    p.sparse.indices.resize(count);
    for (auto& index : p.sparse.indices) index = r.fixed<std::uint32_t>();
    const bool ascend = std::ranges::adjacent_find(p.sparse.indices, std::greater_equal{}) == p.sparse.indices.end();
    if (!ascend || !take_floats(r, count, p.sparse.values)) return wrong("has a malformed sparse vector");
  }
  if (flags & has_named) p.named = vector_codec::read_named(r);
  if (!r.ok()) return wrong("has named vectors that are malformed");
  p.payload = r.raw(r.left());
  if (!r.done() || (foreign && !p.payload.empty() && !is_stored_payload(p.payload, payload_bytes_max)))
    return wrong("has a payload that is malformed or too large");
  if (foreign && !is_written_as(p, from.bytes)) return wrong("is not in canonical encoding");
  return p;
}

}  // namespace waggle::native
