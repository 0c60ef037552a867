#pragma once
// Reads the state that a `precondition_op` compares. Blocking; any thread that may read the disk.
#include <optional>
#include <string>

#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/log/precondition.hpp"

namespace waggle {

struct observed_collection {
  std::optional<collection_record> record;
  std::uint64_t points = 0;
  precondition_op unchanged;  ///< holds until the collection is written to
};

/// A distributed collection is seen as its shards have reported it, which they do before a write is acknowledged.
result<observed_collection> observe_collection(const write_overlay& store, const tenant_keyspace& keys,
                                               const std::string& name);

/// PRECONDITION_FAILED. For proposers that cannot put `wanted` into their entry; it must have a name.
result<void> check_precondition(const write_overlay& store, const tenant_keyspace& keys, const precondition_op& wanted);

}  // namespace waggle
