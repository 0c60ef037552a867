#include "auth/function_names.hpp"

#include <algorithm>
#include <utility>

#include "auth/permissions.hpp"
#include "base/nearest_name.hpp"

namespace waggle {

function_names::function_names(std::vector<std::string_view> names) : sorted_(std::move(names)) {
  std::ranges::sort(sorted_);
  sorted_.erase(std::ranges::unique(sorted_).begin(), sorted_.end());
}

std::optional<std::string> function_names::objection_to(std::string_view name) const {
  const auto first = std::ranges::lower_bound(sorted_, name.ends_with(".*") ? name.substr(0, name.size() - 1) : name);
  if (first != sorted_.end() && function_list({std::string(name)}).allows(*first)) return std::nullopt;
  const std::string nearest(nearest_name(name, sorted_));
  const auto hint = nearest.empty() ? "see x-waggle-function in /openapi.json" : "did you mean '" + nearest + "'?";
  return "'" + std::string(name) + "' is not a function of this node; " + hint;
}

}  // namespace waggle
