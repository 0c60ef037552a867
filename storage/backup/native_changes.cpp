#include "storage/backup/native_changes.hpp"

#include <algorithm>

#include "storage/apply/change_feed.hpp"
#include "storage/apply/records.hpp"
#include "storage/chunk_stage.hpp"

namespace waggle {
namespace {
constexpr std::size_t ids_bytes_max = 32u << 20;  ///< that are held at a time
}  // namespace

result<native::progress> progress_of(const tenant_view& view, const collection_record& of) {
  // Shards that are spread have a change index of their own.
  native::progress out{of.spread ? of.spread->first.value : of.id.value, {}};
  const followed_collection followed{view.store_of(of), view.keys(), of.id};
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    const auto counters = followed.counters(shard_id(s));
    if (!counters) return counters.error();
    out.shards.push_back(counters->last_seq.value);
  }
  return out;
}

result<std::optional<std::vector<changed_point>>> changes_since(const tenant_view& view, const viewed_collection& of,
                                                                const native::progress& now,
                                                                const native::progress& base) {
  const std::optional<std::vector<changed_point>> unknown;
  if (now.collection != base.collection || now.shards.size() != base.shards.size()) return unknown;
  constexpr std::size_t changes_at_once = 16'384;
  const followed_collection followed{view.store_of(of.record), view.keys(), of.record.id};
  const auto worth_it = of.points / 2 + 1000;
  change_feed feed(base.shards.size());
  for (std::uint32_t s = 0; s < base.shards.size(); ++s) feed.pass({shard_id(s), seq_no(base.shards[s]), {}});
  std::vector<changed_point> changed;
  auto last_found = base.shards;
  std::size_t bytes = 0;
  for (bool more = true; more;) {
    auto page = feed.next(followed, changes_at_once);
    if (!page && page.error().code == ec::precondition_failed) return unknown;
    if (!page) return page.error();
    for (auto& change : page->changes) {
      feed.pass(change);
      if (change.id.empty()) continue;
      last_found[change.shard.value] = change.seq.value;
      bytes += sizeof(changed_point) + change.id.size();
      changed.push_back({std::move(change.id), change.shard});
    }
    if (changed.size() > worth_it || bytes > ids_bytes_max) return unknown;
    more = !page->is_last;
  }
  // The last change is always there, whatever it was: without it the index has lost some.
  if (last_found != now.shards) return unknown;
  std::ranges::sort(changed, {}, &changed_point::id);
  const auto [same, end] = std::ranges::unique(changed, {}, &changed_point::id);
  changed.erase(same, end);
  return std::optional(std::move(changed));
}

result<std::vector<std::optional<point>>> points_in(const tenant_view& view, const collection_record& of,
                                                    std::span<const changed_point> which) {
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
