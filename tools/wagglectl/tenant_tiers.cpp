#include "tools/wagglectl/tenant_tiers.hpp"

#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
std::string size_or_dash(json_value value) {
  std::uint64_t bytes = 0;
  return value.get_uint64(bytes) && bytes != 0 ? format_bytes(bytes) : "-";
}

outcome<exit_code> print_tiers(command_context& context, json_value root) {
  if (!root["collections"].is_array())
    return command_failure(exit_code::failed, "The node's answer has no list of collections");
  if (context.json()) {
    context.io.out << root.to_text() << '\n';
    return exit_code::ok;
  }
  std::vector<std::vector<std::string>> rows;
  for (const auto item : root["collections"].as_array()) {
    const json_value one(item);
    rows.push_back({shown(one["name"]), shown(one["tier"]), shown(one["vectors"]), size_or_dash(one["storage_bytes"]),
                    size_or_dash(one["object_bytes"]), shown(one["reason"])});
  }
  print_table(context.io.out, {"COLLECTION", "TIER", "VECTORS", "STORAGE", "OBJECT", "STAYS ON DISK"}, rows);
  return exit_code::ok;
}
}  // namespace

outcome<exit_code> run_tenant_tiers(command_context& context, const std::string& tenant, const std::string& what) {
  const auto route = "/hub/tenant/" + encode_segment(tenant) + "/" + what;
  while (true) {
    auto api = context.api();
    const auto root = what == "tiers" ? api.get(route) : api.post(route, "");
    if (!root) return root.error();
    const auto done = (*root)["done"];
    if (!done.is_bool() || done.as_bool()) return print_tiers(context, *root);
  }
}

}  // namespace waggle::ctl
