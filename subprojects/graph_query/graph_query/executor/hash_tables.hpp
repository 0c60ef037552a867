#pragma once
// The hash tables of operators. They are flat arrays with linear probing, only grow, and are charged to the budget.
// One thread.
#include <cstddef>
#include <cstdint>
#include <span>
#include <vector>

#include "graph_query/budget.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

/// Distinct keys are numbered from 0, in the order of their arrival.
struct numbered_key {
  std::size_t number;
  bool is_new;
};

/// Numbers rows of values by equivalence.
class row_table {
 public:
  explicit row_table(std::size_t width) : width_(width) {}

  numbered_key insert(std::span<const value> key);
  std::size_t size() const { return size_; }
  std::span<const value> operator[](std::size_t number) const { return {cells_.data() + number * width_, width_}; }

 private:
  struct bucket {
    std::uint32_t hash = 0;
    /// 0 in an empty bucket.
    std::uint32_t number_plus_one = 0;
  };

  void grow();

  std::size_t width_;
  std::size_t size_ = 0;
  value_list cells_;
  std::vector<bucket> buckets_;
  reservation memory_;
};

/// Numbers the ids of one kind of entity.
class id_table {
 public:
  static constexpr std::size_t absent = SIZE_MAX;

  numbered_key insert(entity_id id);
  std::size_t find(entity_id id) const;
  std::size_t size() const { return size_; }

  template <class Visit>
  void for_each(const Visit& visit) const {
    for (const auto& b : buckets_)
      if (b.number != absent) visit(b.id);
  }

 private:
  struct bucket {
    entity_id id = 0;
    std::size_t number = absent;
  };

  /// The bucket that has it, or else the one where it belongs.
  std::size_t place_of(entity_id id) const;

  std::size_t size_ = 0;
  std::vector<bucket> buckets_;
  reservation memory_;
};

/// A set of ids that becomes a bitmap once that is about as small.
class id_set {
 public:
  /// Ids from `limit` on are allowed, but slower.
  explicit id_set(entity_id limit) : words_needed_(static_cast<std::uint64_t>(limit) / 64 + 1) {}

  /// Returns whether it is new.
  bool insert(entity_id id) {
    const auto word = static_cast<std::uint64_t>(id) / 64;
    if (word >= bits_.size()) return insert_hashed(id);
    const auto bit = std::uint64_t{1} << (static_cast<std::uint64_t>(id) % 64);
    const bool is_new = (bits_[word] & bit) == 0;
    bits_[word] |= bit;
    return is_new;
  }

 private:
  bool insert_hashed(entity_id id);

  std::uint64_t words_needed_;
  std::vector<std::uint64_t> bits_;
  id_table hashed_;
  reservation memory_;
};

}  // namespace waggle::graph_query
