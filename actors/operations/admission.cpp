#include "actors/operations/admission.hpp"

#include "actors/tenancy/standing_book.hpp"
#include "storage/apply/annex.hpp"

namespace waggle::ops {
namespace {

/// Liveness probes: with cluster.protect_health off they are open to everybody.
bool is_probe(std::string_view function) { return function == "health"; }

bool saves_or_drops_backups(std::string_view function) {
  return function == "backup.create" || function == "backup.cancel" || function == "backup.delete" ||
         function == "backup.consolidate" || function == "backup.set_schedule";
}

}  // namespace

bool admission::is_open(char permission_class, std::string_view function) const {
  if (is_log_in(function)) return mode_.local_users;
  // The console's files are constants of the program, and a browser loads them before it has a key.
  if (function == "console") return true;
  if (function == "oauth.metadata") return true;  // It tells a client how to get a credential.
  if (config_.cluster.enabled) return is_probe(function) && !config_.auth.protect_health;
  return mode_.public_routes_open && permission_class == 'P';
}

char admission::class_of(char permission_class, std::string_view function) const {
  return config_.cluster.enabled ? multi_tenant_class(permission_class, function) : permission_class;
}

scoped_access admission::access_of(const principal& who, char permission_class, std::string_view function) const {
  return {who.scopes ? &*who.scopes : nullptr, class_of(permission_class, function), function,
          config_.auth.read_write_manages_collections};
}

result<void> admission::authorize(const principal& who, char permission_class, std::string_view function) const {
  if (who.tenant && is_annex(*who.tenant)) return failure(ec::invalid_user_id);
  if (!mode_.mandatory || is_open(permission_class, function)) return {};
  const char needed = class_of(permission_class, function);
  if (auto may = admit_tenant(who, needed, function); !may) return may;
  if (auto may = check_rights(who.may, needed, function, config_.auth.read_write_manages_collections); !may) return may;
  if (needs_tenant(needed, function) && !who.tenant && !operator_names_tenant(function))
    return failure(ec::tenant_required);
  return {};
}

/// Who acts for a suspended tenant may read, save and delete what it has. A backend no longer serves it.
result<void> admission::admit_tenant(const principal& who, char needed, std::string_view function) const {
  if (who.suspended) return failure(ec::tenant_suspended);
  if (!who.tenant) return {};
  const auto state = standings_.state_of(*who.tenant);
  if (state == tenant_state::deleting) return failure(ec::tenant_not_found);
  const bool suspended = state == tenant_state::suspended || mode_.suspended_by_hub(*who.tenant);
  const bool changes_nothing = needed == 'R' || needed == 'D' || needed == 'O' || saves_or_drops_backups(function);
  const bool operator_looks = is_operator_for_tenant(who) && changes_nothing;
  const bool serves = is_backend_for_tenant(who, config_) && !function.starts_with("backup.");
  const bool passes = (operator_looks && !serves) || administers_tenant(who, config_, function);
  return suspended && !passes ? failure(ec::tenant_suspended) : result<void>();
}

}  // namespace waggle::ops
