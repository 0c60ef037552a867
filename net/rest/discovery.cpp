// Text searches over several collections and with re-ranking (contract rest.md §6, answers of shape SI).
#include "base/clock.hpp"
#include "base/limits.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"

namespace waggle::rest {
namespace {

struct si_meta {
  std::string metadata = "{}";
  std::vector<std::string> ignored;
};

result<http_response> answer_si(call_context& scope, const std::vector<ops::scored>& list, const si_meta& meta, std::int64_t us, bool query_used) {
  std::string out;
  answer_size size;
  for (const auto& s : list) size.add_row(s.hit.row.payload.size(), 0);
  if (auto room = size.reserve(scope, out); !room) return room.error();
  json_writer w(out);
  w.begin_object().key("results").begin_array();
  json_parser parser;
  for (const auto& s : list) {
    const std::string_view payload = s.hit.row.payload.empty() ? std::string_view("{}") : s.hit.row.payload;
    w.begin_object().member("id", s.hit.row.id).member("score", s.hit.score);
    const auto parsed = parser.parse(payload);
    const auto content = parsed ? (*parsed)["content"] : json_value{};
    w.member("content", content.is_string() ? content.as_string() : std::string_view{});
    w.member_raw("metadata", payload).member("collection", s.collection);
    if (query_used) w.member("query_used", s.query_used);
    w.end_object();
    if (auto fits = answer_fits(scope, out.size()); !fits) return fits.error();
  }
  w.end_array().member("total_results", list.size()).member("duration_ms", static_cast<double>(us) / 1000);
  w.member_raw("metadata", meta.metadata).key("tool_metadata").begin_object().key("ignored_options").begin_array();
  for (const auto& name : meta.ignored) w.value(name);
  w.end_array().end_object().member("api_version", "1.0.0");
  w.member("timestamp", format_rfc3339(system_clock().unix_ms())).end_object();
  return json_response(std::move(out));
}

result<std::vector<std::string>> read_names(decoder& fields) {
  std::vector<std::string> names;
  const auto list = fields.array({"collections"});
  if (fields.failed()) return fields.fault();
  if (list.size() > limits::batch_search_queries_max) return failure::validation("collections", "holds more than 100 names");
  for (const auto item : list.as_array()) {
    const json_value v(item);
    if (!v.is_string()) return failure::validation("collections", "must hold strings");
    names.emplace_back(v.as_string());
  }
  return names;
}

void note_ignored(decoder& fields, si_meta& meta, std::initializer_list<std::string_view> names) {
  for (const auto name : names)
    if (const auto v = fields.member({name}); v.present() && !(v.is_bool() && !v.as_bool())) meta.ignored.emplace_back(name);
}

}  // namespace

answer multi_collection_search(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query"});
  const auto names = read_names(fields);
  const auto limit_max = c.config.limits.search_limit_max;
  auto options = read_search_options(fields, limit_max);
  options.limit = fields.integer({"max_per_collection"}, 5, 1, limit_max, true);
  const auto total = fields.integer({"max_total_results", "limit", "k", "top_k"}, 20, 1, limit_max, true);
  if (fields.failed()) co_return fields.fault();
  if (!names) co_return names.error();
  ops::ranked_search request{*names, query, std::move(options), total};
  const auto all = co_await ops::search_collections(c, request);
  if (!all) co_return all.error();
  si_meta meta;
  meta.metadata = "{\"collections_searched\":" + std::to_string(names->size()) + "}";
  co_return answer_si(c.scope, *all, meta, watch.us(), false);
}

answer intelligent_search(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query"});
  const auto limit_max = c.config.limits.search_limit_max;
  const auto max_results = fields.integer({"max_results", "limit", "k", "top_k"}, 10, 1, limit_max, true);
  const bool expand = fields.boolean({"domain_expansion"}, true);
  const bool mmr = fields.boolean({"mmr_enabled"}, true);
  const double lambda = fields.optional_number({"mmr_lambda"}).value_or(0.7);
  if (!(lambda >= 0 && lambda <= 1)) fields.refuse("mmr_lambda", "must be between 0 and 1");
  auto options = read_search_options(fields, limit_max);
  si_meta meta;
  note_ignored(fields, meta, {"technical_focus"});
  std::vector<std::string> names;
  if (fields.member({"collections"}).present()) {
    auto given = read_names(fields);
    if (!given) co_return given.error();
    names = std::move(*given);
  }
  if (fields.failed()) co_return fields.fault();
  ops::ranked_search request{std::move(names), query, std::move(options), max_results};
  const auto mmr_lambda = mmr ? std::optional(lambda) : std::nullopt;
  const auto found = co_await ops::search_expanded(c, request, expand, mmr_lambda);
  if (!found) co_return found.error();
  meta.metadata.clear();
  json_writer w(meta.metadata);
  w.begin_object().member("collections_searched", found->searched).member("queries", found->queries.size());
  if (!found->left_out.empty()) {
    w.key("left_out").begin_array();
    for (const auto& [name, why] : found->left_out)
      w.begin_object().member("collection", name).member("code", info(why.code).name).member("error", why.message).end_object();
    w.end_array();
  }
  w.end_object();
  co_return answer_si(c.scope, found->hits, meta, watch.us(), true);
}

answer semantic_search(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query"});
  auto options = read_search_options(fields, c.config.limits.search_limit_max);
  const auto max_results = fields.integer({"max_results", "limit", "k", "top_k"}, 10, 1, c.config.limits.search_limit_max, true);
  si_meta meta;
  note_ignored(fields, meta, {"semantic_reranking"});
  if (fields.failed()) co_return fields.fault();
  ops::ranked_search request{{*name}, query, std::move(options), max_results};
  const json_value no_context;
  const auto found = co_await ops::search_in_context(c, request, no_context, 0);
  if (!found) co_return found.error();
  co_return answer_si(c.scope, *found, meta, watch.us(), false);
}

answer contextual_search(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto query = read_query_text(fields, {"query"});
  const double weight = fields.optional_number({"context_weight"}).value_or(0.3);
  if (!(weight >= 0 && weight <= 1)) fields.refuse("context_weight", "must be between 0 and 1");
  const auto context = fields.object({"context_filters"});
  const auto limit_max = c.config.limits.search_limit_max;
  auto options = read_search_options(fields, limit_max);
  const auto max_results = fields.integer({"max_results", "limit", "k", "top_k"}, 10, 1, limit_max, true);
  si_meta meta;
  note_ignored(fields, meta, {"context_reranking"});
  const bool ranks = context.present();
  if (ranks && options.offset > 0) fields.refuse("offset", "cannot be combined with context_filters; raise max_results, or use filter");
  if (fields.failed()) co_return fields.fault();
  ops::ranked_search request{{*name}, query, std::move(options), max_results};
  const auto found = co_await ops::search_in_context(c, request, context, weight);
  if (!found) co_return found.error();
  co_return answer_si(c.scope, *found, meta, watch.us(), false);
}

}  // namespace waggle::rest
