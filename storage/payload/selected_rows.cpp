#include "storage/payload/selected_rows.hpp"

#include <utility>

namespace waggle {
namespace {
std::size_t bit_words(std::size_t rows) { return (rows + 63) / 64; }
}  // namespace

row_collector row_collector::all(std::uint32_t universe) {
  row_collector out(universe);
  out.bits_.assign(bit_words(universe), ~std::uint64_t{0});
  out.resize(universe);
  return out;
}

void row_collector::add(std::span<const std::uint32_t> rows) {
  if (is_list() && list_.size() + rows.size() <= list_max()) {
    list_.insert(list_.end(), rows.begin(), rows.end());
    return;
  }
  switch_to_bits();
  for (const auto row : rows) set_bit(bits_, row);
}

void row_collector::add(const row_bitmap& rows) {
  if (is_list() && list_.size() + rows.size() <= list_max()) return add(rows.rows());
  switch_to_bits();
  rows.select(bits_);
}

void row_collector::add_bits(std::span<const std::uint64_t> bits) {
  switch_to_bits();
  unite(std::span(bits_).first(bits.size()), bits);
}

void row_collector::add(const row_collector& other) { other.is_list() ? add(other.list_) : add_bits(other.bits_); }

void row_collector::retain(row_collector other) {
  if (!is_list() && !other.is_list()) return intersect(bits_, other.bits_);
  if (!is_list()) std::swap(*this, other);
  other.sort_list();
  std::erase_if(list_, [&other](std::uint32_t row) { return !other.has(row); });
}

void row_collector::remove(row_collector other) {
  if (is_list()) {
    other.sort_list();
    std::erase_if(list_, [&other](std::uint32_t row) { return other.has(row); });
  } else {
    other.switch_to_bits();
    subtract(bits_, other.bits_);
  }
}

void row_collector::resize(std::uint32_t universe) {
  universe_ = universe;
  std::erase_if(list_, [universe](std::uint32_t row) { return row >= universe; });
  if (is_list()) return;
  bits_.resize(bit_words(universe));
  if (universe % 64 != 0) bits_.back() &= (std::uint64_t{1} << (universe % 64)) - 1;
}

void row_collector::sort_list() {
  if (!std::is_sorted(list_.begin(), list_.end())) std::sort(list_.begin(), list_.end());
  list_.erase(std::unique(list_.begin(), list_.end()), list_.end());
}

void row_collector::switch_to_bits() {
  if (!is_list()) return;
  bits_.resize(bit_words(universe_));
  for (const auto row : std::exchange(list_, {})) set_bit(bits_, row);
}

selected_rows::selected_rows(row_collector rows, bool is_exact) : exact(is_exact), rows_(std::move(rows)) {
  rows_.sort_list();
  count = rows_.list_.size() + count_bits(rows_.bits_);
  if (is_list() || count > rows_.list_max()) return;
  row_collector few(rows_.universe_);
  few.list_.reserve(count);
  for_each([&few](std::uint32_t row) { few.list_.push_back(row); });
  rows_ = std::move(few);
}

const row_bits& selected_rows::bits() const {
  if (!is_list()) return rows_.bits_;
  std::call_once(expanded_, [this] {
    bits_of_list_.resize(bit_words(rows_.universe_));
    for (const auto row : rows_.list_) set_bit(bits_of_list_, row);
  });
  return bits_of_list_;
}

}  // namespace waggle
