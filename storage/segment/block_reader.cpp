#include "storage/segment/block_reader.hpp"

#include <algorithm>
#include <array>
#include <cstring>
#include <utility>

#include "base/checksum.hpp"
#include "storage/segment/direct_file.hpp"
#include "storage/segment/segment_trailer.hpp"

namespace waggle {
namespace {

constexpr std::uint64_t read_ahead_bytes = std::uint64_t{64} << 10;
// A longer run is part of a scan, which would only displace the blocks that searches come back to.
constexpr std::uint64_t cached_run_bytes_max = 2 * read_ahead_bytes;
// Bounds the buffer of one read.
constexpr std::uint64_t fetched_bytes_max = std::uint64_t{1} << 20;

/// Reads of one thread that follow each other.
struct read_stream {
  std::pair<std::uint64_t, std::uint64_t> end;  ///< file and block
  std::uint64_t blocks = 0;                     ///< to read next time; doubles with each read
};

}  // namespace

result<std::unique_ptr<block_reader>> block_reader::of(const file_reader& file, std::vector<std::uint32_t> checksums,
                                                       std::uint64_t covered_bytes, const tenant_id& owner,
                                                       std::shared_ptr<block_cache> cache) {
  auto direct = direct_file::of(file.fd_, file.path_);
  if (!direct) return direct.error();
  auto reader = of(std::move(*direct), file.cipher_ ? std::vector<std::uint32_t>() : std::move(checksums),
                   covered_bytes, owner, std::move(cache));
  if (file.cipher_) {
    reader->cipher_.emplace(*file.cipher_);
    reader->text_bytes_ = file.size();
    reader->block_bytes_ = file.sealed_as_->piece_bytes;
    reader->head_bytes_ = file.sealed_as_->head_bytes;
    reader->tag_bytes_ = piece_cipher::tag_size;
  }
  if (reader->offset_on_disk(reader->blocks()) > reader->file_->size()) return file.damaged();
  return reader;
}

std::unique_ptr<block_reader> block_reader::of(std::shared_ptr<const byte_source> source,
                                               std::vector<std::uint32_t> checksums, std::uint64_t covered_bytes,
                                               const tenant_id& owner, std::shared_ptr<block_cache> cache) {
  std::unique_ptr<block_reader> reader(new block_reader(std::move(source), owner, std::move(cache)));
  reader->text_bytes_ = covered_bytes;
  reader->block_bytes_ = segment_block_bytes;
  reader->checksums_ = std::move(checksums);
  return reader;
}

block_reader::block_reader(std::shared_ptr<const byte_source> file, const tenant_id& owner,
                           std::shared_ptr<block_cache> cache)
    : file_(std::move(file)), cache_(std::move(cache)), cached_as_(cache_->open(owner)) {}

block_reader::~block_reader() { cache_->close(cached_as_); }

std::uint64_t block_reader::offset_on_disk(std::uint64_t block) const {
  return head_bytes_ + std::min(block * block_bytes_, text_bytes_) + block * tag_bytes_;
}

bool block_reader::read(std::span<const file_range> ranges) const {
  auto misses = copy_cached(ranges);
  if (misses.empty() || fetch(misses)) return true;
  for (const auto& range : ranges) std::ranges::fill(range.to, '\0');
  return false;
}

void block_reader::request(std::span<const file_extent> extents) const {
  std::vector<file_extent> stored;
  for (const auto& one : extents) {
    if (one.size == 0) continue;
    const auto first = one.offset / block_bytes_, last = (one.offset + one.size - 1) / block_bytes_;
    if (!cache_->contains(cached_as_, first) || !cache_->contains(cached_as_, last))
      stored.push_back({offset_on_disk(first), offset_on_disk(last + 1) - offset_on_disk(first)});
  }
  if (!stored.empty()) file_->request(stored);
}

std::vector<block_reader::miss> block_reader::copy_cached(std::span<const file_range> ranges) const {
  std::vector<miss> misses;
  std::uint64_t hits = 0;
  for (auto [offset, to] : ranges) {
    while (!to.empty()) {
      const auto in_block = offset % block_bytes_;
      const miss part{offset / block_bytes_, in_block, to.first(std::min(to.size(), block_bytes_ - in_block))};
      if (cache_->copy(cached_as_, part.block, part.offset, part.to))
        ++hits;
      else
        misses.push_back(part);
      offset += part.to.size();
      to = to.subspan(part.to.size());
    }
  }
  if (hits != 0) cache_->hits.fetch_add(hits, std::memory_order_relaxed);
  return misses;
}

void block_reader::extend_sequential(std::vector<block_run>& runs) const {
  // Several, because a scan of rows reads payloads and vectors in turn.
  static thread_local std::array<read_stream, 4> streams;
  static thread_local std::size_t oldest = 0;
  if (runs.size() >= streams.size()) return;
  for (std::size_t i = 0; i < runs.size(); ++i) {
    auto& run = runs[i];
    auto* stream = std::ranges::find(streams, std::pair(cached_as_.number, run.first), &read_stream::end);
    if (stream == streams.end()) *(stream = &streams[oldest++ % streams.size()]) = {{}, 1};
    const auto limit = i + 1 < runs.size() ? runs[i + 1].first : blocks();
    run.end = std::max(run.end, std::min(limit, run.first + stream->blocks));
    *stream = {{cached_as_.number, run.end}, std::min(2 * stream->blocks, read_ahead_bytes / block_bytes_)};
  }
}

bool block_reader::fetch(std::vector<miss>& misses) const {
  std::ranges::sort(misses, {}, &miss::block);
  std::vector<char> buffer;
  for (std::span<const miss> left = misses; !left.empty();) {
    std::vector<block_run> runs;
    std::uint64_t wanted = 0;
    for (const auto& one : left) {
      if (!runs.empty() && one.block < runs.back().end) continue;
      if (wanted * block_bytes_ >= fetched_bytes_max) break;
      if (runs.empty() || one.block != runs.back().end) runs.push_back({one.block, one.block, {}});
      ++runs.back().end;
      ++wanted;
    }
    extend_sequential(runs);
    const auto size_of = [this](const block_run& run) { return offset_on_disk(run.end) - offset_on_disk(run.first); };
    std::size_t bytes = 0;
    for (const auto& run : runs) bytes += size_of(run);
    buffer.resize(std::max(buffer.size(), bytes));
    std::vector<file_range> reads;
    reads.reserve(runs.size());
    for (std::span<char> room = buffer; auto& run : runs) {
      run.stored = room.first(size_of(run));
      room = room.subspan(run.stored.size());
      reads.push_back({offset_on_disk(run.first), run.stored});
    }
    if (!file_->read(reads)) return false;
    cache_->misses.fetch_add(wanted, std::memory_order_relaxed);
    cache_->read_bytes.fetch_add(bytes, std::memory_order_relaxed);
    for (const auto& run : runs)
      if (!unpack(run, left)) return false;
  }
  return true;
}

bool block_reader::unpack(const block_run& run, std::span<const miss>& misses) const {
  const bool is_kept = (run.end - run.first) * block_bytes_ <= cached_run_bytes_max;
  std::string decrypted(cipher_ ? block_bytes_ : 0, '\0');
  std::string_view stored(run.stored.data(), run.stored.size());
  for (auto block = run.first; block < run.end; ++block) {
    auto text = stored.substr(0, block_bytes_ + tag_bytes_);
    stored.remove_prefix(text.size());
    if (cipher_) {
      if (!cipher_->open(block, block + 1 == blocks(), text, decrypted.data())) return false;
      text = std::string_view(decrypted).substr(0, text.size() - tag_bytes_);
    } else if (crc32c(text) != checksums_[block]) {
      return false;
    }
    if (is_kept) cache_->insert(cached_as_, block, text);
    for (; !misses.empty() && misses.front().block == block; misses = misses.subspan(1))
      std::memcpy(misses.front().to.data(), text.data() + misses.front().offset, misses.front().to.size());
  }
  return true;
}

}  // namespace waggle
