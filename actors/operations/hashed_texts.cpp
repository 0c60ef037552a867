#include "actors/operations/hashed_texts.hpp"

#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/index/vector_scorer.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/text/embedding.hpp"

namespace waggle::ops {

std::vector<float> content_hashes(std::string_view payload, std::size_t dimension) {
  constexpr std::size_t hashed_bytes_max = 8192;  // a connection's worker may do this
  const auto content = text_content(payload);
  if (!content || !*content) return {};
  std::vector<float> hashes(dimension);
  bm25_embedding(std::string_view(**content).substr(0, hashed_bytes_max), hashes);
  return hashes;
}

scored_points nearest_by_content_hashes(shard_view::views shards, const query_step& step, const named_vector& query,
                                        std::size_t offset) {
  constexpr std::size_t page_rows = 4096;
  const vector_scorer scorer(vector_view::of(query));
  const auto* accept = step.accept.matches_all() ? nullptr : &step.accept;
  auto hashes = query;
  scored_points best;
  for (std::string after;;) {
    const auto rows = shard_view::matching(shards, accept, page_rows, after);
    for (const auto& found : rows) {
      work_limit::check();
      if (!found.row.vector.empty()) continue;
      hashes.values = content_hashes(found.row.payload, query.values.size());
      if (hashes.values.empty()) continue;
      scored_point hit;
      hit.owner = found.owner;
      hit.row = found.row;
      hit.distance = scorer.distance(vector_view::of(hashes));
      hit.score = ranking::score(query.layout.measure, hit.distance);
      if (!step.threshold || hit.score >= *step.threshold) best.push_back(std::move(hit));
    }
    // Rows come by id, so ties stay in that order.
    std::ranges::stable_sort(best, std::ranges::greater(), &scored_point::score);
    keep_page(best, 0, offset + step.limit);
    if (rows.size() < page_rows) break;
    after = rows.back().row.id;
  }
  keep_page(best, offset, step.limit);
  return best;
}

}  // namespace waggle::ops
