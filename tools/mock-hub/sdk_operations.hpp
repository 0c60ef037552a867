#pragma once
// The routes of HiveHub's SDK (--protocol sdk), with the types of the crate hivehub-internal-sdk 1.0.0. Pure.
#include "tools/mock-hub/operations.hpp"

namespace waggle::mock::sdk {

std::optional<route_match> find_route(std::string_view method, std::string_view path);
bool is_operation(std::string_view name);
/// `call` has a route and the right service key. Throws `refusal`.
/// `graph_usage`: "totals" replace the figures, "increments" are added, and "mixed" adds all but the bytes.
answer serve(hub_records& records, const request& call, unix_ms now, std::string_view graph_usage);

}  // namespace waggle::mock::sdk
