#include "graph_query/executor/hash_tables.hpp"

#include <algorithm>
#include <utility>

#include "graph_query/error.hpp"
#include "graph_query/values/comparison.hpp"

namespace waggle::graph_query {

void row_table::grow() {
  const auto count = std::max<std::size_t>(2 * buckets_.size(), 8);
  if (count > UINT32_MAX) fail(errors::out_of_memory, "An operator keeps at most {} distinct rows", size_);
  budget::spend(size_);
  memory_.grow_to(count * sizeof(bucket) + count / 2 * width_ * sizeof(value));
  cells_.reserve(count / 2 * width_);
  for (const auto& b : std::exchange(buckets_, std::vector<bucket>(count))) {
    if (b.number_plus_one == 0) continue;
    auto place = b.hash & (count - 1);
    while (buckets_[place].number_plus_one != 0) place = (place + 1) & (count - 1);
    buckets_[place] = b;
  }
}

numbered_key row_table::insert(std::span<const value> key) {
  if (2 * size_ == buckets_.size()) grow();
  budget::spend(width_);
  const auto hash = static_cast<std::uint32_t>(width_ == 1 ? hash_of(key[0]) : hash_of(key));
  const auto mask = buckets_.size() - 1;
  auto place = hash & mask;
  for (; buckets_[place].number_plus_one != 0; place = (place + 1) & mask) {
    if (buckets_[place].hash != hash) continue;
    const std::size_t number = buckets_[place].number_plus_one - 1;
    if (std::ranges::equal(key, (*this)[number], by_equivalence())) return {number, false};
  }
  for (const auto& cell : key) cells_.push_back(cell);
  buckets_[place] = {hash, static_cast<std::uint32_t>(++size_)};
  return {size_ - 1, true};
}

std::size_t id_table::place_of(entity_id id) const {
  const auto mask = buckets_.size() - 1;
  auto place = mix_hash(0, static_cast<std::uint64_t>(id)) & mask;
  while (buckets_[place].number != absent && buckets_[place].id != id) place = (place + 1) & mask;
  return place;
}

numbered_key id_table::insert(entity_id id) {
  if (2 * size_ == buckets_.size()) {
    const auto count = std::max<std::size_t>(2 * buckets_.size(), 8);
    budget::spend(size_);
    memory_.grow_to(count * sizeof(bucket));
    for (const auto& b : std::exchange(buckets_, std::vector<bucket>(count)))
      if (b.number != absent) buckets_[place_of(b.id)] = b;
  }
  auto& b = buckets_[place_of(id)];
  if (b.number != absent) return {b.number, false};
  b = {id, size_++};
  return {b.number, true};
}

std::size_t id_table::find(entity_id id) const { return size_ == 0 ? absent : buckets_[place_of(id)].number; }

bool id_set::insert_hashed(entity_id id) {
  constexpr std::uint64_t words_per_id = 8;
  const bool is_new = hashed_.insert(id).is_new;
  if (!bits_.empty() || hashed_.size() * words_per_id < words_needed_) return is_new;
  memory_.add(words_needed_ * sizeof(std::uint64_t));
  bits_.resize(words_needed_);
  hashed_.for_each([&](entity_id known) {
    if (static_cast<std::uint64_t>(known) / 64 < words_needed_) insert(known);
  });
  return is_new;
}

}  // namespace waggle::graph_query
