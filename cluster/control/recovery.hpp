#pragma once
// When most nodes of a cluster are gone for good, one that is left can go on alone with what it has; others join it anew. For a
// node that is stopped. Blocking.
#include <filesystem>
#include <vector>

#include "cluster/control/member_book.hpp"
#include "cluster/raft/offline_log.hpp"

namespace waggle {

struct survivor {
  std::uint64_t member = 0;             ///< this node's number
  std::vector<log_end> ends;            ///< by shard: of two nodes, the one whose log ends later has more of it; zeros: it has nothing of it
  std::vector<cluster_member> others;   ///< whom it will know no more
};

/// What the node in `data_dir` has. CONFLICT: it is of no cluster, or runs.
result<survivor> look_at_survivor(const std::filesystem::path& data_dir);

/// Makes it a cluster of one. When it leads, it removes the others for good: none of them may be started again with its data.
result<survivor> go_on_alone(const std::filesystem::path& data_dir);

}  // namespace waggle
