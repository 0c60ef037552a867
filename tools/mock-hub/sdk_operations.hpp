#pragma once
// The routes of HiveHub's SDK (--protocol sdk), with the types of the crate hivehub-internal-sdk 1.0.0. Pure.
#include "tools/mock-hub/operations.hpp"

namespace waggle::mock::sdk {

/// What the crate leaves open.
struct meanings {
  std::string graph_usage = "totals";   ///< or "increments", which are added, or "mixed": all but the bytes are
  std::string vector_usage = "totals";  ///< or "increments"
  std::string vector_limit = "user";    ///< or "collection"
  std::string projects = "any";         ///< or "checked": a `project_id` must be among a user's `projects`
};

std::optional<route_match> find_route(std::string_view method, std::string_view path);
bool is_operation(std::string_view name);
/// `call` has a route and the right service key. Throws `refusal`.
answer serve(hub_records& records, const request& call, unix_ms now, const meanings& meant);

}  // namespace waggle::mock::sdk
