#include "actors/operations/search.hpp"

#include <algorithm>
#include <map>
#include <set>

#include "actors/operations/collections.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/index/vector_scorer.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/phrases.hpp"

namespace waggle::ops {
namespace {

vector_query vector_query_of(std::span<const float> vector, const search_options& options) {
  return {.vector = vector, .limit = options.limit, .threshold = options.threshold, .accept = options.accept ? &*options.accept : nullptr,
          .ef = options.ef, .exact = options.exact, .vectors = options.show.vectors, .offset = options.offset};
}

/// `q` as a search by `named`, which fits `space`.
vector_query in_space(vector_query q, const vector_space& space, const named_vector& named) {
  q.space = &space;
  q.vector = named.values;
  q.indices = named.indices;
  return q;
}

/// A vector search that counts as one query of the call. It counts last, because an interrupted job runs again.
template <class Finish>
std::invoke_result_t<Finish, search_hits> counted_search(context& c, shard_view::views views, const vector_query& q, Finish finish) {
  if (const auto usable = check_lost_vectors(c.scope, views); !usable) return usable.error();
  auto hits = shard_view::search(views, q);
  c.scope.asked_for(q.limit);
  if (!hits) return hits.error();
  const auto results = hits->hits.size(), visited_nodes = hits->explain.visited_nodes;
  auto finished = finish(std::move(*hits));
  c.scope.saw_results(results, visited_nodes);
  return finished;
}

reply<search_hits> search_by_vector(context& c, const collection_reader& reader, const vector_query& q) {
  return c.db.compute(c.scope, [&c, &reader, q] {
    return counted_search(c, reader.views_to_search(), q, [](result<search_hits> hits) { return hits; });
  });
}

// Rows with the phrases of a hybrid search, the best by their words, of which the nearest are taken.
constexpr std::size_t phrase_rows_max = 1000;

struct hybrid_lists {
  search_hits dense, sparse;
};

/// A hybrid query whose vectors have been checked. A null space means the default vector, or the point's own `sparse`.
struct hybrid_plan {
  const hybrid_query& query;
  const vector_space* dense_space = nullptr;
  const vector_space* sparse_space = nullptr;
};

/// The nearest of `found`, by the vector that `near` asks for.
result<search_hits> nearest_among(shard_view::views views, std::span<const search_hit> found, const vector_query& near) {
  if (near.space == nullptr) return shard_view::nearest_of(views, found, near.vector, near.limit);
  const auto& space = *near.space;
  const vector_scorer scorer({space.name, space.layout, near.vector, {}});
  search_hits nearest;
  for (const auto& hit : found) {
    work_limit::check();
    if (const auto stored = hit.row.vectors.find(space))
      nearest.hits.emplace_back(hit).score = ranking::score(scoring_metric(space.layout), scorer.distance(*stored));
  }
  std::ranges::sort(nearest.hits, hit_precedes);
  if (nearest.hits.size() > near.limit) nearest.hits.resize(near.limit);
  return nearest;
}

result<hybrid_lists> search_both(shard_view::views views, const hybrid_plan& plan, std::size_t depth) {
  const auto& q = plan.query;
  const auto dense_k = q.dense_k != 0 ? q.dense_k : depth, sparse_k = q.sparse_k != 0 ? q.sparse_k : depth;
  const auto* accept = q.options.accept ? &*q.options.accept : nullptr;
  const bool now_or_never = shard_view::line_of(views) != nullptr;
  vector_query near{.limit = dense_k, .accept = accept, .ef = q.options.ef, .exact = q.options.exact, .vectors = now_or_never};
  if (plan.dense_space)
    near = in_space(near, *plan.dense_space, *q.named);
  else
    near.vector = *q.vector;
  if (!q.sparse.empty()) {
    auto dense = shard_view::search(views, near);
    if (!dense) return dense.error();
    if (!plan.sparse_space) return hybrid_lists{std::move(*dense), shard_view::search_sparse(views, q.sparse, sparse_k, accept)};
    auto sparse = shard_view::search(views, {.vector = q.sparse.values, .limit = sparse_k, .accept = accept, .vectors = now_or_never,
                                             .space = plan.sparse_space, .indices = q.sparse.indices});
    if (!sparse) return sparse.error();
    return hybrid_lists{std::move(*dense), std::move(*sparse)};
  }
  const auto phrases = phrases_in(q.text);
  const auto limit = phrases.empty() ? sparse_k : std::max(sparse_k, phrase_rows_max);
  auto words = shard_view::search_text(views, {.text = q.text, .limit = limit, .accept = accept, .vectors = now_or_never});
  // A phrase is asked of every result, also of those that are near.
  auto dense = phrases.empty() ? shard_view::search(views, near) : nearest_among(views, words.hits, near);
  if (!dense) return dense.error();
  if (words.hits.size() > sparse_k) words.hits.resize(sparse_k);
  return hybrid_lists{std::move(*dense), std::move(words)};
}

/// The best `count` of the two lists, each searched to `depth`.
result<search_hits> fuse_to_depth(shard_view::views views, const hybrid_plan& plan, std::size_t depth, std::size_t count) {
  const auto& q = plan.query;
  const auto lists = search_both(views, plan, depth);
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

// Deeper lists fuse into another order, so pages cut from lists of their own depth would overlap. All pages of one size are cut from one
// sequence instead: the best of the first depth, then what each doubling of the depth adds.
result<search_hits> search_hybrid_views(shard_view::views views, const hybrid_plan& plan) {
  constexpr std::size_t depth_min = 20;
  const auto& q = plan.query;
  const auto end = q.options.offset + q.options.limit;
  auto depth = std::max(depth_min, q.options.limit);
  auto page = fuse_to_depth(views, plan, depth, std::min(depth, end));
  if (!page) return page;
  auto& hits = page->hits;
  while (hits.size() == depth && depth < end) {
    depth *= 2;
    auto deeper = fuse_to_depth(views, plan, depth, depth);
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

reply<search_hits> search_by_text(context& c, reader_ptr reader, std::string text, search_options options) {
  const auto& config = reader->record().config;
  c.scope.asked_for(options.limit);
  bind_vector_name(options.accept, options.filter_json, reader->record().notes);
  if (config.embedding_provider == "bm25" || options.keyword_only) {
    auto work = c.db.compute(c.scope, [&c, reader, text = std::move(text), options = std::move(options)]() -> result<search_hits> {
      text_query q{.text = text, .limit = options.offset + options.limit, .threshold = options.threshold};
      if (options.accept) q.accept = &*options.accept;
      q.vectors = options.show.vectors;
      const auto views = reader->views();
      if (const auto usable = check_lost_vectors(c.scope, views, q.vectors, q.accept); !usable) return usable.error();
      auto found = shard_view::search_text(views, q);
      skip_first(found.hits, options.offset);
      return result<search_hits>(std::move(found));
    });
    auto hits = co_await std::move(work);
    if (hits) c.scope.saw_results(hits->hits.size(), 0);
    co_return hits;
  }
  const auto vector = co_await embed_one(c, reader->record(), std::move(text));
  if (!vector) co_return vector.error();
  co_return co_await search_by_vector(c, *reader, vector_query_of(*vector, options));
}

/// Checks `named`, or else `vector`. Null: the search is by the default vector, and the query is in `vector`.
result<const vector_space*> space_of(std::optional<named_vector>& named, std::vector<float>& vector, const collection_record& record) {
  const auto* space = named ? record.config.vectors.find(named->name) : nullptr;
  if (space) {
    if (auto fits = rest::fit_vector(*space, *named, "vector"); !fits) return fits.error();
    return space;
  }
  if (named) {
    if (named->name != record.schema()->vector_name()) return rest::unknown_vector("using", named->name, record.config.vectors);
    if (named->layout.kind != vector_kind::dense) return failure::validation("vector", "must be an array of numbers");
    vector = named->values;
  }
  if (auto fine = check_vector(record.config, vector); !fine) return fine.error();
  return space;
}

/// The same for a query whose `vector` is optional. Afterwards it has a `vector` if and only if the space is null.
result<const vector_space*> space_of(std::optional<named_vector>& named, std::optional<std::vector<float>>& vector, const collection_record& record) {
  if (!vector) vector.emplace();
  auto space = space_of(named, *vector, record);
  if (space && *space) vector.reset();
  return space;
}

/// Checks the vectors that the query gives.
result<hybrid_plan> plan_hybrid(hybrid_query& q, const collection_record& record) {
  const auto& schema = record.config.vectors;
  hybrid_plan plan{q};
  if (const auto* space = q.named ? schema.find(q.named->name) : nullptr; space && space->layout.kind == vector_kind::sparse)
    return failure::validation("using", "names a sparse vector; give that as query_sparse, and its name as sparse_using");
  if (q.vector || q.named) {
    const auto space = space_of(q.named, q.vector, record);
    if (!space) return space.error();
    plan.dense_space = *space;
  }
  if (!q.sparse_name) return plan;
  plan.sparse_space = schema.find(*q.sparse_name);
  if (!plan.sparse_space) return rest::unknown_vector("sparse_using", *q.sparse_name, schema);
  if (plan.sparse_space->layout.kind != vector_kind::sparse) return failure::validation("sparse_using", "must name a sparse vector");
  return plan;
}

/// About how many numbers the vectors of the hits have.
std::size_t floats_in(const search_hits& found, const collection_config& config) {
  std::size_t floats = 0;
  for (const auto& hit : found.hits) floats += config.dimension + hit.row.vectors.named_bytes() / sizeof(float);
  return floats;
}

/// Points with that file_path, or all others that pass the request's filter.
result<filter> filter_by_file(std::string_view file_path, bool others, const json_value& also, std::string_view notes = {}) {
  std::string text;
  json_writer w(text);
  w.begin_object().key(others ? "must_not" : "should").begin_array();
  for (const auto key : {"file_path", "metadata.file_path"})
    w.begin_object().member("key", key).key("match").begin_object().member("value", file_path).end_object().end_object();
  w.end_array();
  if (!also.missing()) w.member_raw("must", also.to_text());
  w.end_object();
  json_parser parser;
  const auto root = parser.parse(text);
  return root ? filter::parse(*root, &word_tokens, collection_schema(notes).vector_name()) : root.error();
}

/// The middle of the file's points; what has no direction there, has that of one of them.
std::vector<float> middle_of(const std::vector<found_row>& rows, const collection_config& config) {
  std::vector<float> sum(config.dimension);
  for (const auto& found : rows) {
    const float weight = (config.measure == metric::cosine ? found.row.inverse_norm : 1) / static_cast<float>(rows.size());
    for (std::size_t i = 0; i < sum.size(); ++i) sum[i] += weight * found.row.vector[i];
  }
  if (!check_vector(config, sum)) sum.assign(rows.front().row.vector.begin(), rows.front().row.vector.end());
  return sum;
}

/// The first of `batch`, and those after it that can share its pass over the rows. If that fails, each is left to be asked alone.
boost::asio::awaitable<void> search_together(context& c, reader_ptr reader, std::span<batch_query> batch) {
  const auto views = reader->views_to_search();
  const auto most = shard_view::together_max(views);
  std::vector<vector_query> queries;
  std::vector<batch_query*> asked;
  for (auto& q : batch) {
    if (asked.size() == most) break;
    if (!q.may_share()) continue;
    queries.push_back(vector_query_of(*q.vector, q.options));
    asked.push_back(&q);
  }
  if (asked.size() < 2 || !check_lost_vectors(c.scope, views)) co_return;
  auto work = c.db.compute(c.scope, [&] { return shard_view::search_each(views, queries); });
  auto found = co_await std::move(work);
  if (!found) co_return;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    c.scope.saw_results((*found)[i].hits.size(), 0);
    c.scope.asked_for(asked[i]->options.limit);
    asked[i]->hits = std::move((*found)[i]);
  }
}

}  // namespace

void bind_vector_name(std::optional<filter>& accept, json_value json, std::string_view notes) {
  if (!accept || notes.empty()) return;
  if (const auto name = collection_schema(notes).vector_name(); !name.empty()) accept = filter::parse(json, &word_tokens, name).value();
}

reply<std::string> search(context& c, const std::string& name, vector_search& request,
                          const encoder<search_result>& encode) {
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto space = space_of(request.named, request.vector, (*reader)->record());
  if (!space) co_return space.error();
  bind_vector_name(request.options.accept, request.options.filter_json, (*reader)->record().notes);
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const system_clock time;
    auto q = vector_query_of(request.vector, request.options);
    if (request.explain) q.time = &time;
    std::optional<metric> measure;
    if (*space) {
      q = in_space(q, **space, *request.named);
      measure = (*space)->layout.measure;
    }
    return counted_search(c, (*reader)->views_to_search(), q, [&](search_hits hits) { return encode({*reader, std::move(hits), measure}); });
  });
  co_return co_await std::move(work);
}

reply<std::string> search_by_file(context& c, const std::string& name, const std::string& path, bool within_file,
                                  const search_options& options, const encoder<search_result>& encode) {
  constexpr std::size_t points_of_file_max = 10'000;
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto own = filter_by_file(path, false, {}), wanted = filter_by_file(path, !within_file, options.filter_json, (*reader)->record().notes);
  if (!own) co_return own.error();
  if (!wanted) co_return wanted.error();
  auto work = c.db.compute(c.scope, [&, reader = *reader]() -> result<std::string> {
    const auto views = reader->views_to_search();
    const auto& config = reader->record().config;
    if (const auto usable = check_lost_vectors(c.scope, views); !usable) return usable.error();
    auto rows = shard_view::matching(views, &*own, points_of_file_max);
    std::erase_if(rows, [](const found_row& found) { return found.row.vector.empty(); });
    if (rows.empty()) return failure(ec::vector_not_found, "No vector has the file_path '" + path + "'");
    read_vectors(rows);
    const auto vector = middle_of(rows, config);
    auto q = vector_query_of(vector, options);
    q.accept = &*wanted;
    return counted_search(c, views, q, [&](search_hits hits) { return encode({reader, std::move(hits)}); });
  });
  co_return co_await std::move(work);
}

reply<search_result> search_text(context& c, const std::string& name, std::string text, search_options options,
                                 const std::string* model) {
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  if (model && *model != config.embedding_provider && (model->empty() || *model != embedding_model_of((*reader)->record())))
    co_return failure(ec::unsupported_model, "This collection uses the embedding provider '" + config.embedding_provider + "'; omit `model`, or name that provider");
  auto searching = search_by_text(c, *reader, std::move(text), std::move(options));
  auto hits = co_await std::move(searching);
  if (!hits) co_return hits.error();
  co_return search_result{std::move(*reader), std::move(*hits)};
}

reply<search_result> search_hybrid(context& c, const std::string& name, hybrid_query& q) {
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  bind_vector_name(q.options.accept, q.options.filter_json, record.notes);
  const auto plan = plan_hybrid(q, record);
  if (!plan) co_return plan.error();
  if (!q.vector && !q.named) {
    auto vector = co_await embed_one(c, record, q.text);
    if (!vector) co_return vector.error();
    q.vector = std::move(*vector);
  }
  auto work = c.db.compute(c.scope, [&]() -> result<search_hits> {
    const auto views = (*reader)->views_to_search();
    if (const auto usable = check_lost_vectors(c.scope, views); !usable) return usable.error();
    return search_hybrid_views(views, *plan);
  });
  auto hits = co_await std::move(work);
  if (!hits) co_return hits.error();
  c.scope.asked_for(q.options.limit);
  c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
  co_return search_result{std::move(*reader), std::move(*hits)};
}

reply<void> search_batch(context& c, const std::string& name, std::vector<batch_query>& batch, const batch_sink& sink) {
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  for (auto& q : batch) {
    if (q.hits || !q.by_vector()) continue;
    if (const auto space = space_of(q.named, q.vector, record))
      q.space = *space;
    else
      q.hits = space.error();
  }
  for (std::size_t index = 0; index < batch.size(); ++index) {
    auto& q = batch[index];
    if (auto go_on = c.scope.reached(index, batch.size()); !go_on) co_return go_on;
    bind_vector_name(q.options.accept, q.options.filter_json, record.notes);
    if (q.may_share()) co_await search_together(c, *reader, std::span(batch).subspan(index));
    if (!q.hits) {
      auto alone = q.space    ? search_by_vector(c, **reader, in_space(vector_query_of({}, q.options), *q.space, *q.named))
                   : q.vector ? search_by_vector(c, **reader, vector_query_of(*q.vector, q.options))
                              : search_by_text(c, *reader, *q.text, q.options);
      q.hits = co_await std::move(alone);
    }
    c.scope.saw_batch_item(*q.hits ? ec::ok : q.hits->error().code);
    // A small body can ask for hundreds of megabytes, before anything says that this handler is costly.
    constexpr std::size_t floats_on_worker_max = 1u << 16, floats_per_job_min = 1u << 12;
    const std::size_t floats = *q.hits && q.options.show.vectors ? floats_in(**q.hits, record.config) : 0;
    result<void> taken;
    if (floats >= floats_per_job_min && floats * batch.size() > floats_on_worker_max) {
      auto write = [&] { return sink(record.config, q); };
      auto writing = run_long_job(c.db.rt(), c.scope.who().tenant(), write, long_kind::handler);
      taken = co_await std::move(writing);
    } else {
      taken = sink(record.config, q);
    }
    if (!taken) co_return taken;
    q.hits = search_hits{};  // the rows may go
  }
  co_return result<void>();
}

}  // namespace waggle::ops
