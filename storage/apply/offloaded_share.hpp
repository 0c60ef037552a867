#pragma once
// The part of a tenant's billed points and bytes that is in the bucket. Pure; any thread.
#include "storage/apply/tenant_record.hpp"

namespace waggle {

inline holding offloaded_share(const tenant_record& account) {
  holding sum;
  for (const auto& object : account.objects)
    if (object.holds_collection()) sum = sum + holding{object.points, object.logical_bytes};
  return sum;
}

}  // namespace waggle
