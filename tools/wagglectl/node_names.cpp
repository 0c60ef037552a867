#include "tools/wagglectl/node_names.hpp"

#include "tools/wagglectl/console.hpp"
#include "tools/wagglectl/json_access.hpp"

namespace waggle::ctl {

outcome<std::string> resolve_node(node_api& api, const std::string& name_or_number) {
  if (name_or_number.find_first_not_of("0123456789") == std::string::npos) return name_or_number;
  const auto root = api.get("/cluster/nodes");
  if (!root) return root.error();
  const auto nodes = (*root)["nodes"];
  if (!nodes.is_array()) return command_failure(exit_code::failed, "The node's answer has no list of nodes");
  std::string numbers;
  int matches = 0;
  for (const auto element : nodes.as_array()) {
    const json_value node(element);
    if (text_of(node["name"]) != name_or_number) continue;
    numbers.append(matches++ > 0 ? ", " : "").append(text_of(node["id"]));
  }
  if (matches == 1) return numbers;
  const auto name = "'" + printable(name_or_number) + "'";
  if (matches == 0)
    return command_failure(exit_code::not_found, "No node is named " + name,
                           "`wagglectl members` lists the names and numbers");
  return command_failure(exit_code::usage, "Several nodes are named " + name + ": " + printable(numbers),
                         "give the node's number");
}

}  // namespace waggle::ctl
