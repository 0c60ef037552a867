#include "storage/audit/audit_entry.hpp"

#include <initializer_list>

#include "base/datetime.hpp"
#include "base/text_out.hpp"

namespace waggle {
namespace {

std::string_view text_of(json_value value) { return value.is_string() ? value.as_string() : std::string_view(); }

/// Who acts for a tenant is named to it, but with nothing of the credential.
struct shown_actor {
  std::string_view kind, id, key_prefix;
  bool from_outside = false;
};

shown_actor actor_of(json_value record, const audit_query& query) {
  const auto actor = record["actor"];
  shown_actor shown{text_of(actor["kind"]), text_of(actor["id"]), text_of(actor["key_prefix"]), false};
  if (query.as_operator || !record["on_behalf_of"].present()) return shown;
  shown.from_outside = true;
  shown.key_prefix = {};
  return shown;
}

/// An operator's action has a name such as `tenant.suspend` in place of its class's word.
bool is_action(json_value record, std::string_view asked) {
  const auto action = text_of(record["action"]), function = text_of(record["function"]);
  if (asked == action || asked == function || asked == text_of(record["event"])) return true;
  if (asked == "delete")
    return text_of(record["method"]) == "DELETE" || function.starts_with("delete_") || function == "tenant.cleanup";
  const auto dot = action.rfind('.');
  return dot != action.npos && (asked == action.substr(dot + 1) || asked == "administer");
}

bool is_asked_for(json_value record, const shown_actor& actor, const audit_query& query) {
  if (!query.only_tenant.empty() && text_of(record["tenant_id"]) != query.only_tenant) return false;
  const auto at = text_of(record["ts"]);
  const auto time = at.substr(0, at.find('Z'));
  if (time < query.from || (!query.to.empty() && time >= query.to)) return false;
  if (!query.actor.empty() && query.actor != actor.id && query.actor != actor.kind) return false;
  return query.action.empty() || is_action(record, query.action);
}

/// Members of the record, under their own names, where it has them.
void write_members(json_writer& w, json_value record, std::initializer_list<std::string_view> names) {
  for (const auto name : names)
    if (const auto value = record[name]; value.present()) w.member_raw(name, value.to_text());
}

}  // namespace

std::optional<std::string> read_audit_time(std::string_view text) {
  const auto at = parse_instant(text, text.find(':') != text.npos);  // Only a day may lack its offset.
  if (!at) return std::nullopt;
  auto time = format_rfc3339(at->unix_ms());
  time.pop_back();
  return time;
}

audit_line_filter::audit_line_filter(const audit_query& query) {
  if (!query.only_tenant.empty()) tenant_member_ = R"("tenant_id":")" + query.only_tenant + "\"";
}

bool audit_line_filter::may_be_asked_for(std::string_view line) const { return line.find(tenant_member_) != line.npos; }

std::optional<std::string> audit_entry(json_value record, const audit_query& query) {
  // The chain's records about itself are nobody's doing.
  if (!record["actor"].is_object()) return std::nullopt;
  const auto actor = actor_of(record, query);
  if (!is_asked_for(record, actor, query)) return std::nullopt;
  std::string out;
  json_writer w(out);
  w.begin_object().member("at", text_of(record["ts"])).key("actor").begin_object().member("kind", actor.kind);
  w.member("id", actor.id).member("key_prefix", actor.key_prefix).end_object();
  write_members(w, record, {"action", "target", "event", "function", "class", "tenant_id", "on_behalf_of", "protocol", "method",
                            "route", "status", "result", "reason", "correlation_id", "duration_ms"});
  if (!actor.from_outside) write_members(w, record, {"client_ip", "user_agent"});
  if (query.as_operator) write_members(w, record, {"node_id", "seq", "hash"});
  w.end_object();
  return out;
}

}  // namespace waggle
