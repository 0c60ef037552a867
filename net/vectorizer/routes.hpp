#pragma once
// The routes below /vectorizer, for Vectorizer's Python, Go and Rust SDKs (ADR 0078).
#include "net/rest/handlers.hpp"

namespace waggle::vectorizer {

void add_routes(rest::route_table& table, const rest::server_route_services& server);

}  // namespace waggle::vectorizer
