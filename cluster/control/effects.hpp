#pragma once
// What the controller asks its host, the node or the simulator, to do. Values.
#include <variant>

#include "cluster/control/group_member.hpp"
#include "cluster/control/tenant_move.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace effect {
/// Brings this node's own record up to date.
struct register_node {};
/// Transfers every group that this node leads, if another node can serve it.
struct yield_leadership {};
struct remove_node {
  std::uint64_t node = 0;
};
/// `lead` fails unless the node can serve.
struct change_replica {
  group_id group;
  change_member::act what;
  std::uint64_t node = 0;
};
/// Deletes this node's data of the group.
struct drop_replica {
  group_id group;
};
/// One entry in group 0. It fails if a record no longer has the version that was read.
struct write_records {
  std::vector<operation> records;
  std::optional<tenant_move> move;
};
/// A step of a move, in that group's own log. After a failure it may have been committed or not.
struct log_residence {
  group_id group;
  log_entry entry;
};
}  // namespace effect

/// A `move_question` goes to every node, and fails with the first objection.
using control_effect =
    std::variant<effect::register_node, effect::yield_leadership, effect::remove_node, effect::change_replica,
                 effect::drop_replica, effect::write_records, effect::log_residence, move_question>;
using control_effects = std::vector<control_effect>;

}  // namespace waggle
