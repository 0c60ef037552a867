#include "storage/segment/paged_sections.hpp"

#include <algorithm>
#include <array>
#include <utility>

#include "storage/segment/segment_format.hpp"

namespace waggle {
namespace {

constexpr std::size_t prefetched_ranges_max = 100, prefetched_bytes_max = std::size_t{8} << 10;

struct copied_payload {
  std::string padded;
  memory_charge charge;
};

struct copied_vectors {
  std::shared_ptr<const void> payload;
  std::vector<float> of_default;
  std::vector<named_vector> named;
  memory_charge charge;
};

}  // namespace

paged_sections::paged_sections(std::shared_ptr<const mapped_file> mapping, std::unique_ptr<block_reader> blocks,
                               std::vector<aligned_array<char>> resident)
    : mapping_(std::move(mapping)), blocks_(std::move(blocks)), resident_(std::move(resident)) {}

bool paged_sections::is_on_disk(const void* address) const {
  const auto all = mapping_->bytes();
  return reinterpret_cast<std::uintptr_t>(address) - reinterpret_cast<std::uintptr_t>(all.data()) < all.size();
}

std::uint64_t paged_sections::offset_of(const void* address) const {
  return static_cast<std::uint64_t>(static_cast<const char*>(address) - mapping_->bytes().data());
}

file_range paged_sections::range_of(const void* address, void* to, std::size_t bytes) const {
  return {offset_of(address), {static_cast<char*>(to), bytes}};
}

void paged_sections::read_ranges(std::span<const file_range> ranges) const {
  if (!blocks_->read(ranges)) mapping_->guard().mark_damaged();
}

void paged_sections::read(const vector_block& block, const std::uint32_t* rows, std::size_t count, float* out) const {
  const auto row_bytes = block.dimension * sizeof(float);
  if (rows == nullptr) return read_ranges(std::array{range_of(block.data, out, count * row_bytes)});
  std::vector<file_range> ranges(count);
  for (std::size_t i = 0; i < count; ++i)
    ranges[i] = range_of(block.row(rows[i]), out + i * block.dimension, row_bytes);
  read_ranges(ranges);
}

void paged_sections::request(const vector_block& block, std::span<const std::uint32_t> rows) const {
  std::vector<file_extent> extents;
  for (const auto row : rows) extents.push_back({offset_of(block.row(row)), block.dimension * sizeof(float)});
  blocks_->request(extents);
}

void paged_sections::read_links(std::span<const std::uint32_t> unread, std::uint32_t* out) const {
  read_ranges(std::array{range_of(unread.data(), out, unread.size_bytes())});
}

std::span<const float> paged_sections::read_floats(std::span<const float> unread, std::vector<float>& buffer) const {
  if (!is_on_disk(unread.data())) return unread;
  buffer.resize(unread.size());
  read_ranges(std::array{range_of(unread.data(), buffer.data(), unread.size_bytes())});
  return buffer;
}

std::string paged_sections::copy_of(std::string_view unread) const {
  std::string copy(unread.size(), '\0');
  if (!copy.empty()) read_ranges(std::array{range_of(unread.data(), copy.data(), copy.size())});
  return copy;
}

void paged_sections::prefetch(std::span<const std::string_view> unread) const {
  std::array<char, prefetched_bytes_max> discarded;
  std::vector<file_range> ranges;
  for (const auto one : unread.first(std::min(unread.size(), prefetched_ranges_max)))
    if (one.size() <= discarded.size()) ranges.push_back(range_of(one.data(), discarded.data(), one.size()));
  read_ranges(ranges);
}

void paged_sections::request(std::span<const std::string_view> unread) const {
  std::vector<file_extent> extents;
  for (const auto one : unread.first(std::min(unread.size(), prefetched_ranges_max)))
    if (one.size() <= prefetched_bytes_max) extents.push_back({offset_of(one.data()), one.size()});
  blocks_->request(extents);
}

std::string_view paged_sections::read_padded(std::string_view unread, std::string& buffer) const {
  buffer.assign(unread.size() + segment_payload_padding, '\0');
  read_ranges(std::array{range_of(unread.data(), buffer.data(), unread.size())});
  return std::string_view(buffer).substr(0, unread.size());
}

void paged_sections::read_payload(row_fields& row) const {
  static constexpr std::array<char, segment_payload_padding> only_padding{};
  const auto size = row.payload.size();
  if (size == 0) {
    row.payload = {only_padding.data(), 0};
    return;
  }
  const auto copy = std::make_shared<copied_payload>();
  copy->charge = memory_charge(budget(), memory_use::responses, size);
  row.payload = read_padded(row.payload, copy->padded);
  row.storage = copy;
}

void paged_sections::read_vectors(row_fields& row) const {
  const auto copy = std::make_shared<copied_vectors>();
  std::vector<file_range> ranges;
  std::size_t copied = 0;
  const auto add = [&](std::span<const float> unread, std::vector<float>& to) {
    to.resize(unread.size());
    copied += unread.size_bytes();
    if (is_on_disk(unread.data()))
      ranges.push_back(range_of(unread.data(), to.data(), unread.size_bytes()));
    else
      std::ranges::copy(unread, to.begin());
  };
  add(row.vector, copy->of_default);
  const auto named = row.vectors.named();
  copy->named.reserve(named.size());
  for (const auto& one : named) {
    copy->named.push_back({std::string(one.name), one.layout, {}, {one.indices.begin(), one.indices.end()}});
    add(one.values, copy->named.back().values);
  }
  copy->charge = memory_charge(budget(), memory_use::responses, copied);
  read_ranges(ranges);
  copy->payload = std::move(row.storage);
  row.vector = copy->of_default;
  row.vectors = point_vectors(row.vectors.has_default(), copy->named);
  row.vectors_unread = false;
  row.storage = copy;
}

std::uint64_t paged_sections::bytes() const {
  std::uint64_t total = blocks_->bytes();
  for (const auto& one : resident_) total += one.size();
  return total;
}

}  // namespace waggle
