#pragma once
// What a request says about the cost of its handler, by its function and its size (ADR 0120). Pure; any thread.
#include <cstddef>
#include <cstdint>
#include <string_view>

namespace waggle {

enum class handler_cost : std::uint8_t {
  light,     ///< less than queueing it would cost
  moderate,  ///< a worker's turn
  heavy,     ///< more, or not bounded by its input
  huge,      ///< too much for a worker even without neighbours
};

/// A function that is not listed as interactive is heavy, so no new route can delay other tenants by omission.
handler_cost cost_of_handler(std::string_view function, std::size_t input_bytes);

}  // namespace waggle
