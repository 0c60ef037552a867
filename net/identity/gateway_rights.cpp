#include "net/identity/gateway_rights.hpp"

#include <algorithm>
#include <array>
#include <cstddef>
#include <memory>
#include <string>
#include <vector>

#include "net/identity/authenticator.hpp"

namespace waggle {
namespace {

constexpr auto credential_functions = std::to_array<std::string_view>({
    "auth.accounts.settle",
    "auth.keys.create",
    "auth.keys.rotate",
    "auth.keys.update",
    "auth.users.create",
    "auth.users.password",
});

/// Also a misspelling of the two headers, such as `x-hivehub-permissions`.
bool is_meant_to_narrow(const http_header_view& header) {
  constexpr auto beginnings = std::to_array<std::string_view>({"x-hivehub-perm", "x-hivehub-func", "x-hivehub-allow"});
  return std::ranges::any_of(beginnings, [&header](std::string_view beginning) {
    return equals_ignoring_case(header.name.substr(0, beginning.size()), beginning);
  });
}

result<void> check_header_names(const http_request& request) {
  for (const auto& header : request.headers)
    if (is_meant_to_narrow(header) && !equals_ignoring_case(header.name, permission_header) &&
        !equals_ignoring_case(header.name, functions_header))
      return failure::validation(header.name, "is unknown; send x-hivehub-permission or x-hivehub-functions");
  return {};
}

std::string_view without_blanks(std::string_view text) {
  text.remove_prefix(std::min(text.find_first_not_of(" \t"), text.size()));
  return text.substr(0, text.find_last_not_of(" \t") + 1);
}

}  // namespace

result<principal_ptr> gateway_rights::narrow(principal_ptr who, const http_request& request) const {
  if (std::ranges::none_of(request.headers, is_meant_to_narrow)) return who;
  if (const auto named = check_header_names(request); !named) return named.error();
  const auto level = single_header(request, permission_header), functions = single_header(request, functions_header);
  if (!level) return level.error();
  if (!functions) return functions.error();
  if (who->kind != principal_kind::service)
    return failure::validation(*level ? permission_header : functions_header,
                               "narrows only a service request; restrict the key instead");
  auto narrowed = std::make_shared<principal>(*who);
  if (*level) {
    // One level, not a list: a proxy that appends its value to a client's must not widen it.
    const auto one = parse_hub_permission(**level);
    if (!one) return failure::validation(permission_header, "must be one of ADMIN, READ_WRITE, READ_ONLY and MCP");
    narrowed->may.permissions = permission_set{*one};
  }
  if (*functions) {
    auto list = read_functions(**functions);
    if (!list) return list.error();
    narrowed->may.functions = std::move(*list);
  }
  return principal_ptr(std::move(narrowed));
}

result<function_list> gateway_rights::read_functions(std::string_view list) const {
  constexpr std::size_t name_bytes_max = 128;
  const auto is_visible = [](char c) { return c > ' ' && c <= '~'; };
  std::vector<std::string> names;
  for (std::size_t begin = 0; begin <= list.size();) {
    const auto end = std::min(list.find(',', begin), list.size());
    const auto name = without_blanks(list.substr(begin, end - begin));
    if (name.empty() || name.size() > name_bytes_max || !std::ranges::all_of(name, is_visible))
      return failure::validation(functions_header, "must be names of functions, separated by commas");
    if (const auto why = known_.objection_to(name)) return failure::validation(functions_header, *why);
    names.emplace_back(name);
    begin = end + 1;
  }
  return function_list(std::move(names));
}

result<void> gateway_rights::authorize(const principal& who, std::string_view function) const {
  if (who.kind != principal_kind::service || may_obtain_credentials_ ||
      std::ranges::count(credential_functions, function) == 0)
    return {};
  return failure(ec::forbidden,
                 "A service request cannot create or change keys and users; log in as an operator, or set "
                 "hub.inbound.allow_key_creation");
}

}  // namespace waggle
