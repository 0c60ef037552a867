#pragma once
// The members of the cluster as this node sees them. What the leader alone can know is right where the leader answers.
#include <string>
#include <utility>
#include <vector>

#include "actors/cluster/membership.hpp"
#include "net/rest/node_state.hpp"

namespace waggle::rest {

struct node_line {
  cluster_member who;
  bool votes = true, has_joined = true;
  bool leads = true;
  bool alive = true;
  std::uint64_t lag = 0;  ///< committed entries that it is not known to have
  std::int64_t heard_ms = 0;  ///< ago
};

/// A node that is alone is its own only member.
std::vector<node_line> lines_of(const node_state& node);
/// Where a tenant's data are: names of nodes, "" while nobody leads.
struct tenant_place {
  std::string leader;
  std::vector<std::string> replicas;
};
tenant_place place_of(const node_state& node, const tenant_id& tenant);
/// NODE_NOT_FOUND for what is no number of a node.
result<std::uint64_t> member_named(const std::string& text);
/// For what only several nodes can do.
failure alone();
/// Host and port; 0: it has none.
std::pair<std::string, std::uint64_t> parts_of(const std::string& address);

}  // namespace waggle::rest
