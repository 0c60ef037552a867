#include "storage/segment/segment_reads.hpp"

#include <algorithm>
#include <array>
#include <bit>

#include "base/mapping_guard.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {

std::uint64_t segment_reads::tag_of(const tenant_id& owner, collection_id collection) {
  const auto halves = std::bit_cast<std::array<std::uint64_t, 2>>(owner.bytes);
  return finish_hash(finish_hash(halves[0]) ^ halves[1]) ^ collection.value;
}

failure segment_reads::refusal() {
  failure why(ec::not_ready, failure_reason::segment_under_repair);
  why.retry_after_seconds = 1;
  return why;
}

void segment_reads::begin(const tenant_id& owner, collection_id collection) {
  const auto tag = tag_of(owner, collection);
  if (std::ranges::none_of(epochs_and_tags_, [tag](const auto& one) { return one.second == tag; }))
    epochs_and_tags_.emplace_back(mapping_guard::epoch(), tag);
}

bool segment_reads::met_damage() const {
  return std::ranges::any_of(epochs_and_tags_,
                             [](const auto& one) { return mapping_guard::damaged_since(one.first, one.second); });
}

}  // namespace waggle
