// Names this node's settings that have a safer value, for `wagglectl doctor`.
#include <array>

#include "base/text_out.hpp"
#include "config/settings.hpp"
#include "net/admin/handlers.hpp"

namespace waggle::rest {
namespace {

struct setting_risk {
  bool applies = false;
  std::string_view key, risk, remedy;
};

auto risks_of(const settings& config) {
  const auto& inbound = config.inbound;
  const bool hub = config.hub.enabled;
  const bool signs = !inbound.signing_secrets.empty();
  const bool other_proof = !inbound.every_request_signed && (!inbound.secrets.empty() || inbound.allow_literal_true);
  return std::to_array<setting_risk>({
      {hub && signs && inbound.accept_v1, "hub.signing.accept_v1",
       "version 1 signatures cover neither the user nor the query",
       "set it to false once HiveHub signs with version 2"},
      {hub && other_proof && signs && inbound.accept_unsigned, "hub.signing.accept_unsigned",
       "hub.signing.required: service accepts unsigned service requests that have another proof",
       "set it to false once HiveHub signs every service request"},
      {hub && other_proof && !signs, "hub.signing.secrets",
       "it is unset, so hub.signing.required: service requires no signature",
       "if HiveHub can sign, set it and hub.signing.accept_unsigned: false"},
      {hub && !config.hub.sdk && !config.hub.get_quota_path.empty() && config.hub.entitlement.public_key.empty(),
       "hub.entitlement.public_key", "it is unset, so quota leases are not verified",
       "set it if HiveHub signs its leases"},
      {(hub || config.auth.enabled) && config.mcp.enabled && config.mcp.graph_writes, "mcp.graph_writes",
       "every MCP key can write to the graph", "set it to false, and give READ_WRITE keys to agents that must write"},
  });
}

}  // namespace

answer unsafe_settings(identity_context& c) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("unsafe_settings").begin_array();
  for (const auto& one : risks_of(c.node_config))
    if (one.applies)
      w.begin_object().member("key", one.key).member("risk", one.risk).member("remedy", one.remedy).end_object();
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
