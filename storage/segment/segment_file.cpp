#include "storage/segment/segment_file.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <filesystem>
#include <functional>
#include <utility>

#include "base/checksum.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/paged_sections.hpp"
#include "storage/segment/segment_trailer.hpp"
#include "storage/segment/segment_verify.hpp"

namespace waggle {
namespace {

bool stays_on_disk(section kind) {
  return kind == section::vectors || kind == section::payload_bytes || kind == section::text ||
         kind == section::graph_level0;
}

/// What `paged_opener` needs of a `file_reader`.
struct source_reader {
  std::uint64_t size() const { return source->size(); }
  result<std::string> read(std::uint64_t offset, std::uint64_t length) const {
    if (offset > size() || length > size() - offset) return corrupt_segment("header", "points behind the file's end");
    std::string bytes(length, '\0');
    if (!source->read(std::array{file_range{offset, bytes}})) return failure(ec::io_error);
    return bytes;
  }
  std::shared_ptr<const byte_source> source;
};

auto blocks_in(const file_reader& file) { return std::cref(file); }
std::shared_ptr<const byte_source> blocks_in(const source_reader& file) { return file.source; }

template <class File>
result<segment_outline> read_outline_at(const File& file, std::uint64_t offset) {
  if (offset > file.size() || file.size() - offset < segment_header_bytes)
    return corrupt_segment("header", "file is shorter than its header");
  const auto header = file.read(offset, segment_header_bytes);
  if (!header) return header.error();
  return read_outline(*header, file.size() - offset);
}

result<segment_file> verify_containers(mapped_file mapping) {
  const auto first = read_layout(mapping.bytes());
  if (!first) return first.error();
  auto containers = read_space_layouts(mapping.bytes(), *first);
  if (!containers) return containers.error();
  containers->insert(containers->begin(), *first);
  std::string headers;
  for (const auto& one : *containers) headers += one.container.substr(0, segment_header_bytes);
  return segment_file{
      std::make_shared<const mapped_file>(std::move(mapping)), std::move(*containers), nullptr, {}, crc32c(headers)};
}

result<segment_file> map_segment_file(const std::string& path) {
  auto mapping = mapped_file::open(path);
  auto file = mapping ? verify_containers(std::move(*mapping)) : mapping.error();
  if (!file) return file;
  if (auto saved = read_index_file(path, file->identity, file->containers))
    file->saved = std::make_shared<const index_file>(std::move(*saved));
  return file;
}

template <class File>
class paged_opener {
 public:
  explicit paged_opener(const File& file) : file_(file) {}

  result<segment_file> open(const segment_outline& first, result<mapped_file> mapping,
                            const std::shared_ptr<block_cache>& cache) {
    if (const auto read = read_containers(first, std::move(mapping)); !read) return read.error();
    if (offset_ > file_.size()) return corrupt_segment("trailer", "is missing");
    auto bytes = file_.read(offset_, file_.size() - offset_);
    if (!bytes) return bytes.error();
    auto trailer = decode_trailer(std::move(*bytes), offset_);
    if (!trailer) return trailer.error();
    opened_.stored_indexes = std::move(trailer->indexes);
    return finish(std::move(trailer->block_checksums), offset_, cache);
  }

  result<segment_file> open_cold(const segment_outline& first, result<mapped_file> mapping,
                                 const std::shared_ptr<block_cache>& cache) {
    in_place_ = mapping && mapping->shows_file();
    if (const auto read = read_containers(first, std::move(mapping)); !read) return read.error();
    auto saved = read_index_file(opened_.mapping->path(), crc32c(headers_), opened_.containers);
    const auto blocks = in_place_ ? (file_.size() + segment_block_bytes - 1) / segment_block_bytes : 0;
    if (!saved || saved->block_checksums.size() != blocks) return failure(ec::not_found);
    auto checksums = std::exchange(saved->block_checksums, {});
    opened_.stored_indexes = std::exchange(saved->text_notes, {});
    opened_.saved = std::make_shared<const index_file>(std::move(*saved));
    return finish(std::move(checksums), file_.size(), cache);
  }

 private:
  result<void> read_containers(const segment_outline& first, result<mapped_file> mapping) {
    if (!mapping) return mapping.error();
    opened_.mapping = std::make_shared<const mapped_file>(std::move(*mapping));
    if (auto added = add_container(first); !added) return added;
    while (opened_.containers.size() <= first.header.spaces) {
      const auto next = read_outline_at(file_, offset_);
      if (!next) return next.error();
      if (!is_space_of(next->header, first.header)) return corrupt_segment("space", "belongs to another file");
      if (auto added = add_container(*next); !added) return added;
    }
    return {};
  }

  result<segment_file> finish(std::vector<std::uint32_t> checksums, std::uint64_t covered_bytes,
                              const std::shared_ptr<block_cache>& cache) {
    const auto& owner = opened_.containers.front().header.key.owner;
    result<std::unique_ptr<block_reader>> blocks =
        block_reader::of(blocks_in(file_), std::move(checksums), covered_bytes, owner, cache);
    if (!blocks) return blocks.error();
    opened_.identity = crc32c(headers_);
    opened_.paged = std::make_shared<const paged_sections>(opened_.mapping, std::move(*blocks), std::move(resident_));
    return std::move(opened_);
  }

  result<void> add_container(const segment_outline& outline) {
    segment_layout layout{outline.header, opened_.mapping->bytes().substr(offset_, outline.bytes), {}};
    for (const auto& entry : std::span(outline.table.entries).first(outline.table.count)) {
      auto bytes = layout.container.substr(entry.offset, entry.size);
      if (!stays_on_disk(entry.kind)) {
        const auto read = in_place_ ? result<std::string_view>(bytes) : read_section(entry);
        if (!read) return read.error();
        bytes = *read;
        if (checksum_of(bytes) != entry.crc) return corrupt_segment(name_of(entry.kind), "checksum differs");
      }
      layout.sections[static_cast<std::size_t>(entry.kind)] = bytes;
    }
    opened_.containers.push_back(layout);
    headers_ += encode_header(outline.header, outline.table, outline.bytes);
    offset_ = aligned_offset(offset_ + outline.bytes);
    return {};
  }

  result<std::string_view> read_section(const section_entry& entry) {
    auto& copy = resident_.emplace_back(std::max<std::size_t>(entry.size, 1));
    for (std::uint64_t at = 0; at < entry.size; at += segment_crc_piece) {
      const auto chunk =
          file_.read(offset_ + entry.offset + at, std::min<std::uint64_t>(segment_crc_piece, entry.size - at));
      if (!chunk) return chunk.error();
      std::memcpy(copy.data() + at, chunk->data(), chunk->size());
    }
    return std::string_view(copy.data(), entry.size);
  }

  const File& file_;
  segment_file opened_;
  std::vector<aligned_array<char>> resident_;
  bool in_place_ = false;  ///< resident sections stay in the mapping
  std::string headers_;
  std::uint64_t offset_ = 0;  ///< of the container that is being read; then of the trailer
};

}  // namespace

result<segment_file> open_segment_file(const std::string& path, const std::shared_ptr<block_cache>& blocks) {
  if (!blocks) return map_segment_file(path);
  const auto file = file_reader::open(path, file_reader::access::random);
  if (!file) return file.error();
  const auto first = read_outline_at(*file, 0);
  if (!first) return first.error();
  if (!first->header.has_trailer) return map_segment_file(path);
  if (blocks->is_suspect(path)) {
    if (const auto sound = verify_segment_file(path, first->header.key, [](std::uint64_t) { return true; }); !sound)
      return sound.error();
    blocks->clear_suspicion(path);
  }
  return paged_opener(*file).open(*first, mapped_file::reserve(*file), blocks);
}

result<segment_file> open_segment_file(const std::shared_ptr<const byte_source>& source, const std::string& name,
                                       const std::shared_ptr<block_cache>& blocks) {
  const source_reader file{source};
  const auto first = read_outline_at(file, 0);
  if (!first) return first.error();
  if (!first->header.has_trailer) return corrupt_segment("trailer", "is missing");
  return paged_opener(file).open(*first, mapped_file::reserve_addresses(file.size(), name), blocks);
}

result<segment_file> open_cold_segment_file(const std::string& path, const std::shared_ptr<block_cache>& blocks) {
  if (std::error_code unknown; !std::filesystem::exists(index_file_of(path), unknown)) return failure(ec::not_found);
  const auto file = file_reader::open(path);
  if (!file) return file.error();
  const auto first = read_outline_at(*file, 0);
  if (!first) return first.error();
  return paged_opener(*file).open_cold(*first, mapped_file::reserve(*file), blocks);
}

result<segment_file> open_packed_segment_file(std::string_view bytes) {
  return verify_containers(mapped_file::of_bytes(bytes));
}

result<std::vector<file_extent>> extents_read_by_opening(const file_reader& file) {
  constexpr std::uint64_t gap_bytes_min = std::uint64_t{64} << 10;  // a smaller one is not worth another read
  constexpr std::uint64_t text_bytes_max = std::uint64_t{2} << 20;
  std::vector<file_extent> extents;
  std::uint64_t begin = 0;
  for (std::uint64_t at = 0, containers = 1; containers > 0; --containers) {
    const auto outline = read_outline_at(file, at);
    if (!outline) return outline.error();
    if (at == 0 && !outline->header.has_trailer) return extents;
    containers += outline->header.spaces;
    // Without a graph, opening computes the codes of the vectors.
    const bool has_graph = outline->table.find(section::graph_header) != nullptr;
    for (const auto& entry : std::span(outline->table.entries).first(outline->table.count)) {
      if (!stays_on_disk(entry.kind) || entry.size < gap_bytes_min || (entry.kind == section::vectors && !has_graph))
        continue;
      // Opening reads the terms, in several steps.
      if (entry.kind == section::text && entry.size <= text_bytes_max) continue;
      const auto first = at + entry.offset;
      extents.push_back({begin, first - begin});
      begin = first + entry.size;
    }
    at = aligned_offset(at + outline->bytes);
  }
  extents.push_back({begin, file.size() - begin});
  return extents;
}

bool can_be_paged(const std::string& path) {
  const auto file = file_reader::open(path, file_reader::access::random);
  if (!file) return false;
  const auto first = read_outline_at(*file, 0);
  return first && first->header.has_trailer;
}

}  // namespace waggle
