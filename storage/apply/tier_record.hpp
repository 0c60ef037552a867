#pragma once
// Where a collection's points are: in the store, or in one object of the bucket (docs/internals/formats/offload.md).
// Any thread. Bad bytes: ec::corrupt_data.
#include <array>
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/apply/bucket_object.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"

namespace waggle {

/// All that is needed to fetch, decrypt and verify an object.
struct object_descriptor {
  /// A page is this much of the plaintext, and its GCM tag.
  static constexpr std::uint64_t page_bytes = 4096, text_per_page = page_bytes - 16;
  std::uint64_t pages() const { return (bytes + text_per_page - 1) / text_per_page; }
  std::uint64_t stored_bytes() const { return bytes + pages() * (page_bytes - text_per_page); }

  object_id id;
  std::string key;                ///< 32 bytes, of this object alone
  std::uint64_t bytes = 0;        ///< of the plaintext
  std::uint64_t index_bytes = 0;  ///< the index comes first
  bool operator==(const object_descriptor&) const = default;
};
std::string encode_descriptor(const object_descriptor& object);
result<object_descriptor> decode_descriptor(std::string_view bytes);

/// A collection that was never offloaded has none in the store, and reads as this default.
struct tier_record {
  std::uint64_t changes = 0;  ///< as in the collection's record
  std::optional<object_descriptor> object;
};
std::string encode_tier(std::uint64_t changes, std::string_view descriptor);
/// Blocking.
result<tier_record> read_tier(const write_overlay& store, const tenant_id& owner, collection_id collection);

/// Points, change index and parent counts. Counters, expiry times, snapshots and history stay in the store.
inline constexpr std::array<char, 3> offloaded_kinds = {'P', 'R', 'S'};
/// For a whole key of the family `points`, or the beginning of a range.
bool is_offloaded_kind(std::string_view key);

}  // namespace waggle
