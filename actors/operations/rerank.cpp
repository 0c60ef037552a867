#include "actors/operations/rerank.hpp"

#include <algorithm>
#include <utility>

#include "actors/operations/search.hpp"
#include "storage/shard/ranking.hpp"

namespace waggle::ops {
namespace {

result<std::vector<std::string>> texts_to_rerank(const search_hits& found, const std::string& field) {
  std::vector<std::string> texts;
  json_parser parser;
  for (const auto& hit : found.hits) {
    work_limit::check();
    const auto payload = parser.parse(hit.row.payload.empty() ? "{}" : hit.row.payload);
    const auto text = payload ? (*payload)[field] : json_value();
    if (!text.is_string())
      return failure::validation("rerank.field",
                                 "names no text of point '" + std::string(hit.row.id) +
                                     "'; name the payload member that has it, or filter such points out");
    texts.emplace_back(text.as_string());
  }
  return texts;
}

}  // namespace

reply<void> rerank(context& c, const rerank_options& options, search_hits& found) {
  const auto reranker = c.db.providers().reranker(options.provider);
  if (!reranker) co_return reranker.error();
  auto& hits = found.hits;
  std::size_t payload_bytes = 0;
  for (const auto& hit : hits) payload_bytes += hit.row.payload.size();
  if (const auto room = co_await c.scope.reserve_input(payload_bytes); !room) co_return room.error();
  auto reading = c.db.compute(c.scope, [&] { return texts_to_rerank(found, options.field); });
  const auto texts = co_await std::move(reading);
  if (!texts) co_return texts.error();
  const auto scores = co_await c.db.rerank(c.scope, *reranker, options.query, *texts);
  if (!scores) co_return scores.error();
  for (std::size_t i = 0; i < hits.size(); ++i) hits[i].score = (*scores)[i];
  std::ranges::sort(hits, hit_precedes);
  skip_first(hits, options.offset);
  if (hits.size() > options.limit) hits.resize(options.limit);
  co_return result<void>();
}

}  // namespace waggle::ops
