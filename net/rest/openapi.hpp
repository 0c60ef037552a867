#pragma once
// OpenAPI 3.1 of every served route and a page that shows it, both generated from the route table. Pure; any thread.
#include <string>
#include <string_view>

namespace waggle::rest {

class route_table;

std::string openapi_json(const route_table& table, std::string_view version);
/// `document`: where the other is, as seen from the page.
std::string openapi_page(const route_table& table, std::string_view version, std::string_view document);

}  // namespace waggle::rest
