#pragma once
// The API's error for a `query_error`. Pure; any thread.
#include <cstdint>
#include <string_view>

#include "base/error.hpp"
#include "graph_query/error.hpp"

namespace waggle::ops {

enum class query_phase : std::uint8_t { compile, runtime };

/// `text` is the statement; without one, a wrong value is a VALIDATION_ERROR.
failure failure_of(const graph_query::query_error& error, std::string_view text, query_phase phase);

}  // namespace waggle::ops
