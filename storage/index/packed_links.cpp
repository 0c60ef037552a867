#include "storage/index/packed_links.hpp"

#include <bit>
#include <cstring>

#include "base/time_slice.hpp"
#include "storage/index/graph_view.hpp"

namespace waggle {
namespace {

// So many slots begin at a byte, whatever their bits are; a stride is a multiple of it.
constexpr std::size_t group_slots = 8;
constexpr std::size_t line_bytes = 64;
constexpr std::uint32_t rows_between_slices = 256;

std::uint64_t word_at(const std::uint8_t* bytes) {
  std::uint64_t word;
  std::memcpy(&word, bytes, sizeof word);
  return word;
}

}  // namespace

packed_links::packed_links(std::size_t rows, std::size_t slots)
    : slots_(slots),
      slot_bits_(std::bit_width(rows)),
      list_bytes_(slots_ / group_slots * slot_bits_),
      lists_(rows * list_bytes_ + sizeof(std::uint64_t), 0) {}  // the last slot is read as a word, too

std::optional<packed_links> packed_links::from_stored(const graph_view& graph, std::string_view stored) {
  packed_links links(graph.count, graph.stride);
  if (stored.size() != links.lists_.size()) return std::nullopt;
  std::memcpy(links.lists_.data(), stored.data(), stored.size());
  return links;
}

packed_links::packed_links(const graph_view& graph) : packed_links(graph.count, graph.stride) {
  for (std::uint32_t row = 0; row < graph.count; ++row) {
    if (row % rows_between_slices == 0) end_slice_if_over();
    const std::uint32_t* list = graph.level0_list(row);
    for (std::size_t slot = 0, bit = 0; slot < slots_ && list[slot] != no_row; ++slot, bit += slot_bits_) {
      std::uint8_t* at = &lists_[row * list_bytes_ + bit / 8];
      const std::uint64_t word = word_at(at) | std::uint64_t{list[slot] + 1} << bit % 8;
      std::memcpy(at, &word, sizeof word);
    }
  }
}

void packed_links::unpack(std::uint32_t row, std::uint32_t* out) const {
  const std::size_t bits = slot_bits_;
  const std::uint64_t mask = (std::uint64_t{1} << bits) - 1;
  const std::uint8_t* group = &lists_[row * list_bytes_];
  for (const std::uint32_t* end = out + slots_; out != end; out += group_slots, group += bits)
    for (std::size_t i = 0; i < group_slots; ++i) out[i] = static_cast<std::uint32_t>(word_at(group + i * bits / 8) >> i * bits % 8 & mask) - 1;
}

void packed_links::prefetch(std::uint32_t row) const {
  const std::uint8_t* list = &lists_[row * list_bytes_];
  for (std::size_t at = 0; at < list_bytes_; at += line_bytes) __builtin_prefetch(list + at);
  __builtin_prefetch(list + list_bytes_);
}

}  // namespace waggle
