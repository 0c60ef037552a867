#include "config/protections.hpp"

#include <algorithm>
#include <array>

#include "config/values.hpp"

namespace waggle {
namespace {

bool is_multi_tenant(const config& c) { return c.flag("hub.enabled") || c.flag("cluster.enabled"); }

bool uses_hub(const config& c) { return is_multi_tenant(c) && c.text("cluster.trust") == "hub"; }

bool authenticates(const config& c) { return c.flag("auth.enabled") || is_multi_tenant(c); }

bool keeps_audit_log(const config& c) {
  const auto& audit = c.get("audit.enabled");
  return authenticates(c) && (!audit.set || audit.boolean);
}

struct protection {
  std::string_view prefix;  ///< of its keys
  std::string_view needs;   ///< a boolean key, or with `is_on` the words for that condition
  bool (*is_on)(const config&) = nullptr;
};

constexpr std::string_view any_authentication = "auth.enabled or multi-tenant mode";

// The first row that matches a key applies.
constexpr auto protections = std::to_array<protection>({
    {"server.tls.", "server.tls.enabled"},
    {"tenancy.encryption.", "tenancy.encryption.enabled"},
    {"security.ip.", "security.ip.enabled"},
    {"backup.cluster_every_hours", "backup.enabled"},
    {"backup.pitr.enabled", "backup.enabled"},
    {"backup.pitr.", "backup.pitr.enabled"},
    {"auth.", any_authentication, authenticates},
    {"audit.enabled", any_authentication, authenticates},
    {"audit.", "auth.enabled or multi-tenant mode, without audit.enabled: false", keeps_audit_log},
    // A node that authenticates without HiveHub refuses every service request, so these leave nothing open there.
    {"hub.inbound.", "hub.enabled", authenticates},
    {"hub.signing.", "hub.enabled", authenticates},
    {"hub.entitlement.", "hub.enabled", authenticates},
    {"mcp.rate_limits.", "multi-tenant mode", is_multi_tenant},
    {"rate_limiting.default_", "multi-tenant mode", is_multi_tenant},
    {"plans.", "HiveHub, which names each tenant's plan", uses_hub},
});

/// Whether a value asks for something that the default does not give.
bool asks_for_something(const key_spec& key, const config_value& value) {
  if (!value.set || value == default_value(key)) return false;
  switch (key.kind) {
    case value_kind::boolean: return value.boolean || key.fallback == "true";
    // A directory promises nothing, and `--check-config` prints its default expanded.
    case value_kind::text: return !value.text.empty() && !key.fallback.starts_with("{data_dir}");
    case value_kind::text_list:
    case value_kind::secret_list: return !value.list.empty();
    default: return true;
  }
}

}  // namespace

std::map<std::string_view, config_value> allowlist_defaults(const config& merged) {
  std::map<std::string_view, config_value> values;
  if (merged.list("security.ip.global_allowlist").empty()) return values;
  const auto set = [&](std::string_view path, std::string_view text) {
    const auto& key = *find_config_key(path);
    if (merged.origin(path).layer == config_layer::standard)
      values[key.path] = read_value(key, from_flat_text(key, text)).value();
  };
  set("security.ip.default_policy", "deny");
  set("security.ip.allow_private", "false");
  return values;
}

std::vector<idle_setting> settings_without_switch(const config& merged) {
  std::vector<idle_setting> idle;
  for (const auto& key : merged.keys()) {
    if (merged.origin(key.path).layer == config_layer::standard || !asks_for_something(*key.spec, merged.get(key.path)))
      continue;
    const auto* row =
        std::ranges::find_if(protections, [&key](const protection& one) { return key.path.starts_with(one.prefix); });
    if (row == protections.end()) continue;
    if (!(row->is_on != nullptr ? row->is_on(merged) : merged.flag(row->needs))) idle.push_back({key.path, row->needs});
  }
  return idle;
}

}  // namespace waggle
