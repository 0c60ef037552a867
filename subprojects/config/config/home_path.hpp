#pragma once
// Tilde expansion for paths that no shell has seen. Blocks on the file system and the user database; any thread.
#include <string>
#include <utility>
#include <vector>

#include "base/error.hpp"

namespace waggle {

/// Replaces a leading `~` or `~user` with that home directory. A path that exists as written stays as it is: release
/// 0.1.0 stored data under a directory named `~`, and such a node must not come up empty.
result<std::string> expand_home(const std::string& path,
                                const std::vector<std::pair<std::string, std::string>>& environment);

}  // namespace waggle
