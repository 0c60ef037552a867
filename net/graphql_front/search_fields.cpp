// The root fields `query` and `search`.
#include <algorithm>
#include <array>
#include <cctype>
#include <limits>

#include "actors/operations/chunk_windows.hpp"
#include "actors/operations/searches.hpp"
#include "base/time_slice.hpp"
#include "net/graphql_front/root_fields.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/search_decoders.hpp"

namespace waggle::rest {
namespace {

// clang-format off
constexpr auto search_names = std::to_array<input_name>({
    {"text", "query"}, {"vector"}, {"namedVector", "vector"}, {"using"}, {"filter"}, {"limit"}, {"offset"},
    {"scoreThreshold"}, {"includeVectors"}});
constexpr auto query_names = std::to_array<input_name>({
    {"text"}, {"vector"}, {"namedVector", "vector"}, {"using"}, {"sparse"}, {"sparseUsing", "sparse_using"}, {"mode"},
    {"alpha"}, {"filter"}, {"limit"}, {"offset"}, {"threshold"}, {"rerank"}, {"diversity"}, {"groupBy", "group_by"},
    {"groupSize", "group_size"}, {"window"}, {"payloadFields", "with_payload"}, {"ef"}, {"exact"}});
// clang-format on

bool has_input(const graphql::input& arguments, std::string_view name) {
  return given_input(*arguments.member("input"), name) != nullptr;
}

result<void> prepare_query(const graphql::input& arguments, operation_call& call) {
  if (auto fine = check_page_limit(arguments, call); !fine) return fine;
  if (has_input(arguments, "namedVector") && (has_input(arguments, "vector") || !has_input(arguments, "using")))
    return failure::validation("input", "namedVector needs `using`, and no vector");
  return {};
}

result<void> prepare_search(const graphql::input& arguments, operation_call& call) {
  if (auto fine = prepare_query(arguments, call); !fine) return fine;
  const bool by_text = has_input(arguments, "text");
  if (by_text == (has_input(arguments, "vector") || has_input(arguments, "namedVector")))
    return failure::validation("input", "needs exactly one of vector and text");
  if (by_text) call.path = "/collections/{name}/search/text";
  call.function = "search";
  return {};
}

result<ops::search_request> read_search_input(const field_run& run) {
  input_binder binder;
  const auto members = binder.bind(run.input(), search_names);
  if (!members) return members.error();
  return read_search_arguments(*members, run.c.config.limits.search_limit_max, (*members)["vector"].present(),
                               {"limit", "scoreThreshold", "includeVectors", true});
}

result<ops::search_request> read_query_input(const field_run& run) {
  auto in = run.input();
  if (const auto mode = std::ranges::find(in.names, "mode"); mode != in.names.end())
    for (auto& letter : in.items[mode - in.names.begin()].json) letter = static_cast<char>(std::tolower(letter));
  input_binder binder;
  const auto members = binder.bind(in, query_names);
  if (!members) return members.error();
  auto request = read_query(*members, run.c.config.limits.search_limit_max);
  if (!request) return request;
  if (const auto may = authorize_query(run.c, *request); !may) return may.error();
  request->show.vector = selects(run.field, "vector") || selects(run.field, "namedVectors");
  return request;
}

graphql::output scores_value(const ops::stage_scores& scores) {
  graphql::output value;
  if (scores.vector) value.set("vector", *scores.vector);
  if (scores.text) value.set("text", *scores.text);
  if (scores.rerank) value.set("rerank", *scores.rerank);
  return value;
}

graphql::output neighbours_value(const std::vector<const found_row*>& chunks, const ops::selection& show) {
  graphql::output::list items;
  for (const auto* chunk : chunks)
    items.emplace_back()
        .set("id", chunk->row.id)
        .set("payload", payload_value(ops::select_payload(chunk->row.payload, show.payload)));
  return graphql::output(std::move(items));
}

result<graphql::output> hits_value(const field_run& run, const ops::search_result& found,
                                   const ops::search_request& request) {
  const auto& show = request.show;
  const auto window = [&](const found_row& hit, ops::window_side side) {
    return window_of(found, hit, request.window, side);
  };
  constexpr std::size_t hit_bytes = 512;
  const bool with_payload = selects(run.field, "payload");
  std::size_t bytes = 0;
  found.each_point([&](const ops::scored_point& hit, const ops::point_group* group) {
    bytes += hit_bytes + (with_payload ? hit.row.payload.size() : 0) + (group != nullptr ? group->id.size() : 0);
    if (show.vector) bytes += sizeof(float) * hit.row.vector.size() + hit.row.vectors.named_bytes();
    for (const auto side : {ops::window_side::before, ops::window_side::after})
      for (const auto* chunk : window(hit, side)) bytes += hit_bytes + chunk->row.payload.size();
  });
  if (const auto room = run.reserve(bytes); !room) return room.error();
  graphql::output::list items;
  found.each_point([&](const ops::scored_point& hit, const ops::point_group* group) {
    end_slice_if_over();
    auto& value = items.emplace_back().set("id", hit.row.id).set("score", hit.score);
    if (group != nullptr) value.set("group", graphql::output::json{group->id});
    if (found.distances) value.set("distance", std::min(hit.distance, std::numeric_limits<float>::max()));
    if (with_payload) value.set("payload", payload_value(ops::select_payload(hit.row.payload, show.payload)));
    if (hit.stages.any()) value.set("scores", scores_value(hit.stages));
    if (request.window != 0) {
      value.set("before", neighbours_value(window(hit, ops::window_side::before), show));
      value.set("after", neighbours_value(window(hit, ops::window_side::after), show));
    }
    if (!show.vector) return;
    value.set("vector", std::vector<float>(hit.row.vector.begin(), hit.row.vector.end()));
    value.set("namedVectors", named_vectors_value(hit.row.vectors, found.config().vectors));
  });
  return graphql::output(std::move(items));
}

/// `with_mode`: the value is a QueryResult, and not only its list.
field_reply run_search_field(field_run run, result<ops::search_request> request, bool with_mode) {
  if (!request) co_return request.error();
  graphql::output value;
  // The rows are copied in the job that found them, which the tenant is charged for.
  const ops::encoder<ops::search_result> keep = [&](const ops::search_result& found) -> result<std::string> {
    auto hits = hits_value(run, found, *request);
    if (!hits) return hits.error();
    value = graphql::output();
    if (with_mode) {
      value.set("results", std::move(*hits)).set("mode", ops::name_of(found.mode));
    } else {
      value = std::move(*hits);
    }
    return std::string();
  };
  if (const auto done = co_await ops::search(run.c, run.collection(), *request, keep); !done) co_return done.error();
  co_return value;
}

field_reply query_field(field_run run) { return run_search_field(run, read_query_input(run), true); }
field_reply search_field(field_run run) { return run_search_field(run, read_search_input(run), false); }

constexpr auto search_roots = std::to_array<root_field>({
    {"query", "POST", "/collections/{name}/query", query_field, prepare_query},
    {"search", "POST", "/collections/{name}/search", search_field, prepare_search},
});

}  // namespace

std::span<const root_field> search_fields() { return search_roots; }

}  // namespace waggle::rest
