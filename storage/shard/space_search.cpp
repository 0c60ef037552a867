#include "storage/shard/space_search.hpp"

#include <cmath>

#include "storage/index/vector_scorer.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/text/live_postings.hpp"

namespace waggle {
namespace {

std::vector<const shard_view*> addresses_of(shard_view::views shards) {
  std::vector<const shard_view*> all;
  all.reserve(shards.size());
  for (const auto& view : shards) all.push_back(view.get());
  return all;
}

shard_view::view_ptr view_in_space(const shard_view& view, const vector_space* space) {
  for (const auto& one : view.spaces())
    if (space != nullptr ? one.name == space->name && one.layout == space->layout
                         : is_default_space(one.name, one.layout))
      return one.rows;
  return nullptr;
}

search_hits search_multivectors(shard_view::views in_space, const vector_query& query) {
  search_hits out;
  const auto& space = *query.space;
  const vector_scorer scorer({space.name, space.layout, query.vector, {}});
  const auto parts = parts_of(addresses_of(in_space), query.accept);
  const row_acceptor accepts(query.accept, out.explain.filter_evaluations);
  ranking best(scoring_metric(space.layout), query.limit, query.threshold, parts);
  std::vector<float> floats;
  for (std::uint32_t p = 0; p < parts.size(); ++p) {
    ++out.explain.runs_scanned;
    const auto score = [&](std::uint32_t number) {
      if (!parts[p].visible(number) || !accepts(parts[p], number)) return;
      ++out.explain.distances;
      auto stored = parts[p].rows().keys(number).vectors.find(space);
      if (!stored) return;
      stored->values = parts[p].rows().read_floats(stored->values, floats);
      best.offer(p, number, scorer.distance(*stored));
    };
    if (parts[p].selected)
      parts[p].selected->for_each(score);
    else
      parts[p].for_each_visible(score);
  }
  out.hits = best.take(query.vectors);
  return out;
}

}  // namespace

std::optional<std::vector<shard_view::view_ptr>> views_in_space(shard_view::views shards, const vector_space* space) {
  const auto has_own_view = [](const shard_view::view_ptr& view) { return view_in_space(*view, nullptr) != nullptr; };
  if (space == nullptr && std::ranges::none_of(shards, has_own_view)) return std::nullopt;
  std::vector<shard_view::view_ptr> views;
  for (const auto& view : shards) {
    const auto own = view_in_space(*view, space);
    if (own || space == nullptr) views.push_back(own ? own : view);
  }
  return views;
}

search_hits search_exactly(shard_view::views in_space, const vector_query& query) {
  if (query.space->layout.kind == vector_kind::multi) return search_multivectors(in_space, query);
  const sparse_vector asked{{query.indices.begin(), query.indices.end()}, {query.vector.begin(), query.vector.end()}};
  auto found = shard_view::search_sparse(in_space, asked, query.limit, query.accept);
  if (query.threshold) std::erase_if(found.hits, [&](const search_hit& hit) { return hit.score < *query.threshold; });
  return found;
}

text_statistics sparse_statistics(shard_view::views shards, const vector_query& query) {
  const auto views = views_in_space(shards, query.space).value_or(std::vector<shard_view::view_ptr>());
  text_statistics counted{shard_view::count(views, query.idf_corpus), 0,
                          std::vector<std::uint64_t>(query.indices.size())};
  std::uint64_t evaluations = 0;
  const row_acceptor accepts(query.idf_corpus, evaluations);
  for (const auto& part : parts_of(addresses_of(views), query.idf_corpus)) {
    const auto dead =
        part.live() == part.count() ? nullptr : part.rows().dead_rows(part.count(), part.live(), part.as_of);
    for (std::size_t i = 0; i < query.indices.size(); ++i) {
      work_limit::check();
      auto& rows = counted.with_term[i];
      const auto count = [&](std::uint32_t row, float) { rows += part.visible(row) && accepts(part, row) ? 1 : 0; };
      const auto* file = part.rows().file();
      const auto index = query.indices[i];
      if (accepts.accepts_all()) {
        rows += file != nullptr ? live_postings(*file->sparse(), index, dead.get())
                                : live_postings(part.rows().lists()->sparse, index, part.count(), dead.get());
      } else if (file == nullptr) {
        part.rows().lists()->sparse.for_each(index, part.count(), count);
      } else {
        for (const auto& item : file->sparse()->find(index)) count(item.row, item.value);
      }
    }
  }
  return counted;
}

std::vector<float> weighted_by_idf(shard_view::views shards, const vector_query& query) {
  const auto* line = shard_view::line_of(shards);
  const auto counted = line != nullptr ? scatter::sparse_statistics(*line, query) : sparse_statistics(shards, query);
  constexpr double most = std::numeric_limits<float>::max();
  std::vector<float> values(query.vector.size());
  for (std::size_t i = 0; i < values.size(); ++i) {
    const auto all = static_cast<double>(counted.documents), with = static_cast<double>(counted.with_term[i]);
    const double idf = std::log((all - with + 0.5) / (with + 0.5) + 1);
    values[i] = static_cast<float>(std::clamp(query.vector[i] * idf, -most, most));
  }
  return values;
}

}  // namespace waggle
