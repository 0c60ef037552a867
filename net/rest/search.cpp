// Searches on one collection (contract rest.md §6, explain §3, batch_search §5).
#include "actors/operations/rerank.hpp"
#include "base/limits.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::rest {
namespace {

constexpr const char* using_needs_vector = "needs a vector; a text query always uses the default vector";

/// With `using`, a vector of any kind.
std::optional<named_vector> read_named_query(decoder& fields, aliases names) {
  const auto name = fields.optional_text({"using"});
  if (!name) return std::nullopt;
  auto vector = read_vector_value(fields.member(names), fields.used(names));
  if (!vector) {
    fields.refuse(vector.error());
    return std::nullopt;
  }
  vector->name = *name;
  return std::move(*vector);
}

void read_query_vector(decoder& fields, aliases names, ops::vector_search& request) {
  request.named = read_named_query(fields, names);
  if (!request.named) request.vector = fields.floats(names);
}

/// For a query that may have a text instead.
template <class Query>
void read_optional_vector(decoder& fields, Query& q) {
  if (fields.member({"using"}).present() && !fields.member({"vector"}).present()) return fields.refuse("using", using_needs_vector);
  q.named = read_named_query(fields, {"vector"});
  if (!q.named) q.vector = fields.optional_floats({"vector"});
}

answer search_vector_reranked(handler_context& c, const std::string& name, ops::vector_search& request, const ops::rerank_options& rerank,
                              const stopwatch& watch) {
  ops::search_result found;
  const ops::encoder<ops::search_result> keep = [&found](const ops::search_result& candidates) {
    found = candidates;
    return result<std::string>(std::string());
  };
  if (const auto searched = co_await ops::search(c, name, request, keep); !searched) co_return searched.error();
  if (const auto ranked = co_await ops::rerank(c, rerank, found.hits); !ranked) co_return ranked.error();
  auto text = write_search(c.scope, found, {.query_type = "vector", .limit = rerank.limit}, request.options.show, watch.us());
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

/// `named`: the body says which collection; else the path.
answer search_vector(handler_context& c, bool named) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto in_body = named ? collection_of(c, body->root()) : std::string();
  if (!in_body) co_return in_body.error();
  const auto& name = named ? *in_body : c.scope.path_value(0);
  const stopwatch watch;
  decoder fields(body->root());
  ops::vector_search request;
  read_query_vector(fields, {"vector", "query_vector", "embedding"}, request);
  request.options = read_search_options(fields, c.config.limits.search_limit_max);
  const auto rerank = read_rerank(fields, {}, c.config.limits.search_limit_max, request.options);
  if (fields.failed()) co_return fields.fault();
  if (rerank) co_return co_await search_vector_reranked(c, name, request, *rerank, watch);
  const ops::encoder<ops::search_result> encode = [&c, &request, &watch](const ops::search_result& found) {
    return write_search(c.scope, found, {.query_type = "vector", .limit = request.options.limit}, request.options.show, watch.us());
  };
  auto text = co_await ops::search(c, name, request, encode);
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

}  // namespace

answer search(handler_context& c) { return search_vector(c, true); }
answer search_in(handler_context& c) { return search_vector(c, false); }

answer search_text(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query", "text"});
  auto options = read_search_options(fields, c.config.limits.search_limit_max);
  const auto model = fields.optional_text({"model"});
  options.keyword_only = fields.boolean({"keyword_only"}, false);
  const auto limit = options.limit;
  const auto rerank = read_rerank(fields, query, c.config.limits.search_limit_max, options);
  if (fields.failed()) co_return fields.fault();
  auto searching = ops::search_text(c, c.scope.path_value(0), query, options, model ? &*model : nullptr);
  auto found = co_await std::move(searching);
  if (!found) co_return found.error();
  if (rerank)
    if (const auto ranked = co_await ops::rerank(c, *rerank, found->hits); !ranked) co_return ranked.error();
  auto text = write_search(c.scope, *found, {.query_type = "text", .query = query, .limit = limit}, options.show, watch.us());
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

answer search_by_arguments(handler_context& c, const std::string& name, json_value arguments, bool by_vector, search_argument_names names) {
  decoder fields(arguments);
  ops::vector_search request;
  auto& options = request.options;
  if (by_vector) read_query_vector(fields, {"vector"}, request);
  if (!by_vector && fields.member({"using"}).present()) fields.refuse("using", using_needs_vector);
  const auto query = by_vector ? std::string() : read_query_text(fields, {"query"});
  options = read_result_window(fields, c.config.limits.search_limit_max, {names.limit}, {names.threshold});
  options.show = {.vectors = fields.boolean({names.include_vectors}, names.vectors_by_default), .compact = true};
  if (fields.failed()) co_return fields.fault();
  const ops::encoder<ops::search_result> encode = [&c, &options](const ops::search_result& found) { return write_search(c.scope, found, {}, options.show, 0); };
  result<std::string> text;
  if (by_vector) {
    text = co_await ops::search(c, name, request, encode);
  } else {
    const auto found = co_await ops::search_text(c, name, query, options);
    if (!found) co_return found.error();
    text = encode(*found);
  }
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

answer search_by_file(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto path = fields.text({"file_path"});
  const bool within_file = fields.boolean({"within_file"}, false);
  const auto options = read_search_options(fields, c.config.limits.search_limit_max);
  if (fields.failed()) co_return fields.fault();
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) {
    return write_search(c.scope, found, {.query_type = "file", .query = path, .limit = options.limit}, options.show, watch.us());
  };
  auto text = co_await ops::search_by_file(c, c.scope.path_value(0), path, within_file, options, encode);
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

answer search_hybrid(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  ops::hybrid_query q;
  const auto limit_max = c.config.limits.search_limit_max;
  read_optional_vector(fields, q);
  q.sparse = read_query_sparse(fields);
  q.sparse_name = fields.optional_text({"sparse_using"});
  if (q.sparse_name && q.sparse.empty()) fields.refuse("sparse_using", "needs a query_sparse with at least one index");
  q.text = read_query_text(fields, {"query", "text"}, !(q.vector || q.named) || q.sparse.empty());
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
  const auto limit = options.limit;
  const auto rerank = read_rerank(fields, q.text, limit_max, options);
  if (fields.failed()) co_return fields.fault();
  auto found = co_await ops::search_hybrid(c, c.scope.path_value(0), q);
  if (!found) co_return found.error();
  if (rerank)
    if (const auto ranked = co_await ops::rerank(c, *rerank, found->hits); !ranked) co_return ranked.error();
  search_answer answer{.query_type = "hybrid", .query = q.text, .limit = limit, .extra = {}};
  json_writer extra(answer.extra);
  if (q.sparse.empty()) {
    extra.key("query_sparse").null();
  } else {
    extra.member_raw("query_sparse", body->root()["query_sparse"].to_text());
  }
  extra.member("alpha", q.alpha).member("algorithm", algorithm);
  auto text = write_search(c.scope, *found, answer, options.show, watch.us());
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

namespace {

ops::batch_query read_batch_query(json_value element, std::size_t limit_max) {
  decoder d(element, "queries", R"({"query": "..."})");
  ops::batch_query q;
  read_optional_vector(d, q);
  if (d.member({"query"}).present()) q.text = read_query_text(d, {"query"});
  q.options = read_search_options(d, limit_max);
  if (!q.by_vector() && !q.text) d.refuse("query", "needs a text or a vector");
  if (d.failed()) q.hits = d.fault();
  return q;
}

result<std::string> write_explain(call_context& scope, const ops::search_result& found, std::size_t limit) {
  const auto ms = [](std::int64_t us) { return static_cast<double>(us) / 1000; };
  const auto& t = found.hits.explain;
  std::string out;
  if (const auto room = size_of_hits(found.hits, {.vectors = false, .compact = true}).reserve(scope, out); !room) return room.error();
  json_writer w(out);
  w.begin_object().member("collection", found.config().name).member("k", limit).key("results").begin_array();
  for (const auto& hit : found.hits.hits) {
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
  return out;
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
  std::vector<ops::batch_query> batch;
  auto reading = c.db.take_in(c.scope, [&] {
    for (const auto element : queries.as_array()) batch.push_back(read_batch_query(json_value(element), c.config.limits.search_limit_max));
    return result<void>();
  });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  std::string rows;
  json_writer w(rows);
  std::vector<std::string> errors;
  std::size_t index = 0;
  w.begin_array();
  const ops::batch_sink write_one = [&](const collection_config& config, const ops::batch_query& q) -> result<void> {
    const auto& hits = *q.hits;
    w.begin_object().member("index", index++).member("status", hits ? "ok" : "error");
    if (hits) {
      if (q.text)
        w.member("query", *q.text);
      else
        w.key("query").null();
      w.key("results");
      const bool distances = q.by_vector() && is_distance(q.space ? q.space->layout.measure : config.measure);
      if (auto fits = write_hits(c.scope, rows, w, *hits, config.vectors, q.options.show, distances); !fits) return fits;
      w.member("total_results", hits->hits.size()).member("limit", q.options.limit).member("collection", *name);
      w.member("query_type", q.by_vector() ? "vector" : "text");
    } else {
      errors.push_back(hits.error().message);
      w.member("error", hits.error().message);
    }
    w.end_object();
    return {};
  };
  if (const auto searched = co_await ops::search_batch(c, *name, batch, write_one); !searched) co_return searched.error();
  w.end_array();
  const auto ok = index - errors.size();
  std::string out;
  json_writer o(out);
  o.begin_object().member("collection", *name).member("success", errors.empty()).member("count", index);
  o.member("succeeded", ok).member("failed", errors.size()).member("total_queries", index);
  o.member("successful_queries", ok).member("failed_queries", errors.size());
  o.member("duration_ms", static_cast<double>(watch.us()) / 1000).key("errors").begin_array();
  for (const auto& e : errors) o.value(e);
  out.reserve(out.size() + rows.size() + 16);
  o.end_array().member_raw("results", rows).end_object();
  co_return json_response(std::move(out));
}

answer explain_search(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  ops::vector_search request{fields.floats({"vector"}), read_search_options(fields, c.config.limits.search_limit_max), true};
  if (fields.failed()) co_return fields.fault();
  request.options.show.vectors = false;
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) { return write_explain(c.scope, found, request.options.limit); };
  auto text = co_await ops::search(c, c.scope.path_value(0), request, encode);
  if (!text) co_return text.error();
  co_return json_response(std::move(*text));
}

}  // namespace waggle::rest
