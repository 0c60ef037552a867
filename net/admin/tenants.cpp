// What operators do with whole tenants, and HiveHub's news of them (contract tenancy.md §5, §8, hub.md §8).
#include <algorithm>

#include "actors/client/tenant_roll.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/tenancy/hub_events.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "base/clock.hpp"
#include "base/text_out.hpp"
#include "config/settings.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/quota_override.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/http/target.hpp"
#include "net/http/types.hpp"
#include "net/rest/node_lines.hpp"
#include "net/rest/node_state.hpp"
#include "storage/audit/audit_key.hpp"

namespace waggle::rest {
namespace {

result<tenant_id> tenant_of_path(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) return failure(ec::cluster_mode_disabled);
  return read_tenant_id(c.scope.path_value(0));
}

/// One that has an account: what sleeps must have something to wake.
boost::asio::awaitable<result<tenant_id>> known_tenant_of_path(tenant_admin_context& c) {
  const auto tenant = tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  const auto account = co_await c.roll.account(*tenant);
  if (!account) co_return account.error();
  if (!*account) co_return failure(ec::tenant_not_found);
  co_return tenant;
}

/// HiveHub's services vouch for the users that they name; a person can mistype one.
boost::asio::awaitable<result<tenant_id>> existing_tenant_of_path(tenant_admin_context& c) {
  const auto tenant = tenant_of_path(c);
  if (!tenant || c.who->kind == principal_kind::service) co_return tenant;
  const auto known = co_await is_known_tenant(c, *tenant);
  if (!known) co_return known.error();
  if (!*known) co_return failure(ec::tenant_not_found, "Tenant " + to_string(*tenant) + " is unknown; check the ID");
  co_return tenant;
}

http_response state_answer(const tenant_id& tenant, std::string_view state) {
  std::string out;
  json_writer(out).begin_object().member("tenant_id", to_string(tenant)).member("state", state).end_object();
  return json_response(std::move(out));
}

std::optional<hub_event> read_event(decoder& d, const json_value& in) {
  decoder one(in);
  hub_event event;
  event.id = one.text({"id"});
  event.type = one.text({"type"});
  event.key_id = one.optional_text({"key_id"}).value_or("");
  event.key_sha256 = one.optional_text({"key_sha256"}).value_or("");
  const auto tenant = one.optional_text({"tenant_id"});
  if (one.failed())
    d.refuse(one.fault());
  else if (!is_header_id(event.id, limits::correlation_id_bytes_max))
    d.refuse("id", "must be 1 to 128 visible ASCII characters");
  else if (tenant && !parse_uuid(*tenant, event.tenant.emplace().bytes))
    d.refuse(failure(ec::invalid_user_id));
  if (d.failed()) return std::nullopt;
  return event;
}

}  // namespace

answer tenant_suspend(tenant_admin_context& c) {
  const auto tenant = co_await existing_tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  if (const auto done = co_await c.keeper.suspend(*tenant); !done) co_return done.error();
  co_return state_answer(*tenant, "suspended");
}

answer tenant_resume(tenant_admin_context& c) {
  const auto tenant = co_await existing_tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  if (const auto done = co_await c.keeper.resume(*tenant); !done) co_return done.error();
  const auto state = co_await state_of_tenant(c, *tenant);
  co_return state_answer(*tenant, state);
}

answer tenant_hibernate(tenant_admin_context& c) {
  const auto tenant = co_await known_tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  const auto asleep = co_await c.keeper.hibernate(*tenant);
  if (!asleep) co_return asleep.error();
  if (!*asleep) {
    failure busy(ec::conflict, "The tenant has running requests or jobs and cannot hibernate; retry");
    busy.retry_after_seconds = 1;
    co_return busy;
  }
  co_return state_answer(*tenant, "hibernated");
}

answer tenant_wake(tenant_admin_context& c) {
  const auto tenant = co_await known_tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  if (const auto awake = co_await c.keeper.wake(*tenant); !awake) co_return awake.error();
  const auto state = co_await state_of_tenant(c, *tenant);
  co_return state_answer(*tenant, state);
}

answer tenant_set_quota(tenant_admin_context& c) {
  const auto tenant = tenant_of_path(c);
  if (!tenant) co_return tenant.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto now_ms = system_clock().unix_ms();
  // Only what this request names is judged: the plan may have shrunk below an earlier override.
  const auto alone = change_quota_override(std::nullopt, body->root(), now_ms);
  const auto named = alone ? *alone : std::nullopt;
  if (named && c.hub) {
    const auto plan = co_await c.hub->quota(*tenant, "");
    if (plan)
      if (const auto fits = check_within_plan(*named, with_quota({}, *plan)); !fits) co_return fits.error();
  }
  tenant_keeper::limits_edit edit = [root = body->root(), now_ms](const auto& present) { return change_quota_override(present, root, now_ms); };
  if (const auto done = co_await c.keeper.limit(*tenant, std::move(edit)); !done) co_return done.error();
  const auto account = co_await c.roll.account(*tenant);
  if (!account) co_return account.error();
  const auto limits = co_await c.limits.find(*tenant);
  std::string out;
  json_writer w(out);
  write_quota(w, *tenant, limits, account->value_or(tenant_record{}), system_clock().unix_ms(), c.standings.limits_of(*tenant, now_ms));
  co_return json_response(std::move(out));
}

answer tenant_cleanup(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto text = d.text({"tenant_id"});
  if (!d.failed() && !d.boolean({"confirm"}, false)) d.refuse("confirm", "must be true: erasure cannot be undone");
  const auto mode = d.optional_text({"mode"}).value_or("auto");
  const bool backups_too = d.boolean({"delete_backups"}, true);
  if (mode != "auto" && mode != "erase" && mode != "crypto_shred") d.refuse("mode", "must be auto, erase or crypto_shred");
  const bool shreds = c.keeper.shreds();
  if (mode == "crypto_shred" && !shreds) d.refuse("mode", "crypto_shred needs tenancy.encryption.enabled");
  if (d.failed()) co_return d.fault();
  const auto tenant = read_tenant_id(text);
  if (!tenant) co_return tenant.error();
  // Read first: nothing is erased that can't be certified.
  auto reading = c.db.read_disk(c.scope, [file = c.node_config.audit.signing_key_file] {
    return file.empty() ? result<audit_key::pointer>() : audit_key::load_private(file);
  });
  const auto key = co_await std::move(reading);
  if (!key) co_return key.error();
  std::string request(c.scope.request_key());
  const auto done = co_await c.keeper.erase(*tenant, backups_too, std::move(request), c.scope.deadline_ms());
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("tenant_id", to_string(*tenant)).member("collections_deleted", done->erased.collections);
  w.member("vectors_deleted", done->erased.vectors).member("bytes_freed", done->erased.bytes);
  w.member("backups_deleted", done->erased.backups);
  w.member("erase_mode", shreds ? "crypto_shred" : "erase").key("nodes").value(place_of(c.node, *tenant).replicas);
  w.member("certificate", done->certificate);
  if (*key) w.member("signature", (*key)->sign(done->certificate)).member("signed_by", c.node.node_id);
  w.member("receipt", done->receipt).member("message", "The tenant is erased").end_object();
  co_return json_response(std::move(out));
}

answer hub_events_route(tenant_admin_context& c) {
  if (!c.events) co_return failure(ec::hub_disabled);
  // HiveHub's own services only: an operator's key is no word of HiveHub.
  if (c.who->kind != principal_kind::service) co_return failure(ec::forbidden);
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto list = d.array({"events"});
  constexpr std::size_t events_max = 1000;
  std::vector<hub_event> events;
  if (!d.failed())
    for (const auto element : list.as_array()) {
      if (events.size() == events_max) d.refuse("events", "has more than 1000 entries");
      if (d.failed()) break;
      if (auto event = read_event(d, json_value(element))) events.push_back(std::move(*event));
    }
  if (d.failed()) co_return d.fault();
  const auto done = co_await c.events->apply(std::move(events));
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("accepted", done->accepted).member("duplicates", done->duplicates).member("failed", done->failed);
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
