// What was done (contract rest.md §9, auth.md §13): a tenant reads its own records, an operator all.
#include <algorithm>

#include "actors/cluster/cluster_audit.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"
#include "net/rest/audit_trail.hpp"

namespace waggle::rest {
namespace {
constexpr std::size_t entries_default = 200;
constexpr std::int64_t left_for_answer_us = 100'000;

/// A time under either of two names; "" when there is none.
result<std::string> time_of(const http_request& http, std::string_view name, std::string_view alias) {
  const auto first = http.parameter(name), second = http.parameter(alias);
  if (first && second && *first != *second) return failure::validation(alias, "contradicts " + std::string(name));
  if (!first && !second) return std::string();
  auto time = read_audit_time(first ? *first : *second);
  if (!time) return failure::validation(first ? name : alias, "must be a time such as 2026-01-31 or 2026-01-31T12:00:00Z");
  return std::move(*time);
}

/// Whose records: a tenant's are its own. Another's are not there for it.
result<std::string> tenant_of(audit_context& c) {
  const auto text = c.http().parameter("tenant_id");
  tenant_id asked;
  if (text && !parse_uuid(*text, asked.bytes)) return failure(ec::invalid_user_id);
  if (c.who->may.operator_scope) return text ? to_string(asked) : std::string();
  if (!c.who->tenant) return failure(ec::tenant_required);
  if (text && asked != *c.who->tenant) return failure(ec::tenant_not_found);
  return to_string(*c.who->tenant);
}

result<audit_query> query_of(audit_context& c) {
  auto tenant = tenant_of(c);
  if (!tenant) return tenant.error();
  auto from = time_of(c.http(), "from", "since");
  if (!from) return from.error();
  auto to = time_of(c.http(), "to", "until");
  if (!to) return to.error();
  audit_query query;
  query.only_tenant = std::move(*tenant);
  query.as_operator = c.who->may.operator_scope;
  query.actor = c.http().parameter("actor").value_or("");
  query.action = c.http().parameter("action").value_or("");
  query.from = std::move(*from);
  query.to = std::move(*to);
  return query;
}

http_response page(const cluster_audit::answer& read, const std::string& cursor) {
  std::string out;
  json_writer w(out);
  w.begin_object().key("entries").begin_array();
  for (const auto& entry : read.found.entries) w.raw(entry);
  w.end_array().member("total", read.found.entries.size());
  if (read.silent > 0) w.member("complete", false);
  if (!cursor.empty()) w.member("next_cursor", cursor);
  w.end_object();
  return json_response(std::move(out));
}

}  // namespace

answer read_audit(audit_context& c) {
  if (!c.audit) co_return failure(ec::route_not_found, "This route needs audit.enabled");
  if (c.who->scopes) co_return failure(ec::forbidden, "A key that is limited to some collections can't read the audit log");
  auto query = query_of(c);
  if (!query) co_return query.error();
  const auto limit = query_number(c.http(), "limit", entries_default, 1);
  if (!limit) co_return limit.error();
  const auto most = std::min<std::size_t>(*limit, limits::list_page_items_max);
  // A cursor is its reader's: of another tenant it is no cursor.
  const std::string reader = query->as_operator ? "operator" : query->only_tenant;
  audit_places from;
  if (const auto cursor = c.http().parameter("cursor")) {
    auto places = unseal_places(*cursor, reader, c.audit->cursor_key());
    if (!places) co_return failure::validation("cursor", "must be a next_cursor that this route returned since the node last started");
    from = std::move(*places);
  }
  const auto until_us = c.http().deadline_steady_us - left_for_answer_us;
  const auto read = co_await c.audit_records->read(std::move(*query), std::move(from), most, until_us);
  if (!read) co_return read.error();
  co_return page(*read, read->found.more ? seal_places(read->found.next, reader, c.audit->cursor_key()) : std::string());
}

}  // namespace waggle::rest
