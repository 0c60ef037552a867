#include "actors/runtime/request_cost.hpp"

#include <algorithm>
#include <array>

#include "actors/runtime/types.hpp"

namespace waggle {
namespace {

/// Its handler only decodes and plans. Whatever grows with the data or the answer is a job of the tenant.
struct interactive_function {
  std::string_view name;
  std::size_t light_bytes_max, moderate_bytes_max;
};

constexpr std::size_t kib = 1024;
constexpr auto interactive_functions = std::to_array<interactive_function>({
    {"search", 8 * kib, 64 * kib},
    {"search_hybrid", 2 * kib, 32 * kib},
    {"execute_cypher", 2 * kib, 32 * kib},
    {"insert_vectors", 2 * kib, 32 * kib},
    {"insert_text", 0, 8 * kib},
    {"update_vector", 2 * kib, 32 * kib},
    {"delete_vector", 256, 2 * kib},
    {"get_vector", 128, 256},  // a longer body lists many points
    {"health", kib, kib},
    {"transcode", 2 * kib, 16 * kib},
});

}  // namespace

handler_cost cost_of_handler(std::string_view function, std::size_t input_bytes) {
  if (input_bytes > large_input_bytes) return handler_cost::huge;
  const auto* found = std::ranges::find(interactive_functions, function, &interactive_function::name);
  if (found == interactive_functions.end() || input_bytes > found->moderate_bytes_max) return handler_cost::heavy;
  return input_bytes > found->light_bytes_max ? handler_cost::moderate : handler_cost::light;
}

}  // namespace waggle
