#pragma once
// What a copy of a group's state leaves on the disk of a node that needed it (state_copy), and how it takes the place of the old one.
// Blocking.
#include <filesystem>
#include <functional>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/apply/annex.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

/// Where the copy of a group's state grows, in the node's own directory; and the file that says that it is whole.
std::filesystem::path incoming_state(const std::filesystem::path& node_directory, group_id group);
std::filesystem::path incoming_mark(const std::filesystem::path& node_directory, group_id group);
/// It is. `anew`: it replaces a state that is wrong, behind which the node's own log goes on.
result<void> mark_copied(const std::filesystem::path& node_directory, group_id group, bool anew);

/// The same for one group of several, in a store that is open and serves the others. Nothing may use the group's part meanwhile. NOT_READY: a
/// write to its log is still under way. SHUTTING_DOWN: it was given up; it goes on with the next start.
result<void> adopt_copied_group(kv_store& own, const std::filesystem::path& data_dir, group_id group, group_hash groups,
                                const std::function<bool()>& give_up);

/// Of a group in which the node has no part any more, nothing stays but its votes. As above: nothing may use it, and NOT_READY.
using tenant_choice = std::function<bool(const tenant_id&)>;
result<void> drop_group(kv_store& own, const std::filesystem::path& data_dir, group_id group, group_hash groups, const tenant_choice& is_at_home);

/// Puts copies that are whole in the place of what the node has, and removes the others. Begun and interrupted, it goes on. A group whose
/// own log has gone on behind the copy keeps what it has; its votes stay in any case.
result<void> adopt_copied_state(const std::filesystem::path& data_dir);

}  // namespace waggle
