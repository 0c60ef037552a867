// Searches on one collection (contract rest.md §6, explain §3, batch_search §5).
#include "base/limits.hpp"
#include "net/rest/handlers.hpp"
#include "actors/operations/search.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/payload/filter_context.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle::rest {
namespace {

/// The search itself runs as a job of its tenant; the answer is written there too, so its CPU time is counted with it.
answer search_vector(handler_context& c, const std::string& name, json_value root) {
  const stopwatch watch;
  decoder fields(root);
  auto vector = fields.floats({"vector", "query_vector", "embedding"});
  auto options = read_search_options(fields, c.config.limits.search_limit_max);
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  if (auto fine = check_vector((*reader)->record().config, vector); !fine) co_return fine.error();
  bind_vector_name(options.accept, options.filter_json, (*reader)->record().notes);
  auto work = c.db.compute(c.scope, [&, reader = *reader]() -> result<std::string> {
    const auto q = vector_query_of(vector, options);
    const auto views = reader->views_to_search();
    auto hits = shard_view::search(views, q);
    if (!hits) return hits.error();
    c.scope.asked_for(options.limit);
    c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
    const auto& config = reader->record().config;
    return write_search(*hits, {.collection = config.name, .query_type = "vector", .limit = options.limit},
                        options.show, config.measure, watch.us());
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

}  // namespace

answer search(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  co_return co_await search_vector(c, *name, body->root());
}

answer search_in(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  co_return co_await search_vector(c, c.scope.path_value(0), body->root());
}

answer search_text(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query", "text"});
  auto options = read_search_options(fields, c.config.limits.search_limit_max);
  const auto model = fields.optional_text({"model"});
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  if (model && *model != config.embedding_provider)
    co_return failure(ec::unsupported_model, "This collection is searched with '" + config.embedding_provider + "'");
  const auto limit = options.limit;
  const auto show = options.show;
  auto hits = co_await search_by_text(c, *reader, query, std::move(options));
  if (!hits) co_return hits.error();
  auto text = write_search(*hits, {.collection = config.name, .query_type = "text", .query = query, .limit = limit}, show, config.measure, watch.us());
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

namespace {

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
  return root ? filter::parse(*root, &word_tokens, vector_name_in(notes)) : root.error();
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

}  // namespace

answer search_by_file(handler_context& c) {
  constexpr std::size_t points_of_file_max = 10'000;
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto path = fields.text({"file_path"});
  const bool within_file = fields.boolean({"within_file"}, false);
  const auto options = read_search_options(fields, c.config.limits.search_limit_max);
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  const auto own = filter_by_file(path, false, {}), wanted = filter_by_file(path, !within_file, options.filter_json, (*reader)->record().notes);
  if (!own) co_return own.error();
  if (!wanted) co_return wanted.error();
  auto work = c.db.compute(c.scope, [&, reader = *reader]() -> result<std::string> {
    const auto views = reader->views_to_search();
    const auto& config = reader->record().config;
    auto rows = shard_view::matching(views, &*own, points_of_file_max);
    if (rows.empty()) return failure(ec::vector_not_found, "No vector has the file_path '" + path + "'");
    read_vectors(rows);
    const auto vector = middle_of(rows, config);
    auto q = vector_query_of(vector, options);
    q.accept = &*wanted;
    auto hits = shard_view::search(views, q);
    if (!hits) return hits.error();
    c.scope.asked_for(options.limit);
    c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
    return write_search(*hits, {.collection = config.name, .query_type = "file", .query = path, .limit = options.limit}, options.show,
                        config.measure, watch.us());
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

answer search_hybrid(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  hybrid_query q;
  const auto limit_max = c.config.limits.search_limit_max;
  auto vector = fields.optional_floats({"vector"});
  q.sparse = read_query_sparse(fields);
  q.text = read_query_text(fields, {"query", "text"}, !vector || q.sparse.empty());
  const auto alpha = fields.optional_number({"alpha"});
  q.alpha = alpha.value_or(0.7);
  if (!(q.alpha >= 0 && q.alpha <= 1)) fields.refuse("alpha", "must be between 0 and 1");
  const auto algorithm = fields.optional_text({"algorithm"}).value_or(alpha ? "weighted" : "rrf");
  if (algorithm == "weighted" || algorithm == "alpha")
    q.algorithm = fusion_algorithm::weighted;
  else if (algorithm != "rrf")
    fields.refuse("algorithm", "must be rrf, weighted or alpha");
  else if (alpha)
    q.algorithm = fusion_algorithm::weighted_rrf;
  q.dense_k = fields.integer({"dense_k"}, 0, 1, limit_max, true);
  q.sparse_k = fields.integer({"sparse_k"}, 0, 1, limit_max, true);
  q.options = read_search_options(fields, limit_max);
  auto& options = q.options;
  options.limit = fields.integer({"final_k"}, options.limit, 1, limit_max, true);
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  bind_vector_name(options.accept, options.filter_json, (*reader)->record().notes);
  if (vector) {
    if (auto fine = check_vector(config, *vector); !fine) co_return fine.error();
    q.vector = std::move(*vector);
  } else {
    std::vector<std::string> texts(1, q.text);
    auto vectors = co_await c.db.embed(c.scope, config.embedding_provider, std::move(texts), config.dimension);
    if (!vectors) co_return vectors.error();
    q.vector = std::move(vectors->front());
  }
  auto work = c.db.compute(c.scope, [&, reader = *reader] {
    const auto views = reader->views_to_search();
    return search_hybrid_views(views, q);
  });
  auto hits = co_await std::move(work);
  if (!hits) co_return hits.error();
  c.scope.asked_for(options.limit);
  c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
  search_answer answer{.collection = config.name, .query_type = "hybrid", .query = q.text, .limit = options.limit, .extra = {}};
  json_writer extra(answer.extra);
  if (q.sparse.empty()) {
    extra.key("query_sparse").null();
  } else {
    extra.member_raw("query_sparse", body->root()["query_sparse"].to_text());
  }
  extra.member("alpha", q.alpha).member("algorithm", algorithm);
  auto text = write_search(*hits, answer, options.show, config.measure, watch.us());
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

namespace {

struct batch_query {
  std::optional<std::vector<float>> vector = std::nullopt;
  std::optional<std::string> text = std::nullopt;
  search_options options = {};
  std::optional<result<search_hits>> hits = std::nullopt;  ///< nothing yet

  vector_query by_vector() const { return vector_query_of(*vector, options); }
  bool may_share() const { return !hits && vector && !options.accept && options.offset == 0; }
};

batch_query read_batch_query(json_value element, const collection_config& config, std::size_t limit_max) {
  decoder d(element);
  batch_query q;
  q.vector = d.optional_floats({"vector"});
  if (d.member({"query"}).present()) q.text = read_query_text(d, {"query"});
  q.options = read_search_options(d, limit_max);
  if (!q.vector && !q.text) d.refuse("query", "needs a text or a vector");
  if (d.failed()) {
    q.hits = d.fault();
  } else if (q.vector) {
    if (auto fine = check_vector(config, *q.vector); !fine) q.hits = fine.error();
  }
  return q;
}

/// The first of `batch`, and those after it that can share its pass over the rows. If that fails, each is left to be asked alone.
boost::asio::awaitable<void> search_together(handler_context& c, std::shared_ptr<const collection_reader> reader, std::span<batch_query> batch) {
  const auto views = reader->views_to_search();
  const auto most = shard_view::together_max(views);
  std::vector<vector_query> queries;
  std::vector<batch_query*> asked;
  for (auto& q : batch) {
    if (asked.size() == most) break;
    if (!q.may_share()) continue;
    queries.push_back(q.by_vector());
    asked.push_back(&q);
  }
  if (asked.size() < 2) co_return;
  auto work = c.db.compute(c.scope, [&] { return shard_view::search_each(views, queries); });
  auto found = co_await std::move(work);
  if (!found) co_return;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    c.scope.saw_results((*found)[i].hits.size(), 0);
    c.scope.asked_for(asked[i]->options.limit);
    asked[i]->hits = std::move((*found)[i]);
  }
}

boost::asio::awaitable<result<search_hits>> search_alone(handler_context& c, std::shared_ptr<const collection_reader> reader,
                                                         const batch_query& q) {
  if (!q.vector) co_return co_await search_by_text(c, reader, *q.text, q.options);
  auto work = c.db.compute(c.scope, [&] {
    const auto views = reader->views_to_search();
    return shard_view::search(views, q.by_vector());
  });
  auto hits = co_await std::move(work);
  if (hits) c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
  c.scope.asked_for(q.options.limit);
  co_return hits;
}

}  // namespace

answer batch_search(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto queries = fields.array({"queries"});
  if (fields.failed()) co_return fields.fault();
  if (queries.size() > limits::batch_search_queries_max)
    co_return failure::validation("queries", "holds more than 100 queries");
  auto reader = co_await c.db.open(c.scope, *name, true);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  std::vector<batch_query> batch;
  auto reading = c.db.take_in(c.scope, [&] {
    for (const auto element : queries.as_array()) batch.push_back(read_batch_query(json_value(element), config, c.config.limits.search_limit_max));
    return result<void>();
  });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  std::string rows;
  json_writer w(rows);
  std::vector<std::string> errors;
  std::size_t index = 0;
  w.begin_array();
  for (auto& q : batch) {
    if (auto go_on = c.scope.reached(index, batch.size()); !go_on) co_return go_on.error();
    bind_vector_name(q.options.accept, q.options.filter_json, (*reader)->record().notes);
    if (q.may_share()) co_await search_together(c, *reader, std::span(batch).subspan(index));
    if (!q.hits) q.hits = co_await search_alone(c, *reader, q);
    const auto& hits = *q.hits;
    w.begin_object().member("index", index++).member("status", hits ? "ok" : "error");
    if (hits) {
      if (q.text)
        w.member("query", *q.text);
      else
        w.key("query").null();
      w.key("results");
      if (auto fits = write_hits(rows, w, *hits, q.options.show, q.vector && config.measure == metric::euclidean); !fits) co_return fits.error();
      w.member("total_results", hits->hits.size()).member("limit", q.options.limit).member("collection", *name);
      w.member("query_type", q.vector ? "vector" : "text");
    } else {
      errors.push_back(hits.error().message);
      w.member("error", hits.error().message);
    }
    q.hits = search_hits{};  // the rows may go
    w.end_object();
  }
  w.end_array();
  const auto ok = index - errors.size();
  std::string out;
  json_writer o(out);
  o.begin_object().member("collection", *name).member("success", errors.empty()).member("count", index);
  o.member("succeeded", ok).member("failed", errors.size()).member("total_queries", index);
  o.member("successful_queries", ok).member("failed_queries", errors.size());
  o.member("duration_ms", static_cast<double>(watch.us()) / 1000).key("errors").begin_array();
  for (const auto& e : errors) o.value(e);
  o.end_array().member_raw("results", rows).end_object();
  co_return json_response(std::move(out));
}

answer explain_search(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto vector = fields.floats({"vector"});
  auto options = read_search_options(fields, c.config.limits.search_limit_max);
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  if (auto fine = check_vector(config, vector); !fine) co_return fine.error();
  bind_vector_name(options.accept, options.filter_json, (*reader)->record().notes);
  const system_clock clock;
  auto work = c.db.compute(c.scope, [&, r = *reader] {
    auto q = vector_query_of(vector, options);
    q.time = &clock;
    q.vectors = false;
    const auto views = r->views_to_search();
    return shard_view::search(views, q);
  });
  auto hits = co_await std::move(work);
  if (!hits) co_return hits.error();
  c.scope.asked_for(options.limit);
  c.scope.saw_results(hits->hits.size(), hits->explain.visited_nodes);
  const auto ms = [](std::int64_t us) { return static_cast<double>(us) / 1000; };
  const auto& t = hits->explain;
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", config.name).member("k", options.limit).key("results").begin_array();
  for (const auto& hit : hits->hits) {
    w.begin_object().member("id", hit.row.id).member("score", hit.score);
    w.member_raw("payload", hit.row.payload.empty() ? std::string_view("{}") : hit.row.payload).end_object();
  }
  w.end_array().key("trace").begin_object().member("visited_nodes", t.visited_nodes);
  w.member("ef_search", t.ef).member("hnsw_search_ms", ms(t.graph_us));
  w.member("payload_filter_evals", t.filter_evaluations).member("quantization_score_ms", 0.0);
  w.member("total_ms", ms(t.total_us)).member("exact_scan_ms", ms(t.scan_us)).member("filter_ms", ms(t.filter_us));
  w.member("distances", t.distances).member("graphs_walked", t.graphs_walked).member("runs_scanned", t.runs_scanned);
  w.member("walks_abandoned", t.walks_abandoned).key("runs").begin_array();
  for (const auto& run : t.runs) {
    w.begin_object().member("plan", run.plan).member("rows", run.rows).key("matches");
    if (run.matches)
      w.value(*run.matches);
    else
      w.null();
    w.end_object();
  }
  w.end_array().end_object().end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
