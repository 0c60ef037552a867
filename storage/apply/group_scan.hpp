#pragma once
// All that a group has in the shared database, as each of its replicas has it: to copy it, and to compare it. Blocking; any thread.
#include <array>
#include <functional>

#include "base/error.hpp"
#include "storage/apply/annex.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_batch.hpp"

namespace waggle {

/// In order, from the first key behind `after` ("": all of them), of family `points` or `meta`. Without what is each node's own business: which
/// files a shard has. For a copy: with tenants that the group has released, and may get back. A record with lost vectors comes as a
/// quarantined one.
result<void> scan_group(const kv_store& kv, const kv_snapshot* at, kv_family family, std::string_view after, group_id group,
                        group_hash groups, kv_visitor visit);

using state_digest = std::array<std::uint8_t, 32>;
/// Replicas have the same one after the same entry. SHUTTING_DOWN: it was given up.
/// Records with lost vectors count only by their keys, of which `lost` gets a hash ("": none).
result<state_digest> digest_of_group(const kv_store& kv, const kv_snapshot* at, group_id group, group_hash groups,
                                     const std::function<bool()>& give_up, std::string* lost = nullptr);

}  // namespace waggle
