#pragma once
// A fork links the segment files of its source (ADR 0142). Their headers name the collection that wrote them, and so
// do their names in the fork's directory. Pure; any thread.
#include <algorithm>
#include <charconv>
#include <string>
#include <string_view>

#include "base/ids.hpp"
#include "storage/types.hpp"

namespace waggle {

inline constexpr std::string_view origin_mark = "-c";
inline constexpr std::size_t range_in_name_bytes = 33;  ///< two seqs of 16 digits, and a dash

/// The name in a fork's directory of the file that has `name` in that of `source`.
inline std::string inherited_name(std::string name, collection_id source) {
  if (name.find(origin_mark, range_in_name_bytes) != std::string::npos) return name;
  const auto ending = std::min({name.find("-m", range_in_name_bytes), name.rfind('.'), name.size()});
  return name.insert(ending, std::string(origin_mark) + to_string(source));
}

/// The key in the header of the file that `shard` has at `path`. Only the collection can differ.
inline shard_key header_key_of(std::string_view path, shard_key shard) {
  constexpr int hexadecimal = 16;
  auto name = path.substr(path.rfind('/') + 1);
  if (const auto at = name.find(origin_mark, range_in_name_bytes); at != std::string_view::npos) {
    name.remove_prefix(at + origin_mark.size());
    std::from_chars(name.data(), name.data() + name.size(), shard.collection.value, hexadecimal);
  }
  return shard;
}

}  // namespace waggle
