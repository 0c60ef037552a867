#pragma once
// Creates and names tenants (ADR 0132). A name is part of the tenant's status record. It holds only references, which
// outlive it. Coroutines; any worker's.
#include <boost/asio/awaitable.hpp>
#include <optional>
#include <string>
#include <string_view>

#include "actors/tenancy/standing_book.hpp"
#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class ledger;
class node_records;
class tenant_roll;
struct node_services;

/// VALIDATION_ERROR. `name` is valid UTF-8.
result<void> check_tenant_name(std::string_view name);

struct new_tenant {
  std::string name;
  std::optional<tenant_id> id;  ///< none: a random one
  std::optional<limits_override> limits;
  std::string request_key;   ///< the client's request id, or ""
  bool id_is_taken = false;  ///< by a tenant that the caller knows of
};

struct tenant_registry {
  template <class T>
  using reply = boost::asio::awaitable<result<T>>;

  /// A retry, known by its id or request key and equal content, gets the same tenant and changes nothing. Otherwise a
  /// taken name or id is a CONFLICT.
  reply<tenant_id> create(new_tenant wanted) const;
  /// CONFLICT if another tenant has the name; TENANT_NOT_FOUND during an erasure.
  reply<void> rename(tenant_id tenant, std::string name) const;

  const node_services& node;
  ledger& book;
  node_records& records;
  const standing_book& standings;
  tenant_roll& roll;
};

}  // namespace waggle
