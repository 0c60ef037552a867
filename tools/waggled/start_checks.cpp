#include "tools/waggled/start_checks.hpp"

#include <string_view>

#include "actors/identity/local_permissions.hpp"
#include "base/log.hpp"
#include "net/http/tls.hpp"

namespace waggle {

result<void> check_tls_files(const settings& config) {
  const auto& server = config.server;
  if (!server.tls_enabled) return {};
  const auto context = make_tls_context({true, server.tls_cert_path, server.tls_key_path, server.tls_client_ca_path});
  if (!context) return context.error();
  return {};
}

void report_operator_accounts(const identity_book& book) {
  constexpr std::string_view warning =
      "this account has no tenant and can act for every tenant; remove it unless it is an operator's";
  for (const auto& key : book.keys())
    if (!key->record.tenant)
      log_event(log_level::warn, "auth", warning, {{"key_id", key->id}, {"name", key->record.name}});
  for (const auto& user : book.users())
    if (!user->record.tenant && !rights_of_roles(user->record.roles).permissions.has(permission::admin))
      log_event(log_level::warn, "auth", warning, {{"user", user->name}});
}

}  // namespace waggle
