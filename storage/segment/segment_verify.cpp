#include "storage/segment/segment_verify.hpp"

#include <algorithm>
#include <utility>

#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/segment/inherited_file.hpp"
#include "storage/segment/segment.hpp"
#include "storage/segment/segment_trailer.hpp"

namespace waggle {
namespace {

class block_summer {
 public:
  void add(std::string_view bytes) {
    while (!bytes.empty()) {
      const auto part = bytes.substr(0, segment_block_bytes - block_.size());
      bytes.remove_prefix(part.size());
      if (block_.append(part).size() < segment_block_bytes) continue;
      checksums_.push_back(crc32c(block_));
      block_.clear();
    }
  }
  std::vector<std::uint32_t> finish() {
    if (!block_.empty()) checksums_.push_back(crc32c(block_));
    return std::move(checksums_);
  }

 private:
  std::string block_;
  std::vector<std::uint32_t> checksums_;
};

class file_verifier {
 public:
  file_verifier(const file_reader& file, const read_pacer& pace, block_summer* blocks = nullptr)
      : file_(file), pace_(pace), blocks_(blocks) {}

  result<void> run(const shard_key& expected) {
    bool has_trailer = false;
    for (std::uint64_t containers = 1; containers > 0; --containers) {
      const auto begin = aligned_offset(at_);
      if (auto skipped = skip_padding(begin); !skipped) return skipped;
      const auto header = read(segment_header_bytes);
      if (!header) return header.error();
      const auto outline = read_outline(*header, file_.size() - begin);
      if (!outline) return outline.error();
      if (outline->header.key != expected) return corrupt_segment("header", "belongs to another shard");
      containers += outline->header.spaces;
      has_trailer = has_trailer || outline->header.has_trailer;
      for (std::uint32_t i = 0; i < outline->table.count; ++i)
        if (auto sound = verify_section(begin, outline->table.entries[i]); !sound) return sound;
    }
    if (has_trailer) return verify_trailer();
    if (at_ != file_.size()) return corrupt_segment("header", "file size differs");
    return {};
  }

 private:
  result<std::string> read(std::uint64_t size) {
    if (!pace_(size)) return failure(ec::shutting_down);
    auto bytes = file_.read(at_, size);
    if (!bytes) return corrupt_segment("file", bytes.error().log_text);
    at_ += size;
    if (blocks_ != nullptr) blocks_->add(*bytes);
    return bytes;
  }

  result<void> skip_padding(std::uint64_t end) {
    if (end == at_) return {};
    const auto padding = read(end - at_);
    if (!padding) return padding.error();
    if (padding->find_first_not_of('\0') != std::string::npos) return corrupt_segment("padding", "is not zero");
    return {};
  }

  result<std::uint32_t> checksum_up_to(std::uint64_t end) {
    section_checksum checksum;
    while (at_ < end) {
      const auto chunk = read(std::min<std::uint64_t>(segment_crc_piece, end - at_));
      if (!chunk) return chunk.error();
      checksum.add(*chunk);
    }
    return checksum.value();
  }

  result<void> verify_section(std::uint64_t container_at, const section_entry& entry) {
    if (auto skipped = skip_padding(container_at + entry.offset); !skipped) return skipped;
    const auto checksum = checksum_up_to(at_ + entry.size);
    if (!checksum) return checksum.error();
    if (*checksum != entry.crc) return corrupt_segment(name_of(entry.kind), "checksum differs");
    return {};
  }

  result<void> verify_trailer() {
    if (auto skipped = skip_padding(aligned_offset(at_)); !skipped) return skipped;
    const auto checksum = checksum_up_to(file_.size() - trailer_checksum_bytes);
    if (!checksum) return checksum.error();
    const auto stored = read(trailer_checksum_bytes);
    if (!stored) return stored.error();
    if (byte_reader(*stored).fixed<std::uint32_t>() != *checksum) return corrupt_segment("trailer", "checksum differs");
    return {};
  }

  const file_reader& file_;
  const read_pacer& pace_;
  block_summer* blocks_;
  std::uint64_t at_ = 0;
};

result<void> verify_mapping(const segment& loaded, const read_pacer& pace) {
  if (loaded.paged() != nullptr) return {};  // each block is verified when it is read
  const auto& mapping = loaded.mapping();
  // Reading the file shows the same page cache, without making the pages resident in this process.
  if (const auto file = file_reader::open(mapping.path()); file && mapping.guard().shows(mapping.path()))
    return file_verifier(*file, pace).run(loaded.header().key);
  const auto first = read_layout(mapping.bytes());
  if (!first) return first.error();
  if (const auto spaces = read_space_layouts(mapping.bytes(), *first); !spaces) return spaces.error();
  return {};
}
}  // namespace

result<void> verify_segment_file(const std::string& path, const shard_key& expected, const read_pacer& pace) {
  const auto file = file_reader::open(path);
  if (!file) return file.error();
  return file_verifier(*file, pace).run(header_key_of(path, expected));
}

result<std::vector<std::uint32_t>> verified_block_checksums(const std::string& path, const shard_key& expected,
                                                            const read_pacer& pace) {
  const auto file = file_reader::open(path);
  if (!file) return file.error();
  block_summer blocks;
  if (auto sound = file_verifier(*file, pace, &blocks).run(expected); !sound) return sound.error();
  return blocks.finish();
}

result<void> verify_segment(const segment& loaded, const read_pacer& pace) {
  const auto& mapping = loaded.mapping();
  auto sound = verify_mapping(loaded, pace);
  if (sound) return mapping.check();
  if (sound.error().code != ec::corrupt_data) return sound;
  mapping.guard().mark_damaged();
  return corrupt_segment(mapping.path(), sound.error().log_text);
}

}  // namespace waggle
