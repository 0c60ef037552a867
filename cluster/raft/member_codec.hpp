#pragma once
// A group's members as C-raft holds them, and as the data of a log entry of type `change`. Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "cluster/raft/types.hpp"

struct raft_configuration;

namespace waggle {

/// False when an id or address is invalid or not unique. The caller closes `out` either way.
bool to_craft(const std::vector<raft_member>& members, raft_configuration& out);
/// Fails when there are none, or when `to_craft` does.
result<std::string> encode_members(const std::vector<raft_member>& members);
std::vector<raft_member> decode_members(std::string_view data);

}  // namespace waggle
