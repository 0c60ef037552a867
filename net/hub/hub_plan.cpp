#include "net/hub/hub_plan.hpp"

#include <cstddef>

#include "base/json.hpp"

namespace waggle {

std::optional<std::string> read_plan(std::string_view body) {
  constexpr std::size_t name_bytes_max = 64;
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return std::nullopt;
  const auto plan = (*root)["plan"].present() ? (*root)["plan"] : (*root)["quota"]["plan"];
  if (plan.is_null()) return "";
  if (!plan.is_string()) return std::nullopt;
  std::string name(plan.as_string().substr(0, name_bytes_max));
  for (char& c : name) {
    if (c >= 'A' && c <= 'Z')
      c = static_cast<char>(c - 'A' + 'a');
    else if ((c < 'a' || c > 'z') && (c < '0' || c > '9') && c != '-')
      c = '_';
  }
  return name;
}

}  // namespace waggle
