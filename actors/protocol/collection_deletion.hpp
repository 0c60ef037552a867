#pragma once
// Who deletes an alias hardly means the collection behind it. Pure; any thread.
#include <string>

#include "actors/protocol/messages.hpp"
#include "actors/protocol/write_command.hpp"

namespace waggle {

inline bool deletes_collection(const write_command& command) {
  return !command.ops.empty() && std::holds_alternative<delete_collection_op>(command.ops.back());
}

inline failure is_an_alias(const std::string& alias, const std::string& collection) {
  return failure(ec::conflict, "'" + alias + "' is an alias of collection '" + collection + "': delete the alias, or the collection by its own name");
}

}  // namespace waggle
