#include "tools/wagglectl/graph/graph_client.hpp"

#include <algorithm>
#include <utility>

#include "base/text_out.hpp"
#include "tools/wagglectl/graph/result_text.hpp"

namespace waggle::ctl {
namespace {
command_failure not_a_node() {
  return {exit_code::failed, "The response is not that of a graph route", "check that --endpoint is a Waggle node"};
}
}  // namespace

std::string graph_counts::text() const {
  return counted(nodes, "node") + " and " + counted(relationships, "relationship");
}

outcome<json_value> graph_client::read(http_request request) {
  request.repeatable = true;
  std::uint32_t retries = 0;
  const auto response = sender_.deliver(request, retries);
  if (!response) return response.error();
  if (response->status != 200) return failure_of(*response);
  const auto root = parser_.parse(response->body);
  if (!root) return not_a_node();
  return *root;
}

outcome<graph_size> graph_client::size() {
  const auto stats = read({"GET", "/graph/stats"});
  if (!stats) return stats.error();
  graph_size out;
  if (!(*stats)["node_count"].get_uint64(out.counts.nodes) ||
      !(*stats)["relationship_count"].get_uint64(out.counts.relationships))
    return not_a_node();
  if (std::uint64_t most = 0; (*stats)["limits"]["node_count"].get_uint64(most)) out.limits.nodes = most;
  if (std::uint64_t most = 0; (*stats)["limits"]["relationship_count"].get_uint64(most))
    out.limits.relationships = most;
  return out;
}

outcome<json_value> graph_client::execute(std::string_view statement) {
  std::string body;
  json_writer(body).begin_object().member("query", statement).end_object();
  return read({"POST", "/cypher", std::move(body)});
}

outcome<std::vector<json_value>> graph_client::query(std::string_view statement, const std::string& rows) {
  std::string body;
  json_writer w(body);
  w.begin_object().member("query", statement).member("read_only", true);
  w.key("params").begin_object().member_raw("rows", rows).end_object().end_object();
  const auto response = read({"POST", "/cypher", std::move(body)});
  if (!response) return response.error();
  if (!(*response)["rows"].is_array()) return not_a_node();
  std::vector<json_value> cells;
  for (const auto element : (*response)["rows"].as_array()) {
    const json_value row(element);
    if (!row.is_array() || row.size() != 1) return not_a_node();
    cells.emplace_back(*row.as_array().begin());
  }
  return cells;
}

outcome<std::unordered_set<std::string>> graph_client::existing(const std::vector<std::string_view>& ids) {
  constexpr std::size_t request_bytes = 128 << 10;
  std::unordered_set<std::string> found;
  for (auto next = ids.begin(); next != ids.end();) {
    std::string rows;
    json_writer w(rows);
    w.begin_array();
    while (next != ids.end() && rows.size() < request_bytes) w.raw(*next++);
    w.end_array();
    const auto cells = query("MATCH (n) WHERE n._id IN $rows RETURN n._id", rows);
    if (!cells) return cells.error();
    for (const auto id : *cells) found.insert(id.to_text());
  }
  return found;
}

outcome<bool> graph_client::has_all(const std::vector<graph_record>& relationships) {
  std::string rows;
  json_writer w(rows);
  w.begin_array();
  for (const auto& one : relationships) w.begin_array().raw(one.start).value(one.type).raw(one.end).end_array();
  w.end_array();
  const auto cells = query(
      "UNWIND $rows AS row "
      "RETURN EXISTS { MATCH (a {_id: row[0]})-[r]->(b {_id: row[2]}) WHERE type(r) = row[1] }",
      rows);
  if (!cells) return cells.error();
  return std::ranges::all_of(*cells, [](json_value cell) { return cell.as_bool(); });
}

outcome<http_response> graph_client::write(const std::string& target, const std::string& body,
                                           const std::string& request_id, std::uint32_t& retries) {
  http_request request{"POST", target, body, {{"X-Waggle-Request-Id", request_id}}};
  request.repeatable = true;
  return sender_.deliver(request, retries);
}

}  // namespace waggle::ctl
