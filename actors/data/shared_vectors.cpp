#include "actors/data/shared_vectors.hpp"

#include "actors/data/segment_vectors.hpp"
#include "actors/data/shard_loader.hpp"
#include "storage/apply/change_trim.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/segment/vector_locations.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {
result<value_sharing::locator> locator_of(value_sharing::paths files, const shard_key& shard) {
  std::vector<vector_locations> all;
  for (const auto& file : files) {
    auto one = vector_locations::read(file.string(), shard);
    if (!one) return one.error();
    all.push_back(std::move(*one));
  }
  return value_sharing::locator([all = std::move(all)](std::string_view value) {
    value_sharing::location found;
    const auto record = decode_point("", value);
    for (std::size_t i = 0; record && i < all.size() && found.ranges.empty(); ++i) {
      found.file = i;
      for (const auto& [offset, size] : all[i].of(record->seq)) found.ranges.push_back({offset, size});
    }
    return found;
  });
}
}  // namespace

shard_key shard_of_prefix(std::string_view prefix) {
  return *shard_with_points_at(std::string(prefix) + point_key_kind);
}

result<sharing_outcome> share_vectors(kv_store& kv, const tenant_keyspace& keys, const shard_key& shard,
                                      const std::filesystem::path& directory, sharing_mode mode,
                                      std::atomic<bool>& stop) {
  // The compaction rewrites all of the shard's points, so it has to free a share of them.
  constexpr std::uint64_t bytes_per_gain_max = 16;
  constexpr std::uint64_t file_bytes_min = 1U << 20;  // well above its parity
  // A restore or fork would write points behind the compaction.
  if (const auto whole = check_not_restoring(kv, nullptr, keys, shard.collection); !whole) {
    if (whole.error().code != ec::not_ready) return whole.error();
    return sharing_outcome{{}, 0, true};
  }
  const auto stored = read_stored_shard(kv, keys, shard, nullptr);
  if (!stored) return stored.error();
  const auto& counters = stored->counters;
  const auto vector_bytes = counters.bytes - counters.payload_bytes;
  const bool shares = mode != sharing_mode::off && vector_bytes > counters.points * value_sharing::range_bytes_min;
  sharing_outcome out;
  std::uint64_t file_bytes = 1;
  for (const auto& ref : stored->segments) {
    std::error_code missing;
    const auto size = std::filesystem::file_size(directory / ref.file, missing);
    if (!shares || missing || is_spill(ref.file) || size < file_bytes_min) continue;
    if (!value_sharing::can_be_shared(directory / ref.file)) continue;
    out.files.push_back(directory / ref.file);
    file_bytes += size;
  }

  value_sharing sharing(kv);
  const auto prefix = keys.counters(shard.collection, shard.shard).substr(0, shard_prefix_bytes);
  if (auto released = sharing.release(prefix, out.files); !released) return released.error();
  auto differs = sharing.compare(prefix, out.files);
  if (!differs) return differs.error();
  const double vector_share = std::min(1.0, static_cast<double>(vector_bytes) / static_cast<double>(file_bytes));
  const auto gain =
      differs->stale_bytes + static_cast<std::uint64_t>(static_cast<double>(differs->unshared_bytes) * vector_share);
  const bool worthwhile =
      (differs->stale_bytes != 0 || gain >= sharing_gain_bytes_min) && gain * bytes_per_gain_max >= file_bytes;
  const bool relinks = has_broken_link(kv.damage(), shard);
  if (mode == sharing_mode::always || relinks ? gain != 0 : worthwhile) {
    const auto locate = locator_of(out.files, shard);
    if (!locate) return locate.error();
    if (auto shared = sharing.share(prefix, out.files, *locate, stop); !shared) return shared.error();
    if (auto released = sharing.release(prefix, out.files); !released) return released.error();
    differs = sharing.compare(prefix, out.files);
    if (!differs) return differs.error();
    if (differs->stale_bytes != 0) return failure(ec::not_ready, "Some points still need a replaced segment file");
    out.freed_bytes = gain;
  }
  if (relinks) kv.damage().clear_if([&](const damage_report& one) { return shard_with_broken_link(one) == shard; });
  out.is_unfinished = differs->has_retired;
  return out;
}

}  // namespace waggle
