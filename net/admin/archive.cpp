#include "net/admin/archive.hpp"

#include "actors/archive/archive_service.hpp"
#include "base/datetime.hpp"
#include "base/text_out.hpp"

namespace waggle::rest {
namespace {
void write_text_or_null(json_writer& w, std::string_view name, const std::string& text) {
  if (text.empty())
    w.key(name).null();
  else
    w.member(name, text);
}

http_response archive_status(const archive_service& archive) {
  const auto now = archive.describe();
  std::string out;
  json_writer w(out);
  w.begin_object().member("state", now.state).member("age_seconds", now.age_seconds);
  write_text_or_null(w, "location", now.location);
  write_text_or_null(w, "problem", now.problem);
  write_text_or_null(w, "earliest", now.earliest_ms ? format_rfc3339(*now.earliest_ms) : "");
  w.key("restore");
  if (const auto& restore = now.restore) {
    w.begin_object().member("running", restore->now != archive_restore::phase::done || now.tenants_left != 0);
    write_text_or_null(w, "at", restore->at_ms == newest_time ? "" : format_rfc3339(restore->at_ms));
    w.member("tenants_left", now.tenants_left).member("damaged_objects", restore->damaged).key("failed").begin_array();
    for (const auto& [tenant, error] : now.failed)
      w.begin_object().member("tenant_id", to_string(tenant)).member("error", error).end_object();
    w.end_array().end_object();
  } else {
    w.null();
  }
  w.end_object();
  return json_response(std::move(out));
}

answer show_archive(archive_route_context& c) { co_return archive_status(c.archive); }

answer restore_from_archive(archive_route_context& c) {
  constexpr bool may_be_empty = true;
  const auto body = co_await read_body(c, may_be_empty);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto at = d.optional_text({"at"});
  const auto time = at ? parse_instant(*at) : std::nullopt;
  if (at && !time) d.refuse("at", "must be a time like 2026-11-21T08:30:00Z");
  std::optional<tenant_id> tenant;
  if (const auto text = d.optional_text({"tenant_id"}); text && !parse_uuid(*text, tenant.emplace().bytes))
    d.refuse("tenant_id", "must be a UUID");
  if (d.failed()) co_return d.fault();
  const auto at_ms = time ? time->unix_ms() : newest_time;
  if (const auto begun = co_await c.archive.restore(tenant, at_ms); !begun) co_return begun.error();
  co_return archive_status(c.archive);
}

answer claim_archive(archive_route_context& c) {
  if (const auto claimed = co_await c.archive.claim(); !claimed) co_return claimed.error();
  co_return archive_status(c.archive);
}

answer read_archived_audit(archive_route_context& c) {
  auto after = std::string(audit_folder).append(c.http().parameter("after").value_or(""));
  if (after.find_first_not_of("0123456789abcdef-/", audit_folder.size()) != std::string::npos)
    co_return failure::validation("after", "must be a day like 2026-11-21, or the `next` of an answer");
  const auto pieces = co_await c.archive.read_audit(std::move(after));
  if (!pieces) co_return pieces.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("pieces").begin_array();
  for (const auto& [name, text] : *pieces) {
    w.begin_object().member("log", name.log).member("day", name.day).member("offset", name.offset);
    write_text_or_null(w, "text", text);
    w.end_object();
  }
  w.end_array();
  write_text_or_null(w, "next", pieces->empty() ? "" : pieces->back().name.text().substr(audit_folder.size()));
  w.end_object();
  co_return json_response(std::move(out));
}
}  // namespace

// NOLINTNEXTLINE(bugprone-throwing-static-initialization): constinit runs it at compile time
constinit const route_group<archive_route_context> archive_routes = {
    {"GET", "/cluster/archive", needs::node_operator, "archive.status", show_archive,
     "Show the state of the archive, and of a restore from it", ""},
    {"POST", "/cluster/archive/restore", needs::node_operator, "archive.restore", restore_from_archive,
     "Restore an empty cluster from the archive", R"({"at":"2026-11-21T08:30:00Z"})"},
    {"POST", "/cluster/archive/claim", needs::node_operator, "archive.claim", claim_archive,
     "Take the archive over from another cluster, without restoring it", ""},
    {"GET", "/cluster/archive/audit", needs::node_operator, "archive.audit", read_archived_audit,
     "Read the archived audit logs of all nodes", ""},
};

}  // namespace waggle::rest
