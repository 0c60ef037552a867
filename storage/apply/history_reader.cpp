#include "storage/apply/history_reader.hpp"

#include <algorithm>
#include <limits>
#include <map>
#include <utility>

#include "storage/apply/account.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
using kv_family::points;
}

result<history_reader> history_reader::open(const kv_store& kv, const kv_snapshot* at, const tenant_id& owner) {
  history_reader reader(kv, at, owner);
  const write_overlay store(kv, at);
  const auto kept = load_history(store, owner);
  if (!kept) return kept.error();
  const auto account = load_account(store, owner);
  if (!account) return account.error();
  reader.kept_ = *kept;
  if (*account) reader.position_ = (*account)->now.position;
  return reader;
}

result<seq_no> history_reader::last_seq(collection_id collection, shard_id shard, std::uint64_t position) const {
  const auto keys = tenant_keyspace::of_verified_owner(owner_);
  seq_no last(std::numeric_limits<std::uint64_t>::max());  // no change since: all that there is
  const auto take = [&last](std::string_view, std::string_view value) {
    last = seq_no(tenant_keyspace::read_be64(value));
    return false;
  };
  const auto scanned = kv_->scan(points, history_keys(owner_).seq(collection, shard, position + 1), keys.range(collection, shard, 'Q').second, take, at_);
  return scanned ? result<seq_no>(last) : scanned.error();
}

result<std::vector<history_reader::collection>> history_reader::collections(std::uint64_t position) const {
  const auto keys = tenant_keyspace::of_verified_owner(owner_);
  std::map<std::uint64_t, std::string> records;  // by id; "": there was none
  const auto [old_begin, old_end] = keys.range({}, {}, 'V');
  const auto take_old = [&records, position](std::string_view key, std::string_view value) {
    const auto place = tenant_keyspace::rest(key);
    // The first change behind the position says what there was.
    if (tenant_keyspace::read_be64(place.substr(8)) > position) records.try_emplace(tenant_keyspace::read_be64(place), value);
    return true;
  };
  if (auto scanned = kv_->scan(points, old_begin, old_end, take_old, at_); !scanned) return scanned.error();
  const auto [begin, end] = keys.catalog_range();
  const auto take_now = [&records](std::string_view key, std::string_view value) {
    records.try_emplace(tenant_keyspace::read_be64(tenant_keyspace::rest(key)), value);
    return true;
  };
  if (auto scanned = kv_->scan(kv_family::meta, begin, end, take_now, at_); !scanned) return scanned.error();

  std::vector<collection> all;
  for (const auto& [id, bytes] : records) {
    if (bytes.empty()) continue;
    auto record = decode_collection(bytes);
    if (!record) return record.error();
    if (record->is_unfinished_fork()) continue;  // it may have been deleted before it had all its points
    auto& one = all.emplace_back();
    one.record = std::move(*record);
    // A position inside the restore of a snapshot, or a large write by filter, stands for the points before it.
    if (const auto task = std::exchange(one.record.task, std::nullopt); task && rewrites_points(task->kind)) {
      if (task->position < kept_.since) return failure::validation("lsn", "is inside a snapshot restore or write by filter whose start is no longer kept; choose a later one");
      one.last = task->last_seqs;
      continue;
    }
    for (std::uint32_t s = 0; s < one.record.config.shard_count; ++s) {
      const auto last = last_seq(one.record.id, shard_id(s), position);
      if (!last) return last.error();
      one.last.push_back(*last);
    }
  }
  return all;
}

result<history_reader::mark> history_reader::change(std::uint64_t number) const {
  std::string bytes;
  const auto found = kv_->get(points, history_keys(owner_).change(number), bytes, at_);
  if (!found) return found.error();
  const auto change = decode_change(bytes);
  if (!change) return change.error();
  return mark{change->position, change->time_ms};
}

template <class Before>
result<history_reader::mark> history_reader::find(Before is_before) const {
  mark best{kept_.since, kept_.since_ms};
  for (auto from = kept_.first, to = kept_.next; from < to;) {
    const auto middle = from + (to - from) / 2;
    const auto one = change(middle);
    if (!one) return one.error();
    if (is_before(*one)) {
      // What was kept before the history began anew is only there to be forgotten.
      if (one->position > best.position) best = *one;
      from = middle + 1;
    } else {
      to = middle;
    }
  }
  return best;
}

result<history_reader::mark> history_reader::find_time(std::int64_t time_ms) const {
  return find([time_ms](const mark& one) { return one.time_ms <= time_ms; });
}

result<history_reader::mark> history_reader::find_position(std::uint64_t position) const {
  return find([position](const mark& one) { return one.position <= position; });
}

result<std::vector<history_reader::mark>> history_reader::marks(std::size_t count_max) const {
  const auto length = kept_.next - kept_.first;
  const auto count = std::min<std::uint64_t>(length, count_max);
  std::vector<mark> all;
  for (std::uint64_t i = 1; i <= count; ++i) {
    const auto one = change(kept_.first + length / count * i + length % count * i / count - 1);
    if (!one) return one.error();
    if (one->position > kept_.since) all.push_back(*one);
  }
  return all;
}

}  // namespace waggle
