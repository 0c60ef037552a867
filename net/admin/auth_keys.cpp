// Local API keys (contract rest.md §9).
#include <algorithm>

#include "auth/function_names.hpp"
#include "base/clock.hpp"
#include "net/admin/auth_wire.hpp"
#include "net/admin/handlers.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::rest {
namespace {
std::int64_t now_s() { return system_clock().unix_ms() / 1000; }

http_response key_answer(const live_key& key) {
  std::string out;
  json_writer w(out);
  write_key(w, key, now_s());
  return json_response(std::move(out));
}

/// Each name or group that the body lists must cover a function of a route or an MCP tool.
void check_function_names(const identity_context& c, decoder& d, const wanted_grant& grant) {
  if (d.failed() || !grant.functions || d.root()["allowed_functions"].missing()) return;
  auto known = c.tool_functions();
  for (const auto& one : c.routes.table().all()) known.push_back(one.function);
  const function_names functions(std::move(known));
  for (const auto& name : *grant.functions)
    if (const auto why = functions.objection_to(name)) return d.refuse("allowed_functions", *why);
}
}  // namespace

answer auth_create_key(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  auto wanted = read_key_request(d);
  check_function_names(c, d, wanted.grant);
  if (d.failed()) co_return d.fault();
  const auto made = co_await c.identity->keys().create(*c.who, std::move(wanted));
  if (!made) co_return made.error();
  const auto& record = made->key->record;
  std::string out;
  json_writer w(out);
  w.begin_object().member("api_key", made->text).member("id", made->key->id).member("name", record.name);
  write_grant(w, record.grant);
  write_key_limits(w, record.own_limits);
  if (record.tenant) w.member("tenant_id", to_string(*record.tenant));
  write_seconds(w, "expires_at", record.expires_at);
  w.member("warning", "Keep this key: it is shown once and stored nowhere").end_object();
  co_return json_response(std::move(out));
}

answer auth_list_keys(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  std::string out;
  json_writer w(out);
  w.begin_object().key("keys").begin_array();
  for (const auto& key : c.identity->keys().list(*c.who)) write_key(w, *key, now_s());
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

answer auth_key_usage(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  const auto window = query_number(c.http(), "window", 7, 1);
  if (!window) co_return window.error();
  if (*window > key_usage::days_max)
    co_return failure::validation("window", "must be at most " + std::to_string(key_usage::days_max) + ", the days for which usage is kept");
  const auto key = c.identity->keys().find(*c.who, c.scope.path_value(0));
  if (!key) co_return key.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("key");
  write_key(w, **key, now_s());
  w.key("buckets").begin_array();
  std::uint64_t total = 0;
  constexpr std::int64_t day_ms = 86'400'000;
  constexpr std::size_t date_bytes = 10;
  for (const auto& day : (*key)->usage->days(now_s(), *window)) {
    total += day.count;
    w.begin_object().member("date", format_rfc3339(day.day * day_ms).substr(0, date_bytes));
    w.member("count", day.count).end_object();
  }
  w.end_array().member("window_total", total).end_object();
  co_return json_response(std::move(out));
}

answer auth_change_key(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  const auto key = c.identity->keys().find(*c.who, c.scope.path_value(0));
  if (!key) co_return key.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  auto wanted = read_grant(d, (*key)->record.grant);
  check_function_names(c, d, wanted);
  if (d.failed()) co_return d.fault();
  const auto changed = co_await c.identity->keys().change(*c.who, c.scope.path_value(0), std::move(wanted));
  if (!changed) co_return changed.error();
  co_return key_answer(**changed);
}

answer auth_rotate_key(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  const auto rotated = co_await c.identity->keys().rotate(*c.who, c.scope.path_value(0));
  if (!rotated) co_return rotated.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("old_key_id", c.scope.path_value(0))
      .member("new_key_id", rotated->fresh.key->id).member("new_token", rotated->fresh.text)
      .member("grace_until", rotated->grace_until);
  if (const auto& tenant = rotated->fresh.key->record.tenant) w.member("tenant_id", to_string(*tenant));
  w.end_object();
  co_return json_response(std::move(out));
}

answer auth_revoke_key(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  const auto done = co_await c.identity->keys().revoke(*c.who, c.scope.path_value(0));
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", "ok").member("message", "The key is revoked");
  if (const auto& tenant = done->front()->record.tenant) w.member("tenant_id", to_string(*tenant));
  w.key("also_revoked").begin_array();
  for (std::size_t i = 1; i < done->size(); ++i)
    w.begin_object().member("id", (*done)[i]->id).member("name", (*done)[i]->record.name).end_object();
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
