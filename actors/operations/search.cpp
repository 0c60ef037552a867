#include "actors/operations/search.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/operations/write_support.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/phrases.hpp"

namespace waggle::rest {
namespace {
constexpr std::size_t answer_bytes_max = 256u << 20;
}

vector_query vector_query_of(std::span<const float> vector, const search_options& options) {
  return {.vector = vector, .limit = options.limit, .threshold = options.threshold, .accept = options.accept ? &*options.accept : nullptr,
          .ef = options.ef, .exact = options.exact, .vectors = options.show.vectors, .offset = options.offset};
}

result<void> answer_fits(std::size_t bytes) {
  if (bytes <= answer_bytes_max) return {};
  return failure(ec::payload_too_large, "The answer would be larger than 256 MiB; ask for fewer points, or less of them");
}

result<void> write_hits(const std::string& written, json_writer& w, const search_hits& hits, const result_options& show, bool distances) {
  w.begin_array();
  for (const auto& hit : hits.hits) {
    result_row row{.id = hit.row.id, .score = hit.score, .vector = hit.row.vector, .payload = hit.row.payload};
    row.has_distance = distances;
    row.distance = hit.distance;
    write_result(w, row, show);
    if (auto fits = answer_fits(written.size()); !fits) return fits;
  }
  w.end_array();
  return {};
}

result<std::string> write_search(const search_hits& hits, const search_answer& a, const result_options& show, metric measure,
                                 std::int64_t duration_us) {
  std::string out;
  const std::size_t vector_bytes = show.vectors && !hits.hits.empty() ? hits.hits.front().row.vector.size() * 26 : 0;
  out.reserve(std::min(answer_bytes_max, 256 + hits.hits.size() * (96 + vector_bytes)));
  json_writer w(out);
  w.begin_object().key("results");
  const bool distances = measure == metric::euclidean && (a.query_type == "vector" || a.query_type == "file");
  if (auto fits = write_hits(out, w, hits, show, distances); !fits) return fits.error();
  w.member("total", hits.hits.size()).member("total_results", hits.hits.size()).member("limit", a.limit);
  w.member("collection", a.collection).member("query_type", a.query_type);
  if (!a.query.empty()) w.member("query", a.query);
  w.member("duration_ms", static_cast<double>(duration_us) / 1000);
  if (!a.extra.empty()) {
    out += ',';
    out += a.extra;
  }
  w.end_object();
  return out;
}

namespace {

// Rows with the phrases of a hybrid search, the best by their words, of which the nearest are taken.
constexpr std::size_t phrase_rows_max = 1000;

struct hybrid_lists {
  search_hits dense, sparse;
};

result<hybrid_lists> search_both(shard_view::views views, const hybrid_query& q, std::size_t depth) {
  const auto dense_k = q.dense_k != 0 ? q.dense_k : depth, sparse_k = q.sparse_k != 0 ? q.sparse_k : depth;
  const auto* accept = q.options.accept ? &*q.options.accept : nullptr;
  const bool now_or_never = shard_view::line_of(views) != nullptr;
  const vector_query near{.vector = q.vector, .limit = dense_k, .accept = accept, .ef = q.options.ef, .exact = q.options.exact, .vectors = now_or_never};
  if (!q.sparse.empty()) {
    auto dense = shard_view::search(views, near);
    if (!dense) return dense.error();
    return hybrid_lists{std::move(*dense), shard_view::search_sparse(views, q.sparse, sparse_k, accept)};
  }
  const auto phrases = phrases_in(q.text);
  const auto limit = phrases.empty() ? sparse_k : std::max(sparse_k, phrase_rows_max);
  auto words = shard_view::search_text(views, {.text = q.text, .limit = limit, .accept = accept, .vectors = now_or_never});
  // A phrase is asked of every result, also of those that are near.
  auto dense = phrases.empty() ? shard_view::search(views, near)
                                : shard_view::nearest_of(views, words.hits, q.vector, dense_k);
  if (!dense) return dense.error();
  if (words.hits.size() > sparse_k) words.hits.resize(sparse_k);
  return hybrid_lists{std::move(*dense), std::move(words)};
}

/// The best `count` of the two lists, each searched to `depth`.
result<search_hits> fuse_to_depth(shard_view::views views, const hybrid_query& q, std::size_t depth, std::size_t count) {
  const auto lists = search_both(views, q, depth);
  if (!lists) return lists.error();
  // Ids point into rows that the hits keep alive.
  std::map<std::string_view, const search_hit*> rows;
  const auto ranks = [&](const search_hits& list) {
    std::vector<ranked<std::string_view>> out;
    for (const auto& hit : list.hits) {
      rows.emplace(hit.row.id, &hit);
      out.push_back({hit.row.id, hit.score});
    }
    return out;
  };
  const auto dense_ranks = ranks(lists->dense), sparse_ranks = ranks(lists->sparse);
  search_hits fused;
  fused.explain = lists->dense.explain;
  for (const auto& r : fuse_hybrid(q.algorithm, q.alpha, dense_ranks, sparse_ranks, count)) {
    if (q.options.threshold && r.score < *q.options.threshold) break;
    search_hit hit = *rows.at(r.key);
    hit.score = r.score;
    hit.distance = 0;
    fused.hits.push_back(std::move(hit));
  }
  return fused;
}

}  // namespace

// Deeper lists fuse into another order, so pages cut from lists of their own depth would overlap. All pages of one size are cut from one
// sequence instead: the best of the first depth, then what each doubling of the depth adds.
result<search_hits> search_hybrid_views(shard_view::views views, const hybrid_query& q) {
  constexpr std::size_t depth_min = 20;
  const auto end = q.options.offset + q.options.limit;
  auto depth = std::max(depth_min, q.options.limit);
  auto page = fuse_to_depth(views, q, depth, std::min(depth, end));
  if (!page) return page;
  auto& hits = page->hits;
  while (hits.size() == depth && depth < end) {
    depth *= 2;
    auto deeper = fuse_to_depth(views, q, depth, depth);
    if (!deeper) return deeper;
    std::set<std::string_view> taken;
    for (const auto& hit : hits) taken.insert(hit.row.id);
    for (auto& hit : deeper->hits)
      if (hits.size() < std::min(depth, end) && !taken.contains(hit.row.id)) hits.push_back(std::move(hit));
  }
  skip_first(hits, q.options.offset);
  std::ranges::stable_sort(hits, std::greater(), &search_hit::score);
  read_vectors(hits);
  return page;
}

boost::asio::awaitable<result<search_hits>> search_by_text(handler_context& c,
                                                           std::shared_ptr<const collection_reader> reader,
                                                           std::string text, search_options options) {
  const auto& config = reader->record().config;
  c.scope.asked_for(options.limit);
  bind_vector_name(options.accept, options.filter_json, reader->record().notes);
  if (config.embedding_provider == "bm25") {
    auto work = c.db.compute(c.scope, [reader, text = std::move(text), options = std::move(options)] {
      text_query q{.text = text, .limit = options.offset + options.limit, .threshold = options.threshold};
      if (options.accept) q.accept = &*options.accept;
      q.vectors = options.show.vectors;
      const auto views = reader->views();
      auto found = shard_view::search_text(views, q);
      skip_first(found.hits, options.offset);
      return result<search_hits>(std::move(found));
    });
    auto hits = co_await std::move(work);
    if (hits) c.scope.saw_results(hits->hits.size(), 0);
    co_return hits;
  }
  std::vector<std::string> texts(1, std::move(text));
  auto vectors = co_await c.db.embed(c.scope, config.embedding_provider, std::move(texts), config.dimension);
  if (!vectors) co_return vectors.error();
  auto work = c.db.compute(
      c.scope, [reader, vector = std::move(vectors->front()), options = std::move(options)] {
        const auto q = vector_query_of(vector, options);
        const auto views = reader->views_to_search();
        return shard_view::search(views, q);
      });
  auto hits = co_await std::move(work);
  if (hits) c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
  co_return hits;
}

}  // namespace waggle::rest
