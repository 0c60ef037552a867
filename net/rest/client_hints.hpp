#pragma once
// The only members that a native route accepts without reading them: other products' clients send them, and no result
// depends on them. Immutable; any thread.
#include <string>
#include <string_view>

#include "net/rest/request_shape.hpp"

namespace waggle::rest {

/// `name` is not declared in `shape`. `collection` is the one that the path names, or empty.
bool is_client_hint(std::string_view name, json_value value, const request_shape& shape, std::string_view collection);

/// The text of `json` with each declared member that is spelled in camelCase, as Vectorizer's C# SDK spells some,
/// under its own name. Payloads stay as they are.
std::string with_snake_case(json_value json, const request_shape& shape);

}  // namespace waggle::rest
