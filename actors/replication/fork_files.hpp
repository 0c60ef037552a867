#pragma once
// Gives a new fork this node's segment files of its source, as hard links (ADR 0142). Blocking.
#include "actors/protocol/services.hpp"
#include "storage/apply/state_machine.hpp"

namespace waggle {

/// Call it before the group applies anything else: a later file may lack rows that only the source has deleted.
/// The fork builds what cannot be linked.
void link_fork_files(node_services& node, const applied_batch& applied);

}  // namespace waggle
