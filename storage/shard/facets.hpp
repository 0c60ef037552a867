#pragma once
// Counts points by the strings, integers and booleans under a payload key, from its index (ADR 0099). CPU work.
#include <span>
#include <string_view>
#include <vector>

#include "storage/payload/path.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle {

struct facet_count {
  std::string_view value;  ///< compact JSON
  std::uint64_t points = 0;
};

struct facet_counts {
  std::vector<facet_count> values;                  ///< ascending by bytes; none has a count of zero
  std::vector<std::shared_ptr<const void>> owners;  ///< of the texts
};

/// Of shards that are here. A point counts once for each of its distinct values. With a `type`, they are those that
/// such an index holds, in one spelling each.
facet_counts count_facet(shard_view::views shards, const payload_path& key, const filter& accept,
                         index_type type = index_type::none);

/// The most frequent first. Ties ascend by value: strings, then integers, then booleans.
std::vector<facet_count> most_frequent(std::span<const facet_count> values, std::size_t limit);

}  // namespace waggle
