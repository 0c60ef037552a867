#include "net/rest/search_responses.hpp"

#include "actors/operations/chunk_windows.hpp"
#include "base/clock.hpp"
#include "base/time_slice.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/shapes.hpp"

namespace waggle::rest {
namespace {

double in_milliseconds(std::int64_t us) { return static_cast<double>(us) / 1000; }

std::string_view query_type_of(const ops::search_request& request) {
  if (request.mode == ops::search_mode::hybrid) return "hybrid";
  if (request.file) return "file";
  return request.vector ? "vector" : "text";
}

answer_size size_of_hits(const ops::search_result& found, const ops::search_request& request) {
  const auto& show = request.show;
  const std::size_t copies = request.compact ? 1 : 2;
  answer_size size;
  found.each_point([&](const ops::scored_point& hit, const ops::point_group*) {
    const auto& row = hit.row;
    size.add_row(row.id.size() + (show.payload.is_unchanged() ? copies * row.payload.size() : 0),
                 show.vector ? copies * row.vector.size() + row.vectors.named_bytes() / sizeof(float) : 0);
  });
  return size;
}

/// `floats` is a buffer that all hits share.
void write_hit_data(json_writer& w, const found_row& hit, const collection_config& config,
                    const ops::search_request& request, std::string& floats) {
  const auto& show = request.show;
  if (show.vector) {
    end_slice_if_over();
    floats.clear();
    append_floats(floats, hit.row.vector);
    w.member_raw("vector", floats);
    if (!request.compact) {
      if (const auto hashes = hashes_for_sdks(hit.row.vector, hit.row.payload, config); !hashes.empty())
        w.member("data", std::span<const float>(hashes));
      else
        w.member_raw("data", floats);
    }
    write_named_vectors(w, hit.row.vectors, &config.vectors);
  }
  if (show.payload.is_unchanged()) {
    w.member_raw("payload", payload_json(hit));
    if (!request.compact) w.member_raw("metadata", payload_json(hit));
  } else if (show.payload.any()) {
    work_limit::check();
    w.member_raw("payload", ops::select_payload(hit.row.payload, show.payload));
  }
}

void write_window(json_writer& w, const ops::search_result& found, const found_row& hit,
                  const ops::search_request& request) {
  for (const auto side : {ops::window_side::before, ops::window_side::after}) {
    w.key(side == ops::window_side::before ? "before" : "after").begin_array();
    for (const auto* chunk : window_of(found, hit, request.window, side)) {
      end_slice_if_over();
      w.begin_object().member("id", chunk->row.id);
      if (request.show.payload.any())
        w.member_raw("payload", ops::select_payload(payload_json(*chunk), request.show.payload));
      w.end_object();
    }
    w.end_array();
  }
}

void write_search_trace(json_writer& w, const search_explain& trace) {
  w.begin_object().member("visited_nodes", trace.visited_nodes);
  w.member("ef_search", trace.ef).member("hnsw_search_ms", in_milliseconds(trace.graph_us));
  w.member("payload_filter_evals", trace.filter_evaluations).member("quantization_score_ms", 0.0);
  w.member("total_ms", in_milliseconds(trace.total_us)).member("exact_scan_ms", in_milliseconds(trace.scan_us));
  w.member("filter_ms", in_milliseconds(trace.filter_us)).member("distances", trace.distances);
  w.member("graphs_walked", trace.graphs_walked).member("runs_scanned", trace.runs_scanned);
  w.member("walks_abandoned", trace.walks_abandoned).key("runs").begin_array();
  for (const auto& run : trace.runs) {
    w.begin_object().member("plan", run.plan).member("rows", run.rows).key("matches");
    if (run.matches)
      w.value(*run.matches);
    else
      w.null();
    w.end_object();
  }
  w.end_array().end_object();
}

}  // namespace

void write_stage_scores(json_writer& w, const ops::stage_scores& scores) {
  if (!scores.any()) return;
  w.key("scores").begin_object();
  if (scores.vector) w.member("vector", *scores.vector);
  if (scores.text) w.member("text", *scores.text);
  if (scores.rerank) w.member("rerank", *scores.rerank);
  w.end_object();
}

result<void> write_hits(call_context& scope, std::string& written, json_writer& w, const ops::search_result& found,
                        const ops::search_request& request, bool distances) {
  auto fits = size_of_hits(found, request).reserve(scope, written);
  const auto reserved = std::min(written.capacity(), response_bytes_max);
  std::string floats;
  w.begin_array();
  found.each_point([&](const ops::scored_point& hit, const ops::point_group* group) {
    if (!fits) return;
    w.begin_object().member("id", hit.row.id).member("score", hit.score);
    if (group != nullptr) w.member_raw("group", group->id);
    if (request.needs_model) write_stage_scores(w, hit.stages);  // only `/query` has them
    write_hit_data(w, hit, found.config(), request, floats);
    if (request.window != 0) write_window(w, found, hit, request);
    if (distances) w.member("distance", hit.distance);
    w.end_object();
    if (written.size() > reserved) fits = answer_fits(scope, written.size());
  });
  w.end_array();
  return fits;
}

result<std::string> write_query(call_context& scope, const ops::search_result& found,
                                const ops::search_request& request, std::int64_t duration_us) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("results");
  if (auto fits = write_hits(scope, out, w, found, request, found.distances); !fits) return fits.error();
  w.member("mode", name_of(found.mode)).member("duration_ms", in_milliseconds(duration_us)).end_object();
  return out;
}

result<std::string> write_search(call_context& scope, const ops::search_result& found,
                                 const ops::search_request& request, std::int64_t duration_us) {
  const bool distances = found.distances && (request.vector || request.file);
  std::string out;
  json_writer w(out);
  w.begin_object().key("results");
  if (auto fits = write_hits(scope, out, w, found, request, distances); !fits) return fits.error();
  w.member("total", found.size()).member("total_results", found.size()).member("limit", request.limit);
  w.member("collection", found.config().name).member("query_type", query_type_of(request));
  if (const auto& query = request.file ? request.file->path : request.text; !query.empty()) w.member("query", query);
  w.member("duration_ms", in_milliseconds(duration_us));
  if (request.mode == ops::search_mode::hybrid) {
    const auto& hybrid = request.hybrid;
    w.member_raw("query_sparse", hybrid.sparse_json);
    w.member("alpha", hybrid.alpha.value_or(default_alpha)).member("algorithm", hybrid.algorithm);
  }
  w.end_object();
  return out;
}

result<std::string> write_explain(call_context& scope, const ops::search_result& found,
                                  const ops::search_request& request, std::int64_t /*duration_us*/) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", found.config().name).member("k", request.limit).key("results");
  if (auto fits = write_hits(scope, out, w, found, request, false); !fits) return fits.error();
  write_search_trace(w.key("trace"), found.explain);
  w.end_object();
  return out;
}

result<void> batch_response::add(std::size_t index, const result<ops::search_result>& found) {
  if (!found) {
    errors_.push_back(found.error().message);
    if (form_ == batch_form::query)
      begin_item(rows_, index, found.error().code, errors_.back());
    else
      rows_.begin_object().member("index", index).member("status", "error").member("error", errors_.back());
    rows_.end_object();
    return {};
  }
  begin_item(rows_, index);
  const auto& request = *batch_[index];
  if (form_ == batch_form::query) {
    auto fits = write_hits(scope_, text_, rows_.key("results"), *found, request, found->distances);
    rows_.member("mode", name_of(found->mode)).end_object();
    return fits;
  }
  if (!request.has_text)
    rows_.key("query").null();
  else
    rows_.member("query", request.text);
  auto fits = write_hits(scope_, text_, rows_.key("results"), *found, request, found->distances && request.vector);
  rows_.member("total_results", found->size()).member("limit", request.limit).member("collection", collection_);
  rows_.member("query_type", query_type_of(request)).end_object();
  return fits;
}

std::string batch_response::finish(std::int64_t duration_us) {
  rows_.end_array();
  const auto count = batch_.size(), failed = errors_.size();
  std::string out;
  json_writer w(out);
  w.begin_object();
  if (form_ == batch_form::compatible) {
    w.member("collection", collection_).member("success", failed == 0).member("count", count);
    w.member("succeeded", count - failed).member("total_queries", count).member("errors", errors_);
    w.member("successful_queries", count - failed).member("failed_queries", failed);
  }
  w.member("failed", failed).member("duration_ms", in_milliseconds(duration_us)).key("results");
  out.reserve(out.size() + text_.size() + 1);
  w.raw(text_).end_object();
  return out;
}

discovery_notes notes_of_expansion(const ops::expanded_result& found) {
  std::string metadata;
  json_writer w(metadata);
  w.begin_object().member("collections_searched", found.searched.size()).member("queries", found.queries.size());
  if (!found.left_out.empty()) {
    w.key("left_out").begin_array();
    for (const auto& [name, why] : found.left_out) {
      w.begin_object().member("collection", name).member("code", info(why.code).name);
      w.member("error", why.message).end_object();
    }
    w.end_array();
  }
  w.end_object();
  return {.metadata = std::move(metadata), .shows_query_used = true};
}

result<std::string> write_discovery(call_context& scope, const ops::collection_hits& hits, const discovery_notes& notes,
                                    std::int64_t duration_us) {
  std::string out;
  answer_size size;
  for (const auto& one : hits) size.add_row(one.hit.row.payload.size(), 0);
  if (auto room = size.reserve(scope, out); !room) return room.error();
  json_writer w(out);
  w.begin_object().key("results").begin_array();
  json_parser parser;
  for (const auto& [collection, query_used, hit] : hits) {
    const auto payload = parser.parse(payload_json(hit));
    const auto content = payload ? (*payload)["content"] : json_value();
    w.begin_object().member("id", hit.row.id).member("score", hit.score);
    w.member("content", content.is_string() ? content.as_string() : std::string_view());
    w.member_raw("metadata", payload_json(hit)).member("collection", collection);
    if (notes.shows_query_used) w.member("query_used", query_used);
    w.end_object();
    if (auto fits = answer_fits(scope, out.size()); !fits) return fits.error();
  }
  w.end_array().member("total_results", hits.size()).member("duration_ms", in_milliseconds(duration_us));
  w.member_raw("metadata", notes.metadata).key("tool_metadata").begin_object().key("ignored_options").begin_array();
  if (!notes.ignored_option.empty()) w.value(notes.ignored_option);
  w.end_array().end_object().member("api_version", "1.0.0");
  w.member("timestamp", format_rfc3339(system_clock().unix_ms())).end_object();
  return out;
}

}  // namespace waggle::rest
