#include "actors/identity/key_scopes.hpp"

#include <algorithm>

namespace waggle {
namespace {

bool words_include(const std::vector<std::string>& held, const std::string& word) {
  principal holder;
  holder.may = rights_of_words(held);
  return may_grant(holder, {{word}, std::nullopt, std::nullopt}, true).has_value();
}

bool bounds_scopes(const wanted_grant& grant) {
  return !rights_of_words(grant.permissions).permissions.only(permission::mcp);
}

}  // namespace

result<void> check_scopes(const wanted_grant& grant) {
  if (!grant.scopes || !bounds_scopes(grant)) return {};
  for (const auto& scope : *grant.scopes)
    for (const auto& word : scope.permissions)
      if (!words_include(grant.permissions, word))
        return failure::validation("scopes",
                                   "gives '" + word + "' on collection '" + scope.collection +
                                       "', which the key's permissions lack; add it there, or remove it here");
  return {};
}

void cover_scopes(wanted_grant& grant) {
  if (!grant.scopes || !bounds_scopes(grant)) return;
  for (const auto& scope : *grant.scopes)
    for (const auto& word : scope.permissions)
      if (!words_include(grant.permissions, word)) grant.permissions.push_back(word);
}

void narrow_scopes(wanted_grant& grant) {
  if (!grant.scopes || !bounds_scopes(grant)) return;
  const auto is_held = [&grant](const std::string& word) { return words_include(grant.permissions, word); };
  for (auto& scope : *grant.scopes) {
    if (std::ranges::all_of(scope.permissions, is_held)) continue;
    std::vector<std::string> kept{"read", "write", "delete"};
    std::erase_if(kept, [&](const auto& word) { return !is_held(word) || !words_include(scope.permissions, word); });
    scope.permissions = std::move(kept);
  }
  std::erase_if(*grant.scopes, [](const auto& scope) { return scope.permissions.empty(); });
}

}  // namespace waggle
