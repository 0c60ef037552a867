#pragma once
// Forward declarations of the key-value store, for headers that only pass it on (ADR 0108).
#include <string_view>

#include "base/function_ref.hpp"

namespace waggle {

class kv_snapshot;
class kv_store;

/// Called for each key of a scan. False stops it.
using kv_visitor = function_ref<bool(std::string_view key, std::string_view value)>;

}  // namespace waggle
