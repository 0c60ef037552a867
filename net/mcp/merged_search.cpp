// search_extra: one query, searched for in several ways; the lists become one by reciprocal rank (Cormack et al. 2009, k = 60).
#include <algorithm>
#include <map>
#include <vector>

#include "base/text_out.hpp"
#include "net/mcp/tool_call.hpp"
#include "net/mcp/turn.hpp"

namespace waggle::mcp {
namespace {
constexpr std::string_view function = "search_extra";
constexpr double rank_constant = 60;

struct merged_hit {
  double score = 0;
  std::string payload;
};
using merged_hits = std::map<std::string, merged_hit, std::less<>>;

/// The tool that searches so.
std::string_view tool_of(std::string_view strategy) {
  if (strategy == "hybrid") return "search_hybrid";
  return strategy == "intelligent" ? "search_intelligent" : "search_semantic";
}

std::string arguments_for(const json_value& given, std::string_view collection, std::uint64_t limit) {
  std::string out;
  json_writer w(out);
  w.begin_object().member_raw("query", given["query"].to_text()).member("collection", collection);
  w.key("collections").begin_array().value(collection).end_array();
  w.member("max_results", limit).member("final_k", limit);
  const auto threshold = given["similarity_threshold"];
  w.member("similarity_threshold", threshold.is_number() ? threshold.as_double() : 0.0);
  if (const auto filter = given["filter"]; !filter.missing()) w.member_raw("filter", filter.to_text());
  w.end_object();
  return out;
}

void merge(const json_value& results, merged_hits& into) {
  double rank = 0;
  for (const auto element : results.as_array()) {
    const json_value hit(element);
    auto& merged = into[std::string(hit["id"].as_string())];
    merged.score += 1 / (rank_constant + ++rank);
    if (merged.payload.empty()) merged.payload = hit["payload"].to_text();
  }
}

std::string write_merged(const merged_hits& hits, std::uint64_t limit) {
  std::vector<const merged_hits::value_type*> order;
  for (const auto& hit : hits) order.push_back(&hit);
  std::stable_sort(order.begin(), order.end(), [](const auto* a, const auto* b) { return a->second.score > b->second.score; });
  if (order.size() > limit) order.resize(limit);
  std::string out;
  json_writer w(out);
  w.begin_object().key("results").begin_array();
  for (const auto* hit : order)
    w.begin_object().member("id", hit->first).member("score", hit->second.score).member_raw("payload", hit->second.payload).end_object();
  w.end_array().member("total", order.size()).end_object();
  return out;
}

boost::asio::awaitable<result<void>> search_with(rest::handler_context& c, std::string_view name, std::string arguments_text, merged_hits& into) {
  const auto& t = *find_tool(name);
  json_parser arguments_parser, result_parser;
  const auto arguments = arguments_parser.parse(arguments_text);
  if (!arguments) co_return arguments.error();
  const auto text = co_await run_operation(c, t, *arguments, function);
  if (!text) co_return text.error();
  const auto hits = result_parser.parse(*text);
  if (!hits) co_return hits.error();
  merge((*hits)["results"], into);
  co_return result<void>();
}

}  // namespace

boost::asio::awaitable<result<std::string>> run_without_route(rest::handler_context& c, const tool& t, json_value arguments) {
  std::uint64_t limit = 10;
  arguments["max_results"].get_uint64(limit);
  const std::string collection(given(t.arguments[1], arguments).as_string());
  auto strategies = arguments["strategies"];
  if (strategies.missing()) strategies = input_schema_of(t)["properties"]["strategies"]["default"];
  std::vector<std::string_view> tools;
  for (const auto strategy : strategies.as_array()) tools.push_back(tool_of(json_value(strategy).as_string()));
  std::sort(tools.begin(), tools.end());
  tools.erase(std::unique(tools.begin(), tools.end()), tools.end());
  merged_hits hits;
  for (const auto name : tools) {
    auto text = arguments_for(arguments, collection, limit);
    if (auto done = co_await search_with(c, name, std::move(text), hits); !done) co_return done.error();
  }
  co_return write_merged(hits, limit);
}

}  // namespace waggle::mcp
