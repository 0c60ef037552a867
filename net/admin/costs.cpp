#include "net/admin/costs.hpp"

#include <algorithm>
#include <string>
#include <vector>

#include "actors/client/tenant_roll.hpp"
#include "actors/protocol/peer_rpc.hpp"
#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/lanes.hpp"
#include "actors/tenancy/tenant_costs.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/admin/services.hpp"
#include "net/rest/node_lines.hpp"

namespace waggle::rest {
namespace {
answer list_costs(cost_context& c) {
  constexpr int peer_timeout_ms = 5000;
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto limit = query_number(c.http(), "limit", 100, 1);
  if (!limit) co_return limit.error();
  const auto most = std::min<std::size_t>(*limit, limits::list_page_items_max);
  std::optional<tenant_id> after;
  if (const auto cursor = c.http().parameter("cursor")) {
    const auto last = read_tenant_id(*cursor);
    if (!last) co_return failure::validation("cursor", "must be a next_cursor of this route");
    after = *last;
  }
  const auto page = co_await c.roll.page(after, most);
  if (!page) co_return page.error();
  std::vector<tenant_id> tenants;
  tenants.reserve(page->size());
  for (const auto& line : *page) tenants.push_back(line.tenant);
  const auto question = peer_wire::write_tenants(tenants);
  std::vector<tenant_cost> sums(tenants.size());
  std::vector<std::string> missing;
  const auto ask_one = [&](const node_line& one) -> boost::asio::awaitable<void> {
    const bool is_self = c.peers == nullptr || one.who.id == c.peers->self();
    auto asking = is_self ? c.costs.answer(question) : c.peers->call(one.who.id, "costs", question, peer_timeout_ms);
    const auto told = co_await std::move(asking);
    if (!told || !tenant_costs::add_costs(*told, sums)) missing.push_back(one.who.name);
  };
  auto nodes = lines_of(c.node);
  co_await for_each_at_once(nodes, ask_one);
  std::string out;
  json_writer w(out);
  w.begin_object().key("tenants").begin_array();
  for (std::size_t i = 0; i < tenants.size(); ++i) {
    const auto& total = (*page)[i].account.now.total;
    w.begin_object().member("tenant_id", to_string(tenants[i]));
    w.member("cpu_us", total.cpu_us).member("total_cpu_us", total.total_cpu_us);
    w.member("memory_bytes", sums[i].memory_bytes).member("disk_bytes", sums[i].disk_bytes).end_object();
  }
  w.end_array().member("nodes_missing", missing);
  if (tenants.size() == most) w.member("next_cursor", to_string(tenants.back()));
  w.end_object();
  co_return json_response(std::move(out));
}
}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<cost_context> cost_routes = {
    {"GET", "/cluster/costs", needs::node_operator, "cluster.tenants", list_costs,
     "List each tenant's CPU time, memory and disk space on all nodes", ""},
};

}  // namespace waggle::rest
