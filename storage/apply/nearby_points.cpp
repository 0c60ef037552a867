#include "storage/apply/nearby_points.hpp"

#include <algorithm>

#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

result<encoded_points> read_nearby_points(const write_overlay& store, const tenant_keyspace& keys,
                                          collection_id collection, shard_id shard,
                                          const std::vector<std::string>& ids) {
  constexpr std::size_t ids_min = 64, passed_per_id = 16, scanned_bytes_max = 32u << 20, kept_bytes_max = 4u << 20;
  encoded_points found;
  if (ids.size() < ids_min || !std::ranges::is_sorted(ids)) return found;
  std::size_t passed = 0, scanned_bytes = 0, kept_bytes = 0;
  const auto take = [&](std::string_view key, std::string_view value) {
    if (const auto id = tenant_keyspace::rest(key); std::binary_search(ids.begin(), ids.end(), id)) {
      found.emplace_hint(found.end(), id, value);
      kept_bytes += value.size();
    }
    scanned_bytes += value.size();
    return ++passed < ids_min + passed_per_id * found.size() && scanned_bytes < scanned_bytes_max &&
           kept_bytes < kept_bytes_max;
  };
  const auto scanned = store.scan_while(kv_family::points, keys.point(collection, shard, ids.front()),
                                        keys.point(collection, shard, ids.back() + '\0'), take);
  if (!scanned) return scanned.error();
  return found;
}

}  // namespace waggle
