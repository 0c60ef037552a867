#include "net/identity/credentials.hpp"

#include <algorithm>

namespace waggle {
namespace {
/// `Bearer <key>`, or the key alone.
std::string_view authorization_key(std::string_view value) {
  const auto space = value.find(' ');
  if (space == value.npos) return value;
  if (!equals_ignoring_case(value.substr(0, space), "bearer")) return {};
  value.remove_prefix(std::min(value.find_first_not_of(' ', space), value.size()));
  return value.find(' ') == value.npos ? value : std::string_view{};
}
}  // namespace

result<std::optional<std::string_view>> find_key(const http_request& request, bool in_query) {
  std::optional<std::string_view> first;
  auto fault = ec::ok;
  const auto shown = [&](std::string_view key) {
    if (!first) first = key;
    if (fault == ec::ok) fault = key.empty() ? ec::auth_invalid_format : key != *first ? ec::bad_request : ec::ok;
  };
  for (const auto& [name, value] : request.headers) {
    if (equals_ignoring_case(name, "authorization")) shown(authorization_key(value));
    if (equals_ignoring_case(name, "x-api-key") || equals_ignoring_case(name, "api-key")) shown(value);
  }
  if (in_query)
    for (const auto& parameter : request.parameters)
      if (parameter.name == "api_key") shown(parameter.value);
  if (fault == ec::bad_request) return failure(fault, "The request carries two different keys");
  if (fault != ec::ok) return failure(fault);
  return first;
}

}  // namespace waggle
