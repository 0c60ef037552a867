// Tenants as objects: an operator creates, lists, reads and renames them. Nothing here loads a tenant.
#include <algorithm>
#include <cstddef>
#include <cstdint>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include "actors/client/tenant_roll.hpp"
#include "actors/identity/account_scopes.hpp"
#include "actors/metering/limits_source.hpp"
#include "actors/protocol/peer_wire.hpp"
#include "actors/tenancy/tenant_census.hpp"
#include "actors/tenancy/tenant_keeper.hpp"
#include "actors/tenancy/tenant_registry.hpp"
#include "base/clock.hpp"
#include "base/limits.hpp"
#include "base/text_out.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/quota_override.hpp"
#include "net/admin/usage_shapes.hpp"
#include "net/identity/authenticator.hpp"
#include "net/rest/node_lines.hpp"
#include "storage/apply/offloaded_share.hpp"

namespace waggle::rest {
namespace {
using tenant_lines = std::vector<tenant_roll::line>;

/// What a write would be held to now, without asking anybody.
std::optional<std::uint64_t> bytes_limit_of(tenant_admin_context& c, const tenant_roll::line& line) {
  const auto known = c.limits.known(line.tenant);
  return known ? known->quota.bytes : line.account.limits.bytes;
}

/// Which of them are loaded on their leader. A node that does not answer has none loaded.
ops::reply<std::vector<bool>> awake_anywhere(tenant_admin_context& c, const tenant_lines& lines) {
  std::vector<tenant_id> tenants;
  tenants.reserve(lines.size());
  for (const auto& line : lines) tenants.push_back(line.tenant);
  auto awake = co_await c.keeper.awake(tenants);
  if (!awake || !c.node.members) co_return awake;
  auto& members = *c.node.members;
  std::map<std::uint64_t, std::vector<std::size_t>> elsewhere;
  for (std::size_t i = 0; i < tenants.size(); ++i) {
    const std::uint64_t leader = members.groups().home_of(tenants[i]).status->leader;
    if (leader != 0 && leader != members.lines().self()) elsewhere[leader].push_back(i);
  }
  for (const auto& [node, places] : elsewhere) {
    std::vector<tenant_id> asked;
    for (const auto i : places) asked.push_back(tenants[i]);
    auto body = peer_wire::write_tenants(asked);
    const auto reply = co_await members.lines().call(node, "awake", std::move(body), 1000);
    const bool told = reply && reply->size() == places.size();
    for (std::size_t n = 0; n < places.size(); ++n) (*awake)[places[n]] = told && (*reply)[n] != 0;
  }
  co_return awake;
}

void write_tenant_members(json_writer& w, tenant_admin_context& c, const tenant_roll::line& line, bool awake) {
  const auto& [tenant, account] = line;
  const auto state = state_name(c.keeper, c.door.suspended(tenant), tenant, awake, account.now.has_data());
  const auto status = c.standings.find(tenant).standing;
  w.member("tenant_id", to_string(tenant));
  write_text_or_null(w, "name", status.name);
  write_moment(w, "created_at", status.created_ms);
  w.member("storage_used_bytes", account.now.bytes);
  write_quota_limit(w, "storage_quota_bytes", bytes_limit_of(c, line));
  w.member("offloaded_bytes", offloaded_share(account).bytes);
  w.member("collections", account.now.collections).member("vectors", account.now.points);
  w.member("active", state == "active").member("state", state).member("leader", place_of(c.node, tenant).leader);
}

ops::reply<tenant_lines> accounts_of(tenant_admin_context& c, std::vector<tenant_id> tenants) {
  tenant_lines lines;
  for (const auto& tenant : tenants) {
    const auto account = co_await c.roll.account(tenant);
    if (!account) co_return account.error();
    lines.push_back({tenant, account->value_or(tenant_record{})});
  }
  co_return lines;
}

answer describe_tenant(tenant_admin_context& c, tenant_id tenant) {
  std::vector<tenant_id> one{tenant};
  const auto lines = co_await accounts_of(c, std::move(one));
  if (!lines) co_return lines.error();
  const auto awake = co_await awake_anywhere(c, *lines);
  if (!awake) co_return awake.error();
  const auto limits = co_await c.limits.find(tenant);
  std::string out;
  json_writer w(out);
  write_tenant_members(w.begin_object(), c, lines->front(), awake->front());
  const auto now = system_clock().unix_ms();
  write_quota(w.key("quota"), tenant, limits, lines->front().account, now, c.standings.limits_of(tenant, now));
  w.end_object();
  co_return json_response(std::move(out));
}

answer describe_tenants(tenant_admin_context& c, const tenant_lines& lines, std::uint64_t total, bool has_more) {
  const auto awake = co_await awake_anywhere(c, lines);
  if (!awake) co_return awake.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("tenants").begin_array();
  for (std::size_t i = 0; i < lines.size(); ++i) {
    write_tenant_members(w.begin_object(), c, lines[i], (*awake)[i]);
    w.end_object();
  }
  w.end_array().member("total", total);
  if (has_more) w.member("next_cursor", to_string(lines.back().tenant));
  w.end_object();
  co_return json_response(std::move(out));
}

/// This node's replica may not have a new tenant's account yet, but every node has its name.
void add_named(tenant_lines& page, std::vector<tenant_id> named, std::optional<tenant_id> after, std::size_t most) {
  std::erase_if(named, [&](const tenant_id& tenant) {
    return (after && tenant <= *after) || std::ranges::binary_search(page, tenant, {}, &tenant_roll::line::tenant);
  });
  std::ranges::sort(named);
  named.resize(std::min(named.size(), most));
  for (const auto& tenant : named) page.push_back({tenant, {}});
  std::ranges::sort(page, {}, &tenant_roll::line::tenant);
  page.resize(std::min(page.size(), most));
}

/// An erased tenant stays known by its receipt, but exists again only with a name, data or a credential.
ops::reply<bool> tenant_is_present(tenant_admin_context& c, tenant_id tenant) {
  const auto status = c.standings.find(tenant).standing;
  if (status.state != tenant_state::deleted) co_return co_await is_known_tenant(c, tenant);
  if (!status.name.empty() || (c.identities && has_records_of(*c.identities, tenant))) co_return true;
  const auto account = co_await c.roll.account(tenant);
  if (!account) co_return account.error();
  co_return account->value_or(tenant_record{}).now.has_data();
}

result<new_tenant> read_new_tenant(json_value body) {
  decoder d(body);
  new_tenant wanted;
  wanted.name = d.text({"name"});
  const auto id = d.optional_text({"tenant_id"});
  const auto limits = d.object({"limits"});
  if (d.failed()) return d.fault();
  if (auto good = check_tenant_name(wanted.name); !good) return good.error();
  if (id) {
    const auto read = read_tenant_id(*id);
    if (!read) return read.error();
    wanted.id = *read;
  }
  if (limits.size() == 0) return wanted;
  const auto overrides = change_quota_override(std::nullopt, body, system_clock().unix_ms());
  if (!overrides) return overrides.error();
  wanted.limits = *overrides;
  return wanted;
}

}  // namespace

answer create_tenant(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  if (c.config.hub.enabled)
    co_return failure(ec::forbidden, "Tenants are HiveHub's users; create the user there, and then name it here",
                      R"({"reason":"tenants_created_by_hub"})");
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto wanted = read_new_tenant(body->root());
  if (!wanted) co_return wanted.error();
  wanted->request_key = c.scope.request_key();
  if (wanted->id) {
    const auto present = co_await tenant_is_present(c, *wanted->id);
    if (!present) co_return present.error();
    wanted->id_is_taken = *present;
  }
  const auto registry = c.keeper.registry();
  const auto tenant = co_await registry.create(std::move(*wanted));
  if (!tenant) co_return tenant.error();
  co_return co_await describe_tenant(c, *tenant);
}

answer list_tenants(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto limit = query_number(c.http(), "limit", 100, 1);
  if (!limit) co_return limit.error();
  const auto cursor = c.http().parameter("cursor");
  if (const auto name = c.http().parameter("name")) {
    if (cursor) co_return failure::validation("cursor", "is not accepted with name");
    const auto found = co_await accounts_of(c, c.standings.named(*name));
    if (!found) co_return found.error();
    co_return co_await describe_tenants(c, *found, found->size(), false);
  }
  std::optional<tenant_id> after;
  if (cursor) {
    const auto last = read_tenant_id(*cursor);
    if (!last) co_return failure::validation("cursor", "must be a next_cursor of this route");
    after = *last;
  }
  const auto most = std::min<std::size_t>(*limit, limits::list_page_items_max);
  auto page = co_await c.roll.page(after, most);
  if (!page) co_return page.error();
  auto named = c.standings.select([](const tenant_standing& s) { return !s.name.empty(); });
  const std::uint64_t named_count = named.size();
  add_named(*page, std::move(named), after, most);
  const bool has_more = page->size() == most;
  std::uint64_t total = page->size();
  if (after || has_more) {
    const auto counted = co_await c.roll.totals();
    if (!counted) co_return counted.error();
    total = std::max({total, named_count, counted->tenants});
  }
  co_return co_await describe_tenants(c, *page, total, has_more);
}

answer get_tenant(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  const auto known = co_await is_known_tenant(c, *tenant);
  if (!known) co_return known.error();
  if (!*known) co_return failure(ec::tenant_not_found);
  co_return co_await describe_tenant(c, *tenant);
}

answer rename_tenant(tenant_admin_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  const auto tenant = read_tenant_id(c.scope.path_value(0));
  if (!tenant) co_return tenant.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  std::string name(d.text({"name"}));
  if (d.failed()) co_return d.fault();
  if (auto good = check_tenant_name(name); !good) co_return good.error();
  const auto present = co_await tenant_is_present(c, *tenant);
  if (!present) co_return present.error();
  if (!*present) co_return failure(ec::tenant_not_found);
  const auto registry = c.keeper.registry();
  if (const auto done = co_await registry.rename(*tenant, std::move(name)); !done) co_return done.error();
  co_return co_await describe_tenant(c, *tenant);
}

}  // namespace waggle::rest
