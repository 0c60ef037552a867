// Lists and settles the local accounts that have neither a tenant nor an operator's grant.
#include "net/admin/auth_wire.hpp"
#include "net/admin/handlers.hpp"
#include "net/admin/usage_shapes.hpp"

namespace waggle::rest {
namespace {

answer settle_account(identity_context& c, decltype(&account_scopes::settle_key) settle) {
  if (!c.identity) co_return no_local_identity();
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto named = d.optional_text({"tenant_id"});
  const bool as_operator = d.boolean({"operator"}, false);
  if (d.failed()) co_return d.fault();
  if (as_operator == named.has_value())
    co_return failure::validation("tenant_id", "or operator: true is required, but not both");
  std::optional<tenant_id> tenant;
  if (named) {
    const auto id = read_tenant_id(*named);
    if (!id) co_return id.error();
    tenant = *id;
  }
  auto settling = (c.identity->scopes().*settle)(*c.who, c.scope.path_value(0), tenant);
  const auto done = co_await std::move(settling);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("operator", as_operator);
  write_tenant_id(w, tenant);
  w.end_object();
  co_return json_response(std::move(out));
}

}  // namespace

answer auth_settle_key(identity_context& c) { return settle_account(c, &account_scopes::settle_key); }

answer auth_settle_user(identity_context& c) { return settle_account(c, &account_scopes::settle_user); }

answer auth_unsettled_accounts(identity_context& c) {
  if (!c.identity) co_return no_local_identity();
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  if (c.who->scopes) co_return failure(ec::forbidden, "A key that is limited to collections cannot list accounts");
  std::string out;
  json_writer w(out);
  w.begin_object().key("accounts").begin_array();
  for (const auto& account : c.identity->scopes().unsettled()) {
    const std::string_view state = account.scope == account_scope::unconfirmed ? "unconfirmed" : "locked";
    w.begin_object().member("kind", account.kind).member("id", account.id).member("name", account.name);
    w.member("permissions", account.permissions).member("created_at", account.created_at);
    w.member("state", state).end_object();
  }
  w.end_array().end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
