// search_extra: one text, searched in several ways. Each is an operation of its own, and the lists are fused by rank.
#include <algorithm>
#include <array>

#include "actors/operations/searches.hpp"
#include "net/mcp/tool_run.hpp"
#include "net/rest/search_decoders.hpp"

namespace waggle::mcp {
namespace {

/// Copied, because a row may be read only inside the operation that found it.
struct kept_hit {
  std::string id, payload;
};
using kept_hits = std::vector<kept_hit>;

struct fused_run {
  const std::string& collection;
  rest::json_members arguments;
  std::vector<kept_hits> lists = {};
  std::size_t bytes = 0;

  result<void> keep(call_context& scope, const ops::scored_point& hit) {
    bytes += hit.row.payload.size();
    if (auto room = scope.reserve_answer(bytes); !room) return room;
    lists.back().push_back({std::string(hit.row.id), std::string(payload_text(hit.row.payload))});
    return {};
  }
};

ops::reply<void> add_search(rest::handler_context& c, fused_run& run, result<ops::search_request> request) {
  if (!request) co_return request.error();
  request->threshold = request->threshold.value_or(0);
  request->show.vector = false;
  const auto found = co_await ops::search(c, run.collection, *request);
  if (!found) co_return found.error();
  for (const auto& hit : found->points)
    if (auto kept = run.keep(c.scope, hit); !kept) co_return kept;
  co_return result<void>();
}

ops::reply<void> add_hybrid(rest::handler_context& c, fused_run& run) {
  return add_search(c, run, rest::read_hybrid_search(run.arguments, c.config.limits.search_limit_max));
}

ops::reply<void> add_text(rest::handler_context& c, fused_run& run) {
  return add_search(c, run, rest::read_text_search(run.arguments, c.config.limits.search_limit_max));
}

ops::reply<void> add_expanded(rest::handler_context& c, fused_run& run) {
  auto request = rest::read_intelligent_search(run.arguments, c.config.limits.search_limit_max);
  if (!request) co_return request.error();
  request->collections.push_back(run.collection);
  if (!request->each.threshold) request->each.threshold.emplace(0.0F);
  const auto found = co_await ops::search_expanded(c, *request);
  if (!found) co_return found.error();
  for (const auto& one : found->hits)
    if (auto kept = run.keep(c.scope, one.hit); !kept) co_return kept;
  co_return result<void>();
}

struct strategy {
  std::string_view name, path;
  ops::reply<void> (*add)(rest::handler_context&, fused_run&);
};
constexpr auto strategies = std::to_array<strategy>({
    {"hybrid", "/collections/{name}/hybrid_search", add_hybrid},
    {"intelligent", "/intelligent_search", add_expanded},
    {"semantic", "/collections/{name}/search/text", add_text},
});

bool is_chosen(const strategy& way, const json_value& chosen) {
  for (const auto element : chosen.as_array())
    if (const auto name = json_value(element).as_string(); (name == "basic" ? "semantic" : name) == way.name)
      return true;
  return false;
}

std::string fused_report(const fused_run& run) {
  std::vector<ops::ranked_ids> ranked;
  for (const auto& list : run.lists) {
    auto& ids = ranked.emplace_back();
    for (const auto& hit : list) ids.push_back({hit.id});
  }
  const auto fused = ops::fuse(ranked, {}, rest::decoder(run.arguments).optional_integer({"limit"}).value());
  result_writer out;
  auto& w = out.json().key("results").begin_array();
  for (const auto& one : fused) {
    const auto& hit = run.lists[one.list][one.rank];
    w.begin_object().member("id", hit.id).member("score", one.score).member_raw("payload", hit.payload).end_object();
  }
  w.end_array().member("total", fused.size());
  return out.take();
}

}  // namespace

tool_reply run_fused_search(rest::handler_context& outer, const std::string& collection, bound_arguments& bound) {
  fused_run run{collection, rest::json_members(bound.members)};
  rest::operation_call call{"mcp", "POST", "", {}, "search_extra"};
  call.names.push_back(collection);
  for (const auto& way : strategies) {
    if (!is_chosen(way, run.arguments["strategies"])) continue;
    call.path = way.path;
    run.lists.emplace_back();
    const rest::operation_body body = [&](rest::handler_context& admitted) { return way.add(admitted, run); };
    if (const auto done = co_await rest::run_operation(outer, call, body); !done) co_return done.error();
  }
  co_return fused_report(run);
}

}  // namespace waggle::mcp
