#include "net/rest/node_lines.hpp"

#include <algorithm>
#include <cstdlib>

#include "base/clock.hpp"

namespace waggle::rest {

std::string_view role_of(const node_state& node) {
  if (!node.members) return "standalone";
  return node.members->status().leads ? "leader" : "follower";
}

std::vector<node_line> lines_of(const node_state& node) {
  if (!node.members) return {{.who = {.id = 1, .name = node.node_id, .address = "", .version = node.version}}};
  const auto& members = *node.members;
  const auto& status = members.status();
  const auto now = system_clock().steady_us();
  std::vector<node_line> list;
  for (const auto& m : status.members()) {
    node_line line;
    if (const auto known = members.book().find(m.id)) line.who = known->member;
    line.who.id = m.id;
    line.votes = m.votes;
    line.has_joined = m.has_joined();
    line.leads = m.id == status.leader;
    if (m.id != members.lines().self()) {
      const auto heard = members.lines().heard_us(m.id);
      line.heard_ms = heard == 0 ? -1 : (now - heard) / 1000;
      line.alive = members.lines().reaches(m.id);
      const auto committed = status.committed.load();
      line.lag = status.leads ? committed - std::min(committed, m.matched) : 0;
    }
    list.push_back(std::move(line));
  }
  return list;
}

tenant_place place_of(const node_state& node, const tenant_id& tenant) {
  if (!node.members) return {node.node_id, {node.node_id}};
  const auto& home = *node.members->groups().home_of(tenant).status;
  const std::uint64_t leader = home.leader;
  tenant_place place;
  for (const auto& m : home.members()) {
    const auto known = node.members->book().find(m.id);
    auto name = known ? known->member.name : std::to_string(m.id);
    if (m.id == leader) place.leader = name;
    place.replicas.push_back(std::move(name));
  }
  return place;
}

result<std::uint64_t> member_named(const std::string& text) {
  char* end = nullptr;
  const auto id = std::strtoull(text.c_str(), &end, 10);
  if (text.empty() || *end || id == 0) return failure(ec::node_not_found);
  return id;
}

failure alone() { return failure(ec::conflict, "This is a single node, not part of a cluster: cluster.listen is not set"); }

std::pair<std::string, std::uint64_t> parts_of(const std::string& address) {
  const auto colon = address.rfind(':');
  if (colon == address.npos) return {address, 0};
  return {address.substr(0, colon), std::strtoull(address.c_str() + colon + 1, nullptr, 10)};
}

}  // namespace waggle::rest
