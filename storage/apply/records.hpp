#pragma once
// Records that the state machine keeps in the key-value store, and their bytes (docs/internals/formats/records.md).
// Each begins with a version byte. Pure; any thread. Bad bytes: ec::corrupt_data.
#include <algorithm>
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/point_record.hpp"
#include "storage/apply/reported_collection.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/types.hpp"

namespace waggle {

std::string encode_point(seq_no seq, const point& p);
result<point_record> decode_point(std::string_view id, std::string_view bytes);
/// Of an encoded point, by its first bytes.
bool has_ended(std::string_view bytes, std::int64_t now_ms);

/// UUIDv5 of the canonical name (contract hub.md §6).
std::array<std::uint8_t, 16> collection_uuid(const tenant_id& owner, std::string_view name);
std::string encode_collection(const collection_record& record);
result<collection_record> decode_collection(std::string_view bytes);

std::string encode_counters(const shard_counters& counters);
result<shard_counters> decode_counters(std::string_view bytes);

std::string encode_reported(const reported_collections& list);
result<reported_collections> decode_reported(std::string_view bytes);

std::string encode_snapshot(const snapshot_record& record);
result<snapshot_record> decode_snapshot(std::string_view id, std::string_view bytes);

/// A record of the node itself. Its version is the log index of the entry that wrote it.
struct node_record {
  std::uint64_t version = 0;
  std::string value;
};
std::string encode_node_record(const node_record& record);
result<node_record> decode_node_record(std::string_view bytes);

std::string encode_outcome(const write_outcome& outcome, std::uint64_t fingerprint);
struct remembered_outcome {
  std::uint64_t fingerprint = 0;
  write_outcome outcome;
};
result<remembered_outcome> decode_outcome(std::string_view bytes);

/// Logical bytes of a point: its id, its compact payload, the names of its vectors, 4, 2 or 1 per number and 4 per sparse index.
std::uint64_t logical_bytes(const point& p);

}  // namespace waggle
