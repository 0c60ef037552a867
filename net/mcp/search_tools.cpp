// The full set's tools that search.
#include <array>

#include "actors/operations/searches.hpp"
#include "base/time_slice.hpp"
#include "net/mcp/tool_run.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/search_responses.hpp"
#include "storage/json/vector_request.hpp"

namespace waggle::mcp {
namespace {

void write_tool_hits(result_writer& out, const ops::search_result& found, bool with_vectors) {
  auto& w = out.json().key("results").begin_array();
  for (const auto& hit : found.points) {
    if (!out.has_room()) break;
    w.begin_object().member("id", hit.row.id).member("score", hit.score);
    w.member_raw("payload", payload_text(hit.row.payload));
    if (with_vectors) {
      end_slice_if_over();
      w.member("vector", std::span<const float>(hit.row.vector));
      rest::write_named_vectors(w, hit.row.vectors, &found.config().vectors);
    }
    w.end_object();
  }
  w.end_array().member("total", found.points.size());
}

void write_hybrid_config(json_writer& w, const ops::search_request& request) {
  w.key("config").begin_object().member("alpha", request.hybrid.alpha.value_or(rest::default_alpha));
  w.member("algorithm", request.hybrid.algorithm).member("final_k", request.limit).end_object();
}

tool_reply search_one(tool_run& run, result<ops::search_request> request) {
  if (!request) co_return request.error();
  const ops::encoder<ops::search_result> encode = [&](const ops::search_result& found) -> result<std::string> {
    result_writer out;
    write_tool_hits(out, found, request->show.vector);
    if (request->mode == ops::search_mode::hybrid) write_hybrid_config(out.json(), *request);
    return out.take();
  };
  co_return co_await ops::search(run.c, run.collection, *request, encode);
}

std::size_t limit_max_of(const tool_run& run) { return run.c.config.limits.search_limit_max; }

tool_reply search_tool(tool_run& run) {
  const bool by_vector = run.arguments["vector"].present();
  return search_one(run, rest::read_search_arguments(run.arguments, limit_max_of(run), by_vector,
                                                     {"limit", "similarity_threshold", "include_vectors"}));
}

tool_reply hybrid_tool(tool_run& run) {
  return search_one(run, rest::read_hybrid_search(run.arguments, limit_max_of(run)));
}

/// `expanded`: the search that they come from, if it may have left collections out.
std::string collection_hits_report(const ops::collection_hits& hits, const ops::expanded_result* expanded = nullptr) {
  result_writer out;
  auto& w = out.json().key("results").begin_array();
  for (const auto& one : hits) {
    if (!out.has_room()) break;
    w.begin_object().member("id", one.hit.row.id).member("score", one.hit.score);
    w.member_raw("payload", payload_text(one.hit.row.payload)).member("collection", one.collection).end_object();
  }
  w.end_array().member("total", hits.size());
  if (expanded != nullptr) w.member_raw("metadata", rest::notes_of_expansion(*expanded).metadata);
  return out.take();
}

tool_reply multi_collection_tool(tool_run& run) {
  const auto request = rest::read_multi_search(run.arguments, limit_max_of(run));
  if (!request) co_return request.error();
  const auto hits = co_await ops::search_collections(run.c, *request);
  if (!hits) co_return hits.error();
  co_return collection_hits_report(*hits);
}

tool_reply contextual_tool(tool_run& run) {
  const auto request = rest::read_contextual_search(run.arguments, limit_max_of(run));
  if (!request) co_return request.error();
  const auto hits = co_await ops::search_in_context(run.c, run.collection, *request);
  if (!hits) co_return hits.error();
  co_return collection_hits_report(*hits);
}

tool_reply intelligent_tool(tool_run& run) {
  const auto request = rest::read_intelligent_search(run.arguments, limit_max_of(run));
  if (!request) co_return request.error();
  const auto found = co_await ops::search_expanded(run.c, *request);
  if (!found) co_return found.error();
  co_return collection_hits_report(found->hits, &*found);
}

/// Unlike REST's, these queries return no vectors and no aliases unless they ask for them.
result<ops::search_batch> read_tool_queries(const tool_run& run) {
  ops::search_batch batch;
  for (const auto element : run.arguments["queries"].as_array()) {
    const json_value query(element);
    auto& request = batch.emplace_back(rest::read_batch_query(query, limit_max_of(run), false));
    if (request && !query["compact"].present()) request->compact = true;
  }
  return batch;
}

/// The totals come first in the result, so the rows wait here.
class batch_rows {
 public:
  batch_rows(tool_run& run, const ops::search_batch& batch) : run_(run), batch_(batch) {}

  result<void> add(std::size_t index, const result<ops::search_result>& found) {
    if (!found) errors_.push_back(found.error().message);
    auto& row = rows_.emplace_back();
    if (bytes_ > graph_front::tool_result_bytes_max) return {};
    json_writer w(row);
    w.begin_object().member("index", index).member("status", found ? "ok" : "error");
    if (found) {
      const auto& request = *batch_[index];
      if (request.has_text) {
        w.member("query", request.text);
      } else {
        w.key("query").null();
      }
      const bool distances = found->distances && request.vector;
      if (auto fits = rest::write_hits(run_.c.scope, row, w.key("results"), *found, request, distances); !fits)
        return fits;
      w.member("total_results", found->size());
    } else {
      w.member("error", errors_.back());
    }
    w.end_object();
    bytes_ += row.size();
    return {};
  }

  std::string report() {
    const auto succeeded = rows_.size() - errors_.size();
    if (succeeded == 0 && !errors_.empty()) run_.nothing_done = batch_failure(errors_.front(), errors_.size());
    result_writer out;
    auto& w = out.json().member("collection", run_.collection).member("success", errors_.empty());
    w.member("count", rows_.size()).member("succeeded", succeeded).member("failed", errors_.size());
    w.member("errors", errors_).key("results").begin_array();
    for (const auto& row : rows_)
      if (out.has_room()) w.raw(row);
    w.end_array();
    return out.take();
  }

 private:
  tool_run& run_;
  const ops::search_batch& batch_;
  std::vector<std::string> rows_, errors_;
  std::size_t bytes_ = 0;
};

tool_reply batch_search_tool(tool_run& run) {
  auto reading = run.c.db.take_in(run.c.scope, [&run] { return read_tool_queries(run); });
  const auto batch = co_await std::move(reading);
  if (!batch) co_return batch.error();
  batch_rows rows(run, *batch);
  const ops::batch_sink sink = std::bind_front(&batch_rows::add, &rows);
  if (const auto done = co_await ops::search_each(run.c, run.collection, *batch, sink); !done) co_return done.error();
  co_return rows.report();
}

constexpr auto search_runners = std::to_array<tool_runner>({
    {"search", search_tool},
    {"search_semantic", search_tool},
    {"search_hybrid", hybrid_tool},
    {"multi_collection_search", multi_collection_tool},
    {"contextual_search", contextual_tool},
    {"search_intelligent", intelligent_tool},
    {"batch_search", batch_search_tool},
});

}  // namespace

std::span<const tool_runner> search_tools() { return search_runners; }

}  // namespace waggle::mcp
