#pragma once
// Pages of a vector search (ADR 0052). Any thread.
//
// An approximate search for 20 hits need not begin with the hits of a search for 10, so pages cut from searches of
// their own depth would overlap. All pages of a query are instead cut from one sequence: the hits of the first search
// for that query, followed by what deeper searches of fixed depths add. The process remembers that first search's
// limit; where it has forgotten, it takes the page's own limit, which is right for pages of equal size.
#include "storage/shard/shard_view.hpp"

namespace waggle {

/// The depth of a sequence's first search.
enum class page_depth : std::uint8_t {
  remembered,
  own,  ///< for a search that may be repeated but has no next page, such as a prefetch
};

/// Positions `offset` to `offset + limit` of the query's sequence, sorted by score and id.
result<search_hits> search_page(shard_view::views shards, const vector_query& query,
                                page_depth start = page_depth::remembered);

/// One search that ignores `offset` and `exclude`, and that the recall sampler sees. `automatic_ef`, unless 0, replaces
/// the value that the collection would choose now.
result<search_hits> search_unpaged(shard_view::views shards, const vector_query& query, std::size_t automatic_ef = 0);

}  // namespace waggle
