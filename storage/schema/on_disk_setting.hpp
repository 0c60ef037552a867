#pragma once
// Whether a collection asks to be on disk (ADR 0122). The `params` of its notes hold Qdrant's `on_disk` and `memory`
// for each vector, and one vector that asks decides for all. Pure; any thread.
#include <map>
#include <string>

#include "base/json.hpp"

namespace waggle {

bool asks_for_disk(const json_value& params);
/// For the whole collection, in the place of what single vectors have asked for. The values are JSON.
void set_on_disk(std::map<std::string, std::string>& params, bool on_disk);

}  // namespace waggle
