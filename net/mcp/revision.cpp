#include "net/mcp/revision.hpp"

#include <algorithm>

#include "base/crypto.hpp"
#include "base/text_out.hpp"

namespace waggle::mcp {
namespace {
constexpr std::string_view version_key = "io.modelcontextprotocol/protocolVersion";
constexpr std::string_view capabilities_key = "io.modelcontextprotocol/clientCapabilities";
constexpr std::string_view version_header = "MCP-Protocol-Version";

rpc_error refused(rpc_code code, std::string message, std::string_view name) {
  return {code, std::move(message), "\"code\":\"" + std::string(name) + "\"", 400};
}
rpc_error mismatch(std::string_view header) {
  return refused(rpc_code::header_mismatch, "Header mismatch: " + std::string(header) + " does not match the body", "BAD_REQUEST");
}

/// A header whose text is no visible ASCII comes as =?base64?…?=.
std::string decoded(std::string_view header) {
  constexpr std::string_view prefix = "=?base64?", suffix = "?=";
  if (!header.starts_with(prefix) || !header.ends_with(suffix) || header.size() < prefix.size() + suffix.size())
    return std::string(header);
  header.remove_prefix(prefix.size());
  header.remove_suffix(suffix.size());
  return base64_decode(header).value_or("");
}

rpc_error unsupported(std::string_view requested) {
  auto e = refused(rpc_code::unsupported_version, "Unsupported protocol version", "BAD_REQUEST");
  std::string members;
  json_writer w(members);
  w.begin_object().key("supported").begin_array().value(stateless_revision);
  for (const auto one : session_revisions) w.value(one);
  w.end_array().member("requested", requested).end_object();
  e.data += "," + members.substr(1, members.size() - 2);
  return e;
}

/// What Mcp-Name repeats of the body, if anything.
json_value named_by(const message& m) {
  if (m.method == "tools/call" || m.method == "prompts/get") return m.params["name"];
  return m.method == "resources/read" ? m.params["uri"] : json_value{};
}
}  // namespace

bool seems_stateless(const http_request& http) { return http.header(version_header) == stateless_revision; }

bool is_stateless(const http_request& http, const json_value& message) {
  return seems_stateless(http) || message["params"]["_meta"][version_key].present();
}

boost::system::result<revision, rpc_error> read_stateless(const http_request& http, const message& m) {
  const auto meta = m.params["_meta"];
  const auto version = meta[version_key];
  if (!version.is_string() || !meta[capabilities_key].is_object())
    return refused(rpc_code::invalid_params,
                   "_meta must hold " + std::string(version_key) + " and " + std::string(capabilities_key), "VALIDATION_ERROR");
  const auto named = version.as_string();
  if (http.header(version_header) != named) return mismatch(version_header);
  if (named != stateless_revision) return unsupported(named);
  if (http.header("Mcp-Method") != m.method) return mismatch("Mcp-Method");
  if (const auto name = named_by(m); name.is_string()) {
    const auto header = http.header("Mcp-Name");
    if (!header || decoded(*header) != name.as_string()) return mismatch("Mcp-Name");
  }
  return revision{stateless_revision};
}

std::optional<revision> find_session_revision(std::string_view name) {
  const auto it = std::find(session_revisions.begin(), session_revisions.end(), name);
  return it == session_revisions.end() ? std::nullopt : std::optional(revision{*it});
}

}  // namespace waggle::mcp
