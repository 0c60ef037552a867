#include "net/rest/route_place.hpp"

#include "actors/cluster/membership.hpp"
#include "base/uuid.hpp"

namespace waggle::rest {

tenant_id subject_of(const route_match& match, const principal& who, const http_request& request) {
  const auto& to = *match.found;
  tenant_id named;
  if (to.function.starts_with("replication.")) return named;
  if (!who.may.operator_scope) return who.tenant.value_or(named);
  if (to.path.starts_with("/hub/tenant/{id}/") && parse_uuid(match.values.front(), named.bytes)) return named;
  const bool may_name = ops::operator_names_tenant(to.function) || to.function == "audit.read";
  if (const auto text = request.parameter("tenant_id"); may_name && text && parse_uuid(*text, named.bytes)) return named;
  return who.tenant.value_or(tenant_id{});
}

bool uses_graph(const route& to) {
  constexpr std::array<std::string_view, 7> starts{"/cypher", "/data/", "/graph/stats", "/ingest", "/knn_traverse", "/property_keys", "/schema/"};
  return std::ranges::any_of(starts, [&to](std::string_view start) { return to.path.starts_with(start); });
}

bool starts_job(const route& to) {
  constexpr std::array<std::string_view, 8> functions{"backup.create", "backup.restore", "backup.upload", "tenant.cleanup", "tenant.migrate", "tenant.set_owner",
                                                      "restore_snapshot", "upload_snapshot"};
  return to.permission != 'R' && std::ranges::find(functions, to.function) != functions.end();
}

bool is_for_any_node(const route& to, const node_state& node) {
  if (to.permission == 'P' || to.path == "/graphiql" || to.function == "cluster.role" || to.function == "replication.status") return true;
  // Each node has keys, settings and a store of its own.
  if (to.function.starts_with("encryption.") || to.function.starts_with("store.")) return true;
  if (to.function == "archive.status") return true;  // each node uploads the tenants that it leads
  if (to.function.starts_with("upgrade.")) return true;  // the leader may be of a release without these routes
  // An operator needs to see these above all when nobody leads.
  const bool shows_nodes = to.function == "cluster.nodes" || to.function == "cluster.leader" || to.function == "cluster.shards" ||
                           to.function == "cluster.health";
  return shows_nodes && to.method == "GET" && node.members && node.members->status().leader == 0;
}

}  // namespace waggle::rest
