#include "net/admin/damage.hpp"

#include <string>
#include <vector>

#include "actors/protocol/peer_rpc.hpp"
#include "actors/runtime/lanes.hpp"
#include "actors/tenancy/damage_monitor.hpp"
#include "base/text_out.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
answer list_damage(damage_context& c) {
  constexpr int peer_timeout_ms = 5000;
  auto nodes = lines_of(c.node);
  const auto is_self = [&c](const node_line& one) { return c.peers == nullptr || one.who.id == c.peers->self(); };
  std::vector<std::string> reports(nodes.size());
  const auto ask_one = [&](const node_line& one) -> boost::asio::awaitable<void> {
    auto asking = is_self(one) ? c.monitor.describe() : c.peers->call(one.who.id, "damage", "", peer_timeout_ms);
    auto report = co_await std::move(asking);
    if (report) reports[static_cast<std::size_t>(&one - nodes.data())] = std::move(*report);
  };
  co_await for_each_at_once(nodes, ask_one);
  std::string out;
  json_writer w(out);
  w.begin_object().key("nodes").begin_array();
  json_parser parser;
  for (std::size_t i = 0; i < nodes.size(); ++i) {
    auto report = parser.parse(reports[i]);
    w.begin_object().member("name", nodes[i].who.name).member("answered", report.has_value());
    if (!report) report = parser.parse(R"({"stalled_groups":[],"total":0,"damage":[]})");
    for (const auto* name : {"stalled_groups", "total", "damage"}) w.member_raw(name, (*report)[name].to_text());
    w.end_object();
  }
  w.end_array().end_object();
  co_return json_response(std::move(out));
}
}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<damage_context> damage_routes = {
    {"GET", "/cluster/damage", needs::node_operator, "store.damage", list_damage,
     "List the unrepaired damage on every node", ""},
};

}  // namespace waggle::rest
