#pragma once
// How readers of the store reach the keys of a collection that is in a bucket (ADR 0123). Any thread.
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

struct object_descriptor;

/// One collection's offloaded keys, with the values that the store had. Immutable; blocking.
class offloaded_keys {
 public:
  virtual ~offloaded_keys() = default;
  virtual result<std::optional<std::string>> get(std::string_view key) const = 0;
  /// Of one shard and kind.
  virtual result<void> scan(std::string_view begin, std::string_view end, kv_visitor visit) const = 0;
};

class offload_source {
 public:
  virtual ~offload_source() = default;
  /// Background work waits for the download. Other threads get NOT_READY unless the object has been fetched.
  virtual result<std::shared_ptr<const offloaded_keys>> open(const tenant_id& owner, collection_id collection,
                                                             const object_descriptor& object) = 0;
  /// While it lives, this node deletes none of the tenant's objects: a snapshot of the store may still name them.
  virtual std::shared_ptr<void> hold(const tenant_id& owner) = 0;
};

}  // namespace waggle
