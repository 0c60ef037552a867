#pragma once
// BM25 under a selective filter: it looks the candidates up in the posting lists instead of reading the lists.
// Internal to bm25. One thread.
#include "storage/text/bm25_ranking.hpp"

namespace waggle {

/// Offers `source.candidates`, which is set, to the search. False, with nothing done, if reading the lists costs less.
bool score_candidates(const bm25_source& source, std::uint32_t source_number, ranked_search& search);

}  // namespace waggle
