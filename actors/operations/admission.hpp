#pragma once
// Whether a principal may run an operation: the one check behind every protocol. An operation is known by its
// permission class and its function name. Owned by the node's front end; any thread.
#include "actors/operations/context.hpp"

namespace waggle {
class standing_book;
}

namespace waggle::ops {

/// The class that multi-tenant mode asks for: figures of the whole node are the operator's.
inline char multi_tenant_class(char permission_class, std::string_view function) {
  return function == "metrics" ? 'O' : permission_class;
}

/// A log-in carries its own credential.
inline bool is_log_in(std::string_view function) { return function == "auth.login"; }

/// Functions about whom the node lets in. The operator needs no tenant for them.
inline bool is_about_identity(std::string_view function) {
  return function.starts_with("auth.") || function == "audit.read";
}

/// A tenant asks about itself; an operator who acts for nobody says whom it asks about.
inline bool operator_names_tenant(std::string_view function) {
  return function == "cluster.usage" || function == "tenant.stats";
}

/// Classes that touch a tenant's data.
inline bool needs_tenant(char permission, std::string_view function) {
  return permission != 'P' && permission != 'A' && permission != 'O' && !is_about_identity(function);
}

inline bool is_operator_for_tenant(const principal& who) {
  return who.on_behalf && who.kind != principal_kind::service;
}

/// Without HiveHub, a backend serves its tenants with an operator's key, as HiveHub's services do otherwise.
inline bool is_backend_for_tenant(const principal& who, const request_settings& config) {
  return who.on_behalf && who.kind == principal_kind::local_key && !config.hub.enabled;
}

/// A backend must be able to revoke the keys and read the usage of a tenant that has reached its limits.
inline bool administers_tenant(const principal& who, const request_settings& config, std::string_view function) {
  return is_backend_for_tenant(who, config) && (is_about_identity(function) || function.starts_with("usage."));
}

/// A tenant does not pay for the requests of an operator who acts for it, but for those of a backend.
inline bool is_metered(const principal& who, const request_settings& config) {
  return !config.cluster.enabled ||
         (who.tenant && (!is_operator_for_tenant(who) || is_backend_for_tenant(who, config)));
}

/// What the check needs to know of the node's authenticator.
struct authentication_mode {
  bool mandatory = true;
  bool public_routes_open = false;
  bool local_users = false;
  std::function<bool(const tenant_id&)> suspended_by_hub;
};

class admission final : public gate {
 public:
  admission(const request_settings& config, authentication_mode mode, const standing_book& standings,
            growth_adviser* adviser)
      : config_(config), mode_(std::move(mode)), standings_(standings), adviser_(adviser) {}

  /// Checks the tenant's status, the class, the key's list of functions, and that a tenant is named.
  result<void> authorize(const principal& who, char permission_class, std::string_view function) const override;
  growth_adviser* adviser() const override { return adviser_; }
  /// Whether it is answered without a credential.
  bool is_open(char permission_class, std::string_view function) const;
  /// For the call's context, which checks each collection against the key's scopes. Refers to `who` and `function`.
  scoped_access access_of(const principal& who, char permission_class, std::string_view function) const;

 private:
  char class_of(char permission_class, std::string_view function) const;
  result<void> admit_tenant(const principal& who, char needed, std::string_view function) const;

  const request_settings& config_;
  const authentication_mode mode_;
  const standing_book& standings_;
  growth_adviser* const adviser_;
};

}  // namespace waggle::ops
