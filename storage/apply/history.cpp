#include "storage/apply/history.hpp"

#include <algorithm>
#include <limits>

#include "base/codec.hpp"
#include "storage/apply/deleted_collection.hpp"
#include "storage/apply/late_changes.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/stored_point.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
using kv_family::points;
using kv_family::meta;
constexpr std::uint8_t version = 1, extended_version = 2;
constexpr std::size_t forgotten_points_max = 10'000;  ///< in one entry, and what one change has beyond that
constexpr std::string_view history_space = "history";
constexpr char mirror_kind = 'H';

failure corrupt(const char* what) {
  failure f(ec::corrupt_data);
  f.log_text = std::string("history: ") + what;
  return f;
}

void put_ids(byte_writer& w, const std::vector<collection_id>& ids) {
  w.varint(ids.size());
  for (const auto id : ids) w.varint(id.value);
}
std::vector<collection_id> get_ids(byte_reader& r) {
  std::vector<collection_id> ids;
  for (auto n = r.varint(); n > 0 && r.ok(); --n) ids.emplace_back(r.varint());
  return ids;
}
}  // namespace

bool kept_history::exceeds(std::uint64_t bytes_max) const {
  constexpr std::uint64_t free_copies = 3;  // so that a mistake outlives two restores to the wrong time
  return bytes_max != 0 && bytes > bytes_max + std::min(freed, free_copies * peak);
}

std::string encode_history(const kept_history& h) {
  std::string out;
  byte_writer w(out);
  w.fixed(h.extended ? extended_version : version);
  for (const auto v : {h.window_ms, h.since, h.first, h.next, h.bytes}) w.varint(v);
  for (const auto v : {h.since_ms, h.last_ms, h.first_ms}) w.fixed(v);
  if (h.extended)
    for (const auto v : {h.freed, h.peak}) w.varint(v);
  return out;
}

result<kept_history> decode_history(std::string_view bytes) {
  byte_reader r(bytes);
  const auto written = r.fixed<std::uint8_t>();
  if (written != version && written != extended_version) return corrupt("version");
  kept_history h;
  h.extended = written == extended_version;
  for (auto* v : {&h.window_ms, &h.since, &h.first, &h.next, &h.bytes}) *v = r.varint();
  for (auto* v : {&h.since_ms, &h.last_ms, &h.first_ms}) *v = r.fixed<std::int64_t>();
  if (h.extended)
    for (auto* v : {&h.freed, &h.peak}) *v = r.varint();
  return r.done() ? result<kept_history>(h) : corrupt("what is kept");
}

result<kept_history> load_history(const write_overlay& store, const tenant_id& owner) {
  const auto bytes = store.get(meta, history_keys(owner).kept());
  if (!bytes) return bytes.error();
  return *bytes ? decode_history(**bytes) : result<kept_history>(kept_history{});
}

void save_history(write_overlay& store, const tenant_id& owner, const kept_history& kept) {
  const bool empty = kept == kept_history{};
  for (auto key : {history_keys(owner).kept(), history_keys::mirror(owner)}) {
    if (empty)
      store.erase(meta, std::move(key));
    else
      store.put(meta, std::move(key), encode_history(kept));
  }
}

result<void> mirror_history(write_overlay& store, const tenant_id& owner) {
  const auto kept = load_history(store, owner);
  if (!kept) return kept.error();
  // Only that: the tenant's own database may be further on than this entry.
  if (*kept != kept_history{})
    store.put(meta, history_keys::mirror(owner), encode_history(*kept));
  else
    store.erase(meta, history_keys::mirror(owner));
  return {};
}

operation set_policy(const history_policy& policy) {
  put_record_op op;
  op.space = history_space;
  byte_writer w(op.value);
  w.varint(policy.window_ms);
  w.varint(policy.bytes_max);
  if (policy.extended) w.fixed(extended_version);
  return op;
}

std::optional<history_policy> policy_in(const log_entry& entry) {
  if (entry.parts.size() != 1 || entry.parts.front().ops.size() != 1) return std::nullopt;
  const auto* op = std::get_if<put_record_op>(&entry.parts.front().ops.front());
  if (!op || op->space != history_space) return std::nullopt;
  byte_reader r(op->value);
  history_policy policy;
  policy.window_ms = r.varint();
  policy.bytes_max = r.varint();
  policy.extended = r.left() > 0;
  if (policy.extended && r.fixed<std::uint8_t>() != extended_version) r.fail();
  return r.done() ? std::optional(policy) : std::nullopt;
}

std::string history_keys::point(collection_id c, shard_id s, std::string_view id, seq_no until) const {
  std::string rest(id);
  rest += '\0';  // no id has one: they sort as the points do
  rest += be64(until.value);
  return keys_.range(c, s, 'O', rest).first;
}

// Beside those of group_keys.hpp and storage/kv/tenant_route.
std::string history_keys::mirror(const tenant_id& owner) {
  return mirrors().first.append(reinterpret_cast<const char*>(owner.bytes.data()), owner.bytes.size());
}
std::pair<std::string, std::string> history_keys::mirrors() {
  const std::string nobody(16, '\xff');
  return {nobody + mirror_kind, nobody + static_cast<char>(mirror_kind + 1)};
}

std::string encode_change(const past_change& change) {
  std::string out;
  byte_writer w(out);
  w.fixed(change.freed != 0 ? extended_version : version);
  w.varint(change.position);
  w.fixed(change.time_ms);
  w.varint(change.bytes);
  w.varint(change.parts.size());
  for (const auto& part : change.parts) {
    w.varint(part.collection.value);
    w.varint(part.shard.value);
    w.varint(part.points.size());
    for (const auto& one : part.points) {
      w.text(one.id);
      w.varint(one.until.value);
    }
  }
  put_ids(w, change.collections);
  put_ids(w, change.dropped);
  if (change.freed != 0) w.varint(change.freed);
  return out;
}

result<past_change> decode_change(std::string_view bytes) {
  byte_reader r(bytes);
  past_change change;
  const auto written = r.fixed<std::uint8_t>();
  const bool known = written == version || written == extended_version;
  change.position = r.varint();
  change.time_ms = r.fixed<std::int64_t>();
  change.bytes = r.varint();
  for (auto n = r.varint(); known && n > 0 && r.ok(); --n) {
    auto& part = change.parts.emplace_back();
    part.collection = collection_id(r.varint());
    part.shard = shard_id(static_cast<std::uint32_t>(r.varint()));
    for (auto m = r.varint(); m > 0 && r.ok(); --m) {
      std::string id(r.text());
      part.points.push_back({std::move(id), seq_no(r.varint())});
    }
  }
  change.collections = get_ids(r);
  change.dropped = get_ids(r);
  if (written == extended_version) change.freed = r.varint();
  return known && r.done() ? result<past_change>(std::move(change)) : corrupt("change");
}

void history_writer::begin(const tenant_id& owner, std::uint64_t position) {
  keys_ = history_keys(owner);
  owner_ = owner;
  now_ = {};
  now_.position = position;
}

void history_writer::put(std::string key, std::string value, std::optional<std::size_t> counted) {
  now_.bytes += key.size() + counted.value_or(value.size());
  overlay_.put(points, std::move(key), std::move(value));
}

past_change::part& history_writer::part_of(collection_id collection, shard_id shard) {
  // A request goes through its shards one after the other.
  const auto found = std::find_if(now_.parts.rbegin(), now_.parts.rend(),
                                  [&](const auto& part) { return part.collection == collection && part.shard == shard; });
  return found != now_.parts.rend() ? *found : now_.parts.emplace_back(past_change::part{collection, shard, {}});
}

void history_writer::keep_seq(collection_id collection, shard_id shard, seq_no last) {
  if (is_annex(owner_)) return;
  const auto parts = now_.parts.size();
  part_of(collection, shard);
  if (now_.parts.size() > parts) put(keys_.seq(collection, shard, now_.position), tenant_keyspace::be64(last.value));
}

void history_writer::keep_point(collection_id collection, shard_id shard, const stored_point& old, seq_no until) {
  auto value = encode_stored_point(old.seq, old.data, old.missing);
  const auto size = whole_size(value);
  put(keys_.point(collection, shard, old.data.id.str(), until), std::move(value), size);
  part_of(collection, shard).points.push_back({old.data.id.str(), until});
}

result<void> history_writer::keep_collection(collection_id collection) {
  if (!on() || is_annex(owner_) || std::ranges::find(now_.collections, collection) != now_.collections.end()) return {};
  auto before = overlay_.get(meta, tenant_keyspace::of_verified_owner(owner_).collection_record(collection));
  if (!before) return before.error();
  put(keys_.collection(collection, now_.position), std::move(*before).value_or(""));
  now_.collections.push_back(collection);
  return {};
}

void history_writer::keep_dropped(const collection_record& record, std::uint64_t bytes) {
  const auto keys = tenant_keyspace::of_verified_owner(owner_);
  for (std::uint32_t s = 0; s < record.config.shard_count; ++s) {
    const auto shard = shard_id(s);
    overlay_.erase_range(points, keys.range(record.id, shard, '\0').first, keys.range(record.id, shard, 'O').first);
    overlay_.erase_range(points, keys.range(record.id, shard, 'Q').second, keys.range(record.id, shard, '\xff').first);
  }
  now_.bytes += bytes;
  now_.dropped.push_back(record.id);
}

void history_writer::count_freed(std::uint64_t bytes, std::uint64_t stored, kept_history& kept) {
  if (!kept.extended || bytes == 0) return;
  now_.freed += bytes;
  kept.peak = kept.freed == 0 ? stored : std::max(kept.peak, stored);
  kept.freed += bytes;
}

void history_writer::finish(std::int64_t time_ms, kept_history& kept) {
  kept.last_ms = std::max(kept.last_ms, time_ms);
  if (kept.first == kept.next) kept.first_ms = kept.last_ms;
  auto key = keys_.change(kept.next++);
  now_.time_ms = kept.last_ms;
  note_accepted_time(overlay_, owner_, now_, time_ms);
  now_.bytes += key.size();
  kept.bytes += now_.bytes;
  overlay_.put(points, std::move(key), encode_change(now_));
  begin(owner_, 0);
}

namespace {
result<void> forget(write_overlay& overlay, const tenant_id& owner, const past_change& change) {
  const history_keys keys(owner);
  for (const auto& part : change.parts) {
    overlay.erase(points, keys.seq(part.collection, part.shard, change.position));
    for (const auto& one : part.points) overlay.erase(points, keys.point(part.collection, part.shard, one.id, one.until));
  }
  for (const auto id : change.collections) overlay.erase(points, keys.collection(id, change.position));
  for (const auto id : change.dropped) {
    const auto space = tenant_keyspace::of_verified_owner(owner);
    const auto distributed = overlay.get(meta, space.collection_record(id));
    if (!distributed) return distributed.error();
    const auto deleted = find_deleted_collection(overlay, owner, id);
    if (!deleted) return deleted.error();
    if (!*distributed && !*deleted) {
      const auto [begin, end] = space.collection_range(id);
      overlay.erase_range(points, begin, end);
      continue;
    }
    const auto record = *deleted ? result<collection_record>((*deleted)->record) : decode_collection(**distributed);
    if (!record) return record.error();
    for (std::uint32_t s = 0; record->spread && s < record->config.shard_count; ++s) {
      const auto [begin, end] = space.range(id, shard_id(s), 'P');
      overlay.erase_range(points, begin, end);
    }
  }
  return forget_accepted_time(overlay, owner, change.position);
}
}  // namespace

result<void> forget_history(write_overlay& overlay, const tenant_id& owner, std::int64_t now_ms, std::uint64_t bytes_max, kept_history& kept) {
  const auto window_ms = static_cast<std::int64_t>(std::min<std::uint64_t>(kept.window_ms, std::numeric_limits<std::int64_t>::max() / 2));
  const auto horizon_ms = window_ms == 0 ? std::numeric_limits<std::int64_t>::max() : now_ms - window_ms;
  for (std::size_t count = 0; kept.first < kept.next; ++kept.first) {
    const auto key = history_keys(owner).change(kept.first);
    const auto bytes = overlay.get(points, key);
    if (!bytes) return bytes.error();
    if (!*bytes) return corrupt("a change is missing");
    const auto change = decode_change(**bytes);
    if (!change) return change.error();
    kept.first_ms = change->time_ms;
    const bool too_much = kept.exceeds(bytes_max);
    if (count >= forgotten_points_max || (change->time_ms > horizon_ms && !too_much)) return {};
    if (auto forgotten = forget(overlay, owner, *change); !forgotten) return forgotten;
    overlay.erase(points, key);
    kept.since = std::max(kept.since, change->position);
    kept.since_ms = std::max(kept.since_ms, change->time_ms);
    kept.bytes -= std::min(kept.bytes, change->bytes);
    kept.freed -= std::min(kept.freed, change->freed);
    ++count;
    for (const auto& part : change->parts) count += 1 + part.points.size();
  }
  if (kept.window_ms == 0) kept = {};
  return {};
}

}  // namespace waggle
