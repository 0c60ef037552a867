#include "storage/segment/vector_locations.hpp"

#include <algorithm>
#include <cstring>
#include <tuple>

#include "storage/segment/file_io.hpp"
#include "storage/segment/inherited_file.hpp"
#include "storage/segment/row_source.hpp"
#include "storage/vector_codec.hpp"

namespace waggle {
namespace {
std::vector<std::uint64_t> as_words(const std::string& bytes) {
  std::vector<std::uint64_t> words(bytes.size() / sizeof(std::uint64_t));
  if (!words.empty()) std::memcpy(words.data(), bytes.data(), words.size() * sizeof(std::uint64_t));
  return words;
}
}  // namespace

result<vector_locations> vector_locations::read(const std::string& path, const shard_key& expected) {
  const auto file = file_reader::open(path);
  if (!file) return file.error();
  vector_locations out;
  for (std::uint64_t next = 0, containers = 1; containers > 0; --containers) {
    const auto at = next;
    const auto header = file->read(at, segment_header_bytes);
    if (!header) return header.error();
    const auto outline = read_outline(*header, file->size() - at);
    if (!outline) return outline.error();
    if (outline->header.key != header_key_of(path, expected))
      return corrupt_segment("header", "belongs to another shard");
    containers += outline->header.spaces;
    next = aligned_offset(at + outline->bytes);
    const auto* vectors = outline->table.find(section::vectors);
    if (!vectors) continue;
    const auto bytes_of = [&](section kind) {
      const auto* entry = outline->table.find(kind);
      return entry ? file->read(at + entry->offset, entry->size) : result<std::string>(std::string());
    };
    const auto seqs = bytes_of(section::seqs), offsets = bytes_of(section::vector_offsets),
               space = bytes_of(section::space);
    for (const auto* part : {&seqs, &offsets, &space})
      if (!*part) return part->error();
    column one{"", true, at + vectors->offset, outline->header.dimension, as_words(*seqs), as_words(*offsets)};
    if (!one.offsets.empty() && one.offsets.size() != one.seqs.size() + 1)
      return corrupt_segment("vector_offsets", "has a wrong size");
    if (byte_reader r(*space); r.left() > 0) {
      const auto declared = vector_codec::read_space(r);
      one.name = declared.name;
      one.is_default = is_default_space(declared.name, declared.layout);
    }
    out.columns_.push_back(std::move(one));
  }
  std::ranges::sort(out.columns_, {}, [](const column& one) { return std::tie(one.is_default, one.name); });
  out.updated_ = read_updated_rows(path);
  return out;
}

std::vector<std::pair<std::uint64_t, std::uint64_t>> vector_locations::of(seq_no row) const {
  std::vector<std::pair<std::uint64_t, std::uint64_t>> found;
  const auto update = std::ranges::lower_bound(updated_, row, {}, &updated_row::version);
  if (update != updated_.end() && update->version == row) row = update->former;
  for (const auto& one : columns_) {
    const auto at = std::ranges::lower_bound(one.seqs, row.value);
    if (at == one.seqs.end() || *at != row.value) continue;
    const auto start_of = [&one](std::size_t i) {
      return sizeof(float) * (one.offsets.empty() ? i * one.dimension : one.offsets[i]);
    };
    const auto i = static_cast<std::size_t>(at - one.seqs.begin());
    found.emplace_back(one.begin + start_of(i), start_of(i + 1) - start_of(i));
  }
  return found;
}

}  // namespace waggle
