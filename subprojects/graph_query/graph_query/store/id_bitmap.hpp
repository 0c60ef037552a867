#pragma once
// An ordered set of ids, 64 to a word, so that a large one stays in the processor's cache. Copies share their pages.
// Any threads may read and copy one that nobody changes.
#include <bit>
#include <cstddef>
#include <cstdint>

#include "graph_query/store/persistent_map.hpp"
#include "graph_query/values/value.hpp"

namespace waggle::graph_query {

class id_bitmap {
 public:
  std::int64_t size() const { return size_; }
  std::size_t heap_bytes() const { return words_.size() * 20; }

  bool contains(entity_id id) const {
    const auto* word = words_.find(id >> 6);
    return word && (*word & bit_of(id)) != 0;
  }

  void set(entity_id id, bool is_member) {
    if (contains(id) == is_member) return;
    std::uint64_t left = 0;
    words_.update(id >> 6, [&](std::uint64_t& word) { left = word ^= bit_of(id); });
    if (left == 0) words_.erase(id >> 6);
    size_ += is_member ? 1 : -1;
  }

  /// In order, until `visit` returns false. Then so does the scan.
  template <class Visit>
  bool scan(const Visit& visit) const {
    return words_.scan([&](entity_id place, std::uint64_t word) {
      for (; word != 0; word &= word - 1)
        if (!visit(place << 6 | std::countr_zero(word))) return false;
      return true;
    });
  }

 private:
  static std::uint64_t bit_of(entity_id id) { return std::uint64_t{1} << (id & 63); }

  persistent_map<entity_id, std::uint64_t> words_;
  std::int64_t size_ = 0;
};

}  // namespace waggle::graph_query
