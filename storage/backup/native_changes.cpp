#include "storage/backup/native_changes.hpp"

#include <algorithm>

#include "storage/apply/change_trim.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
constexpr std::size_t ids_bytes_max = 32u << 20;  ///< that are held at a time
}  // namespace

result<native::progress> progress_of(const tenant_view& view, const collection_record& of) {
  // Shards that are spread have a change index of their own.
  native::progress out{of.spread ? of.spread->first.value : of.id.value, {}};
  const auto store = view.store_of(of);
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    const auto found = store.get(view.keys().counters(of.id, shard_id(s)));
    if (!found) return found.error();
    const auto counters = *found ? decode_counters(**found) : result<shard_counters>(shard_counters{});
    if (!counters) return counters.error();
    out.shards.push_back(counters->last_seq.value);
  }
  return out;
}

result<std::optional<std::vector<changed_point>>> changes_since(const tenant_view& view, const viewed_collection& of,
                                                                const native::progress& now, const native::progress& base) {
  const std::optional<std::vector<changed_point>> unknown;
  if (now.collection != base.collection || now.shards.size() != base.shards.size()) return unknown;
  const auto keys = view.keys();
  const auto worth_it = of.points / 2 + 1000;
  std::vector<changed_point> changed;
  std::size_t bytes = 0;
  for (std::uint32_t s = 0; s < now.shards.size(); ++s) {
    if (now.shards[s] < base.shards[s]) return unknown;
    if (now.shards[s] == base.shards[s]) continue;
    const auto begin = keys.change(of.record.id, shard_id(s), seq_no(base.shards[s] + 1));
    const auto end = keys.range(of.record.id, shard_id(s), 'S').second;
    const auto trimmed = trimmed_through(view.store_of(of.record), keys, of.record.id, shard_id(s));
    if (!trimmed) return trimmed.error();
    if (trimmed->value > base.shards[s]) return unknown;
    std::uint64_t last = 0;
    bool too_many = false;
    const auto scanned = view.store_of(of.record).scan(
        kv_family::points, begin, end,
        [&](std::string_view key, std::string_view value) {
          last = tenant_keyspace::read_be64(tenant_keyspace::rest(key));
          changed.push_back({std::string(value.substr(1)), shard_id(s)});
          bytes += sizeof(changed_point) + value.size();
          too_many = changed.size() > worth_it || bytes > ids_bytes_max;
          return !too_many;
        });
    if (!scanned) return scanned.error();
    // The last change is always there, whatever it was: without it the index has lost some.
    if (too_many || last != now.shards[s]) return unknown;
  }
  std::ranges::sort(changed, {}, &changed_point::id);
  const auto [same, end] = std::ranges::unique(changed, {}, &changed_point::id);
  changed.erase(same, end);
  return std::optional(std::move(changed));
}

result<std::vector<std::optional<point>>> points_in(const tenant_view& view, const collection_record& of, std::span<const changed_point> which) {
  std::vector<std::string> keys;
  for (const auto& one : which) keys.push_back(view.keys().point(of.id, one.shard, one.id));
  const auto stored = view.store_of(of).get(keys);
  if (!stored) return stored.error();
  std::vector<std::optional<point>> all(which.size());
  for (std::size_t i = 0; i < all.size(); ++i) {
    if (!(*stored)[i]) continue;
    auto record = decode_point(which[i].id, *(*stored)[i]);
    if (!record) return record.error();
    if (!has_lapsed(record->data.expires_ms, view.now_ms())) all[i] = std::move(record->data);
  }
  return all;
}

}  // namespace waggle
