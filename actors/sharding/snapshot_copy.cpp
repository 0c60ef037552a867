#include "actors/sharding/snapshot_copy.hpp"

#include <algorithm>
#include <map>

#include "actors/data/collection_reader.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr std::size_t snapshot_page_points = 2000, snapshot_page_bytes = 2U << 20;
/// A copy has too few points if the snapshot was deleted meanwhile. If that keeps happening, points are missing.
constexpr unsigned snapshot_miscounts_max = 3;

bool lists_snapshot(const std::vector<snapshot_record>& sorted, const snapshot_record& one) {
  const auto found = std::ranges::lower_bound(sorted, one.id, {}, &snapshot_record::id);
  return found != sorted.end() && found->id == one.id && found->created_ms == one.created_ms;
}

import_snapshot_op empty_page_of(const snapshot_record& record) { return {record.id, encode_snapshot(record), {}, {}}; }

shard_ops import_into(std::uint32_t shard, import_snapshot_op page) {
  shard_ops part{shard_id(shard), {}};
  part.ops.emplace_back(std::move(page));
  return part;
}
}  // namespace

result<std::vector<snapshot_record>> snapshot_copy::list(const collection_store& source) const {
  std::map<std::string, std::vector<std::string>> by_id;
  const auto collect = [&by_id](std::string_view key, std::string_view value) {
    by_id[std::string(tenant_keyspace::rest(key))].emplace_back(value);
    return true;
  };
  for (std::uint32_t s = 0; s < old_shards_; ++s) {
    const auto [begin, end] = keys_.range(collection_, shard_id(s), 'z');
    if (const auto scanned = source.scan(kv_family::meta, begin, end, collect); !scanned) return scanned.error();
  }
  std::vector<snapshot_record> complete;
  for (const auto& [id, parts] : by_id) {
    for (std::size_t s = 0; parts.size() == old_shards_ && s < parts.size(); ++s) {
      auto part = decode_snapshot(id, parts[s]);
      if (!part) return part.error();
      if (s == 0) {
        complete.push_back(std::move(*part));
      } else {
        complete.back().points += part->points;
        complete.back().bytes += part->bytes;
      }
    }
  }
  return complete;
}

result<void> snapshot_copy::check_current(const collection_store& source) const {
  const auto listed = list(source);
  if (!listed) return listed.error();
  if (digest_of_snapshots(*listed) == digest()) return {};
  return failure(ec::conflict, "The collection's snapshots changed while they were copied");
}

result<std::vector<shard_ops>> snapshot_copy::next(const collection_store& source) {
  if (current_) return read_page(source);
  if (miscounts_ >= snapshot_miscounts_max)
    return failure(ec::precondition_failed, "A snapshot of the collection has fewer points than its record says");
  const auto listed = list(source);
  if (!listed) return listed.error();
  const auto stale = std::ranges::find_if(copied_, [&](const auto& one) { return !lists_snapshot(*listed, one); });
  if (stale != copied_.end()) {
    auto writes = remove(stale->id);
    copied_.erase(stale);
    return writes;
  }
  const auto missing = std::ranges::find_if(*listed, [&](const auto& one) { return !lists_snapshot(copied_, one); });
  if (missing == listed->end()) return std::vector<shard_ops>();
  for (std::uint32_t s = 0; s < old_shards_; ++s) {
    const auto task = source.get(keys_.range(collection_, shard_id(s), 'B').first);
    if (!task) return task.error();
    if (*task) return failure(ec::conflict, failure_reason::snapshot_task_running);
  }
  current_ = progress{*missing, std::vector<holding>(new_shards_)};
  return read_page(source);
}

result<std::vector<shard_ops>> snapshot_copy::read_page(const collection_store& source) {
  auto& at = *current_;
  // Only the last page has the size, so a shard counts it once.
  std::vector<import_snapshot_op> pages(new_shards_, empty_page_of({at.snapshot.id, at.snapshot.created_ms}));
  holding read;
  while (at.shard.value < old_shards_) {
    const auto prefix = keys_.snapshot_point(collection_, at.shard, at.snapshot.id, "");
    const auto begin = prefix + std::exchange(at.from, {});
    const auto add = [&](std::string_view key, std::string_view value) {
      const auto id = key.substr(prefix.size());
      const auto to = shard_of(id, new_shards_).value;
      const holding size{1, id.size() + value.size()};
      pages[to].ids.emplace_back(id);
      pages[to].values.emplace_back(value);
      at.sent[to] = at.sent[to] + size;
      read = read + size;
      if (read.points < snapshot_page_points && read.bytes < snapshot_page_bytes) return true;
      at.from.assign(id).push_back('\0');
      return false;
    };
    const auto scanned = source.scan(kv_family::points, begin, tenant_keyspace::after_prefix(prefix), add);
    if (!scanned) return scanned.error();
    if (!at.from.empty()) break;
    ++at.shard.value;
  }
  if (read.points == 0) return finish_snapshot();
  std::vector<shard_ops> writes;
  for (std::uint32_t s = 0; s < new_shards_; ++s)
    if (!pages[s].ids.empty()) writes.push_back(import_into(s, std::move(pages[s])));
  return writes;
}

std::vector<shard_ops> snapshot_copy::finish_snapshot() {
  const auto done = *std::exchange(current_, std::nullopt);
  const auto& whole = done.snapshot;
  holding sent;
  for (const auto& one : done.sent) sent = sent + one;
  if (sent.points != whole.points) {
    ++miscounts_;
    return remove(whole.id);
  }
  // The tenant is billed for the snapshot's size, so the shards' shares add up to exactly that.
  const auto scale = static_cast<double>(whole.bytes) / static_cast<double>(std::max<std::uint64_t>(sent.bytes, 1));
  auto first = whole;
  std::vector<shard_ops> writes;
  for (std::uint32_t s = 1; s < new_shards_; ++s) {
    const auto share = static_cast<std::uint64_t>(scale * static_cast<double>(done.sent[s].bytes));
    const snapshot_record part{whole.id, whole.created_ms, done.sent[s].points, std::min(share, first.bytes)};
    first.points -= part.points;
    first.bytes -= part.bytes;
    writes.push_back(import_into(s, empty_page_of(part)));
  }
  writes.push_back(import_into(0, empty_page_of(first)));
  copied_.insert(std::ranges::lower_bound(copied_, whole.id, {}, &snapshot_record::id), whole);
  return writes;
}

std::vector<shard_ops> snapshot_copy::remove(const std::string& snapshot) const {
  std::vector<shard_ops> writes;
  writes.reserve(new_shards_);
  for (std::uint32_t s = 0; s < new_shards_; ++s) writes.push_back({shard_id(s), {delete_snapshot_op{snapshot}}});
  return writes;
}

}  // namespace waggle
