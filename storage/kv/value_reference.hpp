#pragma once
// A stored point whose vectors lie in a linked file (docs/internals/formats/vector-references.md). Pure; any thread.
#include <cstdint>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kv/kv_batch.hpp"
#include "storage/kv/tenant_route.hpp"

namespace waggle {

/// The keys of one shard share so many bytes.
inline constexpr std::size_t shard_prefix_bytes = tenant_route::kind_prefix_bytes - 1;
inline constexpr char point_key_kind = 'P';
/// Point records also lie in snapshots and in the history.
inline constexpr char snapshot_key_kind = 'Z', history_key_kind = 'O';

struct value_reference {
  /// No point record begins with this byte.
  static constexpr char version_1 = '\x81';
  /// Of a quarantined record (ADR 0090). No link has this number.
  static constexpr std::uint64_t no_file = std::uint64_t{1} << 32;
  static constexpr std::uint32_t unknown_crc = 0;  ///< only there

  struct extent {
    std::uint64_t position = 0;  ///< in the whole value
    std::uint64_t size = 0;
    std::uint64_t offset = 0;  ///< in the file
    std::uint32_t crc = 0;
  };
  std::uint64_t file = 0;
  std::vector<extent> extents;  ///< by position, without overlaps
  std::string_view rest;        ///< the value without them

  /// `extents` lie within `value`.
  static std::string encode(std::uint64_t file, const std::vector<extent>& extents, std::string_view value);
  static std::optional<value_reference> decode(std::string_view stored);
  /// `value` becomes the whole value, with zeros in place of the extents.
  void expand(std::string& value) const;
  /// Encodes it with `no_file`.
  std::string detached() const;
};

inline bool is_point_key(std::string_view key) {
  return key.size() > shard_prefix_bytes && key[shard_prefix_bytes] == point_key_kind;
}

inline bool holds_point_record(std::string_view key) {
  const char kind = key.size() > shard_prefix_bytes ? key[shard_prefix_bytes] : '\0';
  return kind == point_key_kind || kind == snapshot_key_kind || kind == history_key_kind;
}

inline bool is_value_reference(kv_family family, std::string_view key, std::string_view stored) {
  return stored.starts_with(value_reference::version_1) && family == kv_family::points && holds_point_record(key);
}

}  // namespace waggle
