#include "storage/apply/stored_point.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {

struct vector_bytes {
  std::string name;
  std::size_t position = 0, size = 0;
};

/// Where the numbers of each vector lie in a well-formed point record, in their order.
std::vector<vector_bytes> locate_vectors(std::string_view record) {
  constexpr std::uint8_t first_with_expiry = 2, first_with_names = 3;
  std::vector<vector_bytes> found;
  byte_reader r(record);
  const auto add = [&](std::string_view name, datatype type) {
    const auto count = r.varint();
    if (count > 0) found.push_back({std::string(name), record.size() - r.left(), count * width_of(type)});
    r.raw(count * width_of(type));
    return count;
  };
  const auto format = r.fixed<std::uint8_t>();
  if (format >= first_with_expiry) r.fixed<std::int64_t>();
  r.raw(sizeof(std::uint64_t) + 1);  // the version, and the type of the id
  for (auto n = format >= first_with_names ? r.varint() : 0; n > 0 && r.ok(); --n) {
    const auto name = r.text();
    const auto layout = vector_codec::read_layout(r);
    const auto count = add(name, layout.stored_as);
    if (layout.kind == vector_kind::sparse) r.raw(count * sizeof(std::uint32_t));
  }
  add("", format >= first_with_names ? vector_codec::read_datatype(r) : datatype::float32);
  return found;
}

}  // namespace

result<stored_point> decode_stored_point(std::string_view id, std::string_view bytes) {
  const auto reference = value_reference::decode(bytes);
  std::string whole;
  if (reference) reference->expand(whole);
  auto record = decode_point(id, reference ? std::string_view(whole) : bytes);
  if (!record) return record.error();
  stored_point out{std::move(*record), {}};
  if (!reference) return out;
  out.missing.file = reference->file;
  const auto vectors = locate_vectors(whole);
  for (const auto& extent : reference->extents) {
    const auto holder = std::ranges::find_if(vectors, [&extent](const vector_bytes& v) {
      return v.position <= extent.position && extent.position + extent.size <= v.position + v.size;
    });
    if (holder == vectors.end()) {
      failure why(ec::corrupt_data);
      why.log_text = "a point has lost more than its vectors";
      return why;
    }
    // The store finds extents by their bytes, so one may be only a part of a vector.
    out.missing.by_name[holder->name] = extent.size == holder->size ? extent : value_reference::extent{};
  }
  return out;
}

std::string encode_stored_point(seq_no seq, const point& p, const missing_vectors& missing) {
  auto whole = encode_point(seq, p);
  if (missing.by_name.empty()) return whole;
  auto file = missing.file;
  std::vector<value_reference::extent> extents;
  for (const auto& v : locate_vectors(whole)) {
    const auto lost = missing.by_name.find(v.name);
    if (lost == missing.by_name.end()) continue;
    extents.push_back({v.position, v.size, lost->second.offset, lost->second.crc});
    if (lost->second.size == v.size) continue;
    // A copy has converted it to another data type.
    extents.back().crc = value_reference::unknown_crc;
    file = value_reference::no_file;
  }
  return extents.empty() ? whole : value_reference::encode(file, extents, whole);
}

std::size_t whole_size(std::string_view bytes) {
  const auto reference = value_reference::decode(bytes);
  if (!reference) return bytes.size();
  auto size = reference->rest.size();
  for (const auto& extent : reference->extents) size += extent.size;
  return size;
}

std::optional<bool> have_same_content(const stored_point& a, const stored_point& b) {
  if (a.seq == b.seq) return true;
  auto left = encode_point(a.seq, a.data), right = encode_point(a.seq, b.data);
  if (left.size() != right.size()) return false;
  bool known = true;
  for (const auto& v : locate_vectors(left)) {
    if (!a.missing.by_name.contains(v.name) && !b.missing.by_name.contains(v.name)) continue;
    const auto take_checksum = [&v](const missing_vectors& missing, std::string& record) {
      const auto lost = missing.by_name.find(v.name);
      const auto crc = lost != missing.by_name.end() ? lost->second.crc : crc32c(record.substr(v.position, v.size));
      record.replace(v.position, v.size, v.size, '\0');
      return crc;
    };
    const auto ours = take_checksum(a.missing, left), theirs = take_checksum(b.missing, right);
    if (ours == value_reference::unknown_crc || theirs == value_reference::unknown_crc)
      known = false;
    else if (ours != theirs)
      return false;
  }
  if (left != right) return false;
  return known ? std::optional(true) : std::nullopt;
}

}  // namespace waggle
