#pragma once
// Where the store looks for a vector that its linked file no longer has. Blocking; any thread.
#include <filesystem>
#include <span>
#include <string_view>

#include "storage/kv/value_reference.hpp"

namespace waggle {

/// The `detail` of the damage report about such a file.
inline constexpr std::string_view broken_link_detail =
    "the file is missing or changed; its vectors are read from the shard's segments until it is replaced";

class vector_source {
 public:
  virtual ~vector_source() = default;
  /// Fills `to` with bytes that have the checksum of `extent`, from a file other than `link`. `key` is a point's.
  virtual bool read(std::string_view key, const value_reference& point, const value_reference::extent& extent,
                    const std::filesystem::path& link, std::span<char> to) const = 0;
};

}  // namespace waggle
