#pragma once
// A shard's live rows in the order of writing, read from the store. Blocking; any thread.
#include "storage/apply/keyspace.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle {

/// By the change index, ascending, until `visit` returns false.
result<void> scan_live_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_range range,
                            const kv_snapshot* at, function_ref<bool(seq_no, std::string_view id)> visit);
/// One that such a scan has found. CORRUPT_DATA if the store lacks that version.
result<row> read_live_row(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_no seq,
                          std::string_view id, const kv_snapshot* at);
/// Both together. Rows that bulk work has written in the order of their ids do not fill the block cache.
/// With `lost`, a row whose vectors are lost comes without them, and its seq is added there.
result<void> read_live_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_range range,
                            const kv_snapshot* at, function_ref<bool(row)> visit, std::vector<seq_no>* lost = nullptr);

}  // namespace waggle
