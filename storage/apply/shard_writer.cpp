#include "storage/apply/shard_writer.hpp"

#include <algorithm>
#include <unordered_set>

#include "base/json.hpp"
#include "storage/apply/fork_writer.hpp"
#include "storage/apply/nearby_points.hpp"
#include "storage/apply/parents.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/staged_changes.hpp"
#include "storage/apply/vector_rules.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/vector_codec.hpp"
#include "storage/payload/payload.hpp"

namespace waggle {
namespace {
using kv_family::points;
using kv_family::meta;

std::string change_value(char op, std::string_view id) {
  std::string value(1, op);
  value += id;
  return value;
}
}  // namespace

shard_writer::shard_writer(write_overlay& overlay, std::uint64_t& written, std::shared_ptr<const collection_record> collection, shard_id shard)
    : overlay_(overlay),
      written_(written),
      collection_(std::move(collection)),
      keys_(tenant_keyspace::of_verified_owner(collection_->owner)),
      shard_(shard) {
  delta_.key = {collection_->owner, collection_->id, shard};
}

/// `retire` may store a copy, and a rehearsal compares them.
bool shard_writer::keeps_old_points() const {
  return history_ != nullptr || recorder_ != nullptr || (collection_->task && collection_->task->kind == task_kind::snapshot);
}

void shard_writer::record_put(const stored_point* old, const point& now) {
  using kind = staged_change::kind;
  const auto* was = old != nullptr && old->missing.by_name.empty() ? &old->data : nullptr;
  const bool same_vectors = was != nullptr && was->vector == now.vector && was->named == now.named && was->sparse == now.sparse &&
                            was->stored_as == now.stored_as && was->id.integer() == now.id.integer();
  staged_change change{kind::point, now.id.str(), {}};
  if (same_vectors && was->expires_ms == now.expires_ms)
    change = {kind::payload, now.id.str(), now.payload};
  else if (same_vectors && was->payload == now.payload)
    change = {kind::expiry, now.id.str(), tenant_keyspace::be64(static_cast<std::uint64_t>(now.expires_ms))};
  else
    change.value = encode_point(seq_no{}, now);
  recorder_->add(shard_, std::move(change), std::max(logical_bytes(now), old != nullptr ? logical_bytes(old->data) : 0));
}

result<void> shard_writer::load() {
  auto bytes = overlay_.get(points, keys_.counters(collection_->id, shard_));
  if (!bytes) return bytes.error();
  if (!*bytes) return {};
  auto counters = decode_counters(**bytes);
  if (!counters) return counters.error();
  counters_ = *counters;
  return {};
}

result<void> shard_writer::read_ahead(const std::vector<std::string>& ids) {
  auto found = read_nearby_points(overlay_, keys_, collection_->id, shard_, ids);
  // Damage matters only if it is in a point that is needed.
  if (!found) return found.error().code == ec::corrupt_data ? result<void>() : found.error();
  ahead_.merge(*found);
  return {};
}

result<std::optional<stored_point>> shard_writer::read(const std::string& id) {
  auto known = ahead_.extract(id);
  auto bytes = known.empty() ? overlay_.get(points, keys_.point(collection_->id, shard_, id))
                             : result<std::optional<std::string>>(std::optional<std::string>(std::move(known.mapped())));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<stored_point>{};
  auto record = decode_stored_point(id, **bytes);
  if (!record) return record.error();
  return std::optional<stored_point>(std::move(*record));
}

result<std::optional<stored_point>> shard_writer::find(const std::string& id, write_outcome& out) {
  auto found = read(id);
  if (!found || !*found || !(*found)->data.expired(now_ms_)) return found;
  if (auto gone = remove(**found, out); !gone) return gone.error();
  return std::optional<stored_point>{};
}

result<void> shard_writer::count_parent(const std::string& payload, int change) {
  const auto parent = parent_of(payload);
  const auto more = parent ? count_child(overlay_, keys_, collection_->id, *parent, change) : result<int>(change);
  if (!more) return more.error();
  // A shard's share may be negative (modulo 2^64); only the sum over the shards of a group means something.
  counters_.documents += static_cast<std::uint64_t>(std::int64_t{*more});
  return {};
}

seq_no shard_writer::next_seq() {
  if (history_) history_->keep_seq(collection_->id, shard_, counters_.last_seq);
  return seq_no(++counters_.last_seq.value);
}

result<void> shard_writer::retire(const stored_point& old, seq_no at) {
  if (history_) history_->keep_point(collection_->id, shard_, old, at);
  // Copy on write: the snapshot's steps may not have reached this point yet.
  if (const auto& task = collection_->task; task && task->kind == task_kind::snapshot && old.seq <= task->last_seqs[shard_.value]) {
    if (!collection_->is_being_forked())
      overlay_.put(points, keys_.snapshot_point(collection_->id, shard_, task->snapshot, old.data.id.str()), encode_stored_point(old.seq, old.data, old.missing));
    else if (auto kept = fork_writer(overlay_, keys_, task->partner, shard_).keep(old); !kept)
      return kept;
  }
  overlay_.erase(points, keys_.change(collection_->id, shard_, old.seq));
  if (collection_->is_indexed()) overlay_.put(points, keys_.tombstone(collection_->id, shard_, old.seq), tenant_keyspace::be64(at.value));
  if (old.data.expires_ms != 0) {
    overlay_.erase(points, keys_.expiry(collection_->id, shard_, old.data.expires_ms, old.seq));
    --counters_.expiring;
  }
  delta_.tombstones.push_back({old.seq, at});
  counters_.bytes -= logical_bytes(old.data);
  counters_.payload_bytes -= old.data.payload.size();
  --counters_.points;
  return count_parent(old.data.payload, -1);
}

void shard_writer::add_row(point&& p, const missing_vectors& missing, const stored_point* old) {
  if (old && old->data.vector == p.vector && old->data.named == p.named) same_vectors_.push_back(p.id.str());
  const auto seq = counters_.last_seq;
  auto record = encode_stored_point(seq, p, missing);
  const bool whole = !record.starts_with(value_reference::version_1);
  overlay_.put(points, keys_.point(collection_->id, shard_, p.id.str()), std::move(record));
  if (recorder_ == nullptr) overlay_.put(points, keys_.change(collection_->id, shard_, seq), change_value('+', p.id.str()));
  if (p.expires_ms != 0) {
    overlay_.put(points, keys_.expiry(collection_->id, shard_, p.expires_ms, seq), p.id.str());
    ++counters_.expiring;
  }
  counters_.bytes += logical_bytes(p);
  written_ += logical_bytes(p);
  counters_.payload_bytes += p.payload.size();
  ++counters_.points;
  if (!whole) return request_reload();  // its zeros must not reach a segment
  if (collection_->is_indexed() && recorder_ == nullptr) delta_.rows.push_back({seq, std::move(p)});
}

result<item_outcome> shard_writer::upsert(point&& p, write_outcome& out, const missing_vectors& missing) {
  if (p.expires_ms == 0 && collection_->ttl_seconds != 0)
    p.expires_ms = now_ms_ + 1000 * static_cast<std::int64_t>(collection_->ttl_seconds);
  adopt_layouts(collection_->config.vectors, p.named);
  return put(std::move(p), out, missing);
}

result<item_outcome> shard_writer::put(point&& p, write_outcome& out, const missing_vectors& missing) {
  item_outcome item;
  const auto& config = collection_->config;
  // A restore or a clone compares what it has built with its source.
  if (!collection_->aside()) drop_undeclared(config.vectors, p);
  p.stored_as = config.vectors.default_stored_as;
  vector_codec::round_to(p.stored_as, p.vector);
  if (!named_vectors_fit(p)) return item_outcome{ec::payload_too_large, {}, false};
  if (!holds_default_vector_of(config, p)) {
    item.code = ec::dimension_mismatch;
    return item;
  }
  const lost_vectors_as_zeros discarded(!keeps_old_points());
  auto old = find(p.id.str(), out);
  if (!old) return old.error();
  item.seq = next_seq();
  item.created = !old->has_value();
  if (*old)
    if (auto done = retire(**old, item.seq); !done) return done.error();
  if (auto done = count_parent(p.payload, +1); !done) return done.error();
  const auto before = *old ? logical_bytes((*old)->data) : 0, after = logical_bytes(p);
  (after > before ? out.bytes_added : out.bytes_freed) += after > before ? after - before : before - after;
  ++(item.created ? out.inserted : out.updated);
  if (recorder_ != nullptr) record_put(*old ? &**old : nullptr, p);
  add_row(std::move(p), missing, *old ? &**old : nullptr);
  return item;
}

result<item_outcome> shard_writer::erase(const std::string& id, seq_no only_version, write_outcome& out) {
  item_outcome item;
  const lost_vectors_as_zeros discarded(!keeps_old_points());
  auto old = find(id, out);
  if (!old) return old.error();
  if (!*old) {
    item.code = ec::vector_not_found;
    return item;
  }
  if (only_version.value != 0 && (*old)->seq != only_version) {
    item.code = ec::precondition_failed;
    return item;
  }
  auto gone = remove(**old, out);
  if (!gone) return gone.error();
  item.seq = *gone;
  return item;
}

result<seq_no> shard_writer::remove(const stored_point& old, write_outcome& out) {
  const auto seq = next_seq();
  if (auto done = retire(old, seq); !done) return done.error();
  const auto& id = old.data.id.str();
  out.bytes_freed += logical_bytes(old.data);
  overlay_.erase(points, keys_.point(collection_->id, shard_, id));
  overlay_.put(points, keys_.change(collection_->id, shard_, seq), change_value('-', id));
  ++out.deleted;
  if (recorder_ != nullptr) recorder_->add(shard_, {staged_change::kind::erase, id, {}}, logical_bytes(old.data));
  return seq;
}

result<item_outcome> shard_writer::update(const update_point_op& op, write_outcome& out) {
  item_outcome item;
  auto old = find(op.id, out);
  if (!old) return old.error();
  if (op.replacement) {
    if (op.if_version == (*old ? (*old)->seq.value : 0)) return upsert(point(*op.replacement), out);
    return item_outcome{ec::precondition_failed, {}, false};
  }
  if (!*old) {
    item.code = ec::vector_not_found;
    return item;
  }
  if (op.if_version && (*old)->seq.value != *op.if_version) {
    item.code = ec::precondition_failed;
    return item;
  }
  point changed = (*old)->data;
  if (op.vector) changed.vector = *op.vector;
  if (op.payload) changed.payload = *op.payload;
  std::erase_if(changed.named, [&op](const named_vector& v) { return std::ranges::count(op.erased, v.name) != 0; });
  auto incoming = op.named;
  adopt_layouts(collection_->config.vectors, incoming);
  if (op.vector) (*old)->missing.by_name.erase("");
  for (const auto& v : incoming) (*old)->missing.by_name.erase(v.name);
  for (auto& v : incoming) put_by_name(changed.named, std::move(v));
  return put(std::move(changed), out, (*old)->missing);
}

result<item_outcome> shard_writer::set_expiry(const set_expiry_op& op, write_outcome& out) {
  auto old = find(op.id, out);
  if (!old) return old.error();
  if (!*old) return item_outcome{ec::vector_not_found, {}, false};
  point changed = std::move((*old)->data);
  changed.expires_ms = static_cast<std::int64_t>(op.expires_ms);
  return put(std::move(changed), out, (*old)->missing);
}

result<item_outcome> shard_writer::patch(const std::string& id, seq_no only_version, std::string_view patch_text,
                                         write_outcome& out) {
  item_outcome item;
  auto old = find(id, out);
  if (!old) return old.error();
  if (!*old || (*old)->seq != only_version) {
    item.code = *old ? ec::precondition_failed : ec::vector_not_found;
    return item;
  }
  thread_local json_parser parser;
  written_ += patch_text.size();
  auto parsed = parser.parse(patch_text);
  if (!parsed) return parsed.error();
  auto merged = merge_patch((*old)->data.payload, *parsed);
  if (!merged) {
    item.code = merged.error().code;
    return item;
  }
  point changed = (*old)->data;
  changed.payload = std::move(*merged);
  return put(std::move(changed), out, (*old)->missing);
}

result<void> shard_writer::erase_text(const std::string& parent, const std::vector<std::string_view>& kept, write_outcome& out) {
  const lost_vectors_as_zeros discarded(!keeps_old_points());
  std::vector<std::string> old_ids;
  const auto [begin, end] = keys_.range(collection_->id, shard_, 'P', parent + "#");
  auto scanned = overlay_.scan(points, begin, end, [&](std::string_view key, std::string_view) {
    const auto id = tenant_keyspace::rest(key);
    const auto number = id.substr(parent.size() + 1);
    if (!number.empty() && number.find_first_not_of("0123456789") == number.npos) old_ids.emplace_back(id);
  });
  if (!scanned) return scanned.error();
  const std::unordered_set<std::string_view> spared(kept.begin(), kept.end());
  old_ids.push_back(parent);
  for (const auto& id : old_ids) {
    if (spared.contains(id)) continue;
    auto item = erase(id, seq_no{}, out);
    if (!item) return item.error();
  }
  return {};
}

result<void> shard_writer::replace_text(const replace_text_op& op, write_outcome& out) {
  // A point that is written again is an update, not a delete and an insert.
  std::vector<std::string_view> written_again;
  for (const auto& p : op.points) written_again.push_back(p.id.str());
  if (auto erased = erase_text(op.parent, written_again, out); !erased) return erased;
  for (const auto& p : op.points) {
    auto item = upsert(point(p), out);
    if (!item) return item.error();
    out.items.push_back(*item);
  }
  return {};
}

result<snapshot_record> shard_writer::create_snapshot(const std::string& id, std::int64_t now_ms) {
  snapshot_record record{id, now_ms, 0, 0};
  std::vector<std::pair<std::string, std::string>> copies;
  const auto [begin, end] = keys_.range(collection_->id, shard_, 'P');
  auto scanned = overlay_.scan(points, begin, end, [&](std::string_view key, std::string_view value) {
    copies.emplace_back(keys_.snapshot_point(collection_->id, shard_, id, tenant_keyspace::rest(key)), value);
    record.bytes += whole_size(value);
  });
  if (!scanned) return scanned.error();
  record.points = copies.size();
  for (auto& [key, value] : copies) overlay_.put(points, std::move(key), std::move(value));
  overlay_.put(meta, keys_.snapshot_record(collection_->id, shard_, id), encode_snapshot(record));
  return record;
}

result<void> shard_writer::restore_snapshot(const std::string& id, write_outcome& out) {
  std::vector<std::string> present;
  auto [begin, end] = keys_.range(collection_->id, shard_, 'P');
  auto scanned = overlay_.scan(points, begin, end, [&](std::string_view key, std::string_view) {
    present.emplace_back(tenant_keyspace::rest(key));
  });
  if (!scanned) return scanned.error();
  std::vector<stored_point> kept;
  result<void> bad;
  std::tie(begin, end) = keys_.range(collection_->id, shard_, 'Z', id + '\0');
  const auto skip = id.size() + 1;
  scanned = overlay_.scan(points, begin, end, [&](std::string_view key, std::string_view value) {
    auto record = decode_stored_point(tenant_keyspace::rest(key).substr(skip), value);
    if (!record)
      bad = record.error();
    else if (!has_lapsed(record->data.expires_ms, now_ms_))
      kept.push_back(std::move(*record));
  });
  if (!scanned) return scanned.error();
  if (!bad) return bad.error();
  for (const auto& old : present)
    if (auto item = erase(old, seq_no{}, out); !item) return item.error();
  for (auto& p : kept)
    if (auto item = put(std::move(p.data), out, p.missing); !item) return item.error();
  return {};
}

void shard_writer::set_size(const restored_size& size) {
  counters_.points = size.points;
  counters_.bytes = size.bytes;
  counters_.payload_bytes = size.payload_bytes;
}

result<void> shard_writer::restore_point(const std::string& id, std::string_view present, std::string_view saved) {
  const auto old = present.empty() ? result<stored_point>(stored_point{}) : decode_stored_point(id, present);
  if (!old) return old.error();
  if (saved.empty()) return rewrite(&*old, nullptr);
  auto wanted = decode_stored_point(id, saved);
  if (!wanted) return wanted.error();
  const auto same = whole_size(present) == whole_size(saved) ? have_same_content(*old, *wanted) : false;
  guessed_ |= !same.has_value();
  if (same.value_or(false)) {
    if (old->missing.by_name.empty() || !wanted->missing.by_name.empty()) return {};
    // The snapshot has what this node has lost. Other replicas hold these very bytes already.
    overlay_.put(points, keys_.point(collection_->id, shard_, id), encode_point(old->seq, wanted->data));
    return {};
  }
  return rewrite(present.empty() ? nullptr : &*old, &*wanted);
}

result<item_outcome> shard_writer::stage(const std::string& id, seq_no only_version, const json_value& changes, staged_write& staged,
                                         const std::string* replacement) {
  const auto old = read(id);
  if (!old) return old.error();
  if (!*old || (*old)->data.expired(now_ms_)) return item_outcome{ec::vector_not_found, {}, false};
  if ((*old)->seq != only_version) return item_outcome{ec::precondition_failed, {}, false};
  auto& size = staged.shards[shard_.value].size;
  const auto& payload = (*old)->data.payload;
  const auto before = logical_bytes((*old)->data);
  std::uint64_t after = 0;
  if (changes.present() || replacement != nullptr) {
    const auto merged = replacement != nullptr ? result<std::string>(*replacement) : merge_patch(payload, changes);
    if (!merged) return item_outcome{merged.error().code, {}, false};
    after = before - payload.size() + merged->size();
    size.payload_bytes += merged->size();
    ++staged.updated;
  } else {
    --size.points;
    ++staged.deleted;
  }
  size.payload_bytes -= payload.size();
  size.bytes = size.bytes + after - before;
  (after > before ? staged.bytes_added : staged.bytes_freed) += after > before ? after - before : before - after;
  return item_outcome{};
}

result<std::uint64_t> shard_writer::write_staged(const std::string& id, const json_value& changes) {
  const auto old = read(id);
  if (!old) return old.error();
  if (!*old) return std::uint64_t{0};
  stored_point changed;
  if (changes.present()) {
    auto merged = merge_patch((*old)->data.payload, changes);
    if (!merged) return merged.error();
    changed = **old;
    changed.data.payload = std::move(*merged);
  }
  if (auto done = rewrite(&**old, changes.present() ? &changed : nullptr); !done) return done.error();
  return logical_bytes((*old)->data);
}

result<std::uint64_t> shard_writer::write_change(staged_change&& change) {
  using kind = staged_change::kind;
  const bool keeps_vectors = change.what == kind::payload || change.what == kind::expiry;
  const lost_vectors_as_zeros discarded(!keeps_vectors && !keeps_old_points());
  const auto old = read(change.id);
  if (!old) return old.error();
  if (!*old && change.what != kind::point) return std::uint64_t{0};
  auto wanted = change.what == kind::point ? decode_stored_point(change.id, change.value) : result<stored_point>(keeps_vectors ? **old : stored_point{});
  if (!wanted) return wanted.error();
  if (change.what == kind::payload) wanted->data.payload = std::move(change.value);
  if (change.what == kind::expiry) wanted->data.expires_ms = static_cast<std::int64_t>(tenant_keyspace::read_be64(change.value));
  const auto bytes = std::max(logical_bytes(wanted->data), *old ? logical_bytes((*old)->data) : 0);
  if (auto done = rewrite(*old ? &**old : nullptr, change.what == kind::erase ? nullptr : &*wanted); !done) return done.error();
  return bytes;
}

result<void> shard_writer::rewrite(const stored_point* old, stored_point* wanted) {
  const auto before = mark();
  if (wanted) {
    const auto seq = next_seq();
    if (old)
      if (auto done = retire(*old, seq); !done) return done;
    if (auto done = count_parent(wanted->data.payload, +1); !done) return done;
    add_row(std::move(wanted->data), wanted->missing, old);
  } else if (old) {
    write_outcome counted_at_the_start;
    if (auto gone = remove(*old, counted_at_the_start); !gone) return gone.error();
  }
  set_size({before.counters.points, before.counters.bytes, before.counters.payload_bytes});
  if (!collection_->writing()) roll_back({counters_, before.rows, before.tombstones, before.reload});  // only the delta
  return {};
}

void shard_writer::roll_back(const place& to) {
  counters_ = to.counters;
  delta_.reload = to.reload;
  delta_.rows.erase(delta_.rows.begin() + static_cast<std::ptrdiff_t>(to.rows), delta_.rows.end());
  delta_.tombstones.resize(to.tombstones);
}

shard_delta shard_writer::finish() {
  overlay_.put(points, keys_.counters(collection_->id, shard_), encode_counters(counters_));
  delta_.counters = counters_;
  return std::move(delta_);
}

}  // namespace waggle
