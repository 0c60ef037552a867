#pragma once
// The bytes of a shard's list of segment files (docs/internals/formats/records.md). Pure; any thread.
#include <string>
#include <vector>

#include "base/codec.hpp"
#include "storage/shard/shard_config.hpp"

namespace waggle {

inline constexpr std::uint8_t segment_list_version = 1;

inline std::string encode_segment_list(const std::vector<segment_ref>& segments) {
  std::string out;
  byte_writer w(out);
  w.fixed(segment_list_version);
  w.varint(segments.size());
  for (const auto& ref : segments) {
    w.text(ref.file);
    w.varint(ref.range.first.value);
    w.varint(ref.range.last.value);
  }
  return out;
}

inline std::vector<segment_ref> decode_segment_list(std::string_view bytes) {
  std::vector<segment_ref> refs;
  byte_reader r(bytes);
  if (r.fixed<std::uint8_t>() != segment_list_version) return refs;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) {
    segment_ref ref;
    ref.file = r.text();
    ref.range.first = seq_no(r.varint());
    ref.range.last = seq_no(r.varint());
    refs.push_back(std::move(ref));
  }
  // A manifest that can't be read costs a rebuild from points, nothing more.
  if (!r.done()) refs.clear();
  return refs;
}

}  // namespace waggle
