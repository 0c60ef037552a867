// What an operator does about the keys of encrypted data.
#include "actors/tenancy/tenant_keeper.hpp"
#include "base/text_out.hpp"
#include "config/settings.hpp"
#include "net/admin/handlers.hpp"
#include "storage/seal/guard.hpp"

namespace waggle::rest {

answer encryption_status(tenant_admin_context& c) {
  const auto guard = guard_of(c.node_config.data_dir);
  std::string out;
  json_writer w(out);
  w.begin_object().member("enabled", guard.has_value()).key("key_id");
  if (guard)
    w.value(guard->keys->key_id());
  else
    w.null();
  w.end_object();
  co_return json_response(std::move(out));
}

answer rotate_operator_key(tenant_admin_context& c) {
  const auto done = co_await c.keeper.change_operator_key();
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("key_id", done->now).member("previous_key_id", done->before).member("data_keys", done->keys).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
