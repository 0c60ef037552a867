// From where a tenant's own clients may come, where no HiveHub says so (contract auth.md §8).
#include "net/admin/auth_wire.hpp"
#include "net/admin/handlers.hpp"

namespace waggle::rest {
namespace {

/// The tenant in the path, if its lists are this node's to keep.
result<tenant_id> tenant_of(identity_context& c) {
  if (!c.config.cluster.enabled) return failure(ec::cluster_mode_disabled);
  if (!c.identity)
    return failure(ec::forbidden, "Tenants' IP rules are managed by HiveHub; under its SDK's protocol, set auth.enabled to keep them here");
  if (const auto& policy = c.identity->book().policy(); !policy.may_bind_tenants())
    return policy.unless_undecided(failure(ec::forbidden, "Tenants' IP rules are managed by HiveHub; read and change them there"));
  return read_tenant_id(c.scope.path_value(0));
}

http_response addresses_answer(const tenant_id& tenant, const addresses_record& lists) {
  std::string out;
  json_writer(out).begin_object().member("tenant_id", to_string(tenant)).member("allowlist", lists.allowlist)
      .member("blocklist", lists.blocklist).end_object();
  return json_response(std::move(out));
}

}  // namespace

answer tenant_addresses(identity_context& c) {
  const auto tenant = tenant_of(c);
  if (!tenant) co_return tenant.error();
  const auto known = c.identity->book().find_addresses(*tenant);
  co_return addresses_answer(*tenant, known ? known->record : addresses_record());
}

answer set_tenant_addresses(identity_context& c) {
  const auto tenant = tenant_of(c);
  if (!tenant) co_return tenant.error();
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto wanted = read_addresses(d);
  if (d.failed()) co_return d.fault();
  const auto lists = co_await c.identity->change_addresses(*tenant, wanted);
  if (!lists) co_return lists.error();
  co_return addresses_answer(*tenant, *lists);
}

}  // namespace waggle::rest
