#include "storage/apply/snapshot_task.hpp"

#include "base/codec.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/stored_point.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/held_snapshots.hpp"
#include "storage/kv/quarantined_records.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t snapshot_progress_version = 1, staged_chunk_version = 1, commit_receipt_version = 1;
constexpr holding single_entry_snapshot_max{4096, 4u << 20};
constexpr std::size_t measured_bytes_per_call = 4u << 20;
}  // namespace

std::string encode_snapshot_progress(const snapshot_progress& progress) {
  std::string out;
  byte_writer w(out);
  w.fixed(snapshot_progress_version);
  w.fixed(static_cast<std::uint8_t>(progress.kind));
  w.varint(progress.step);
  w.varint(progress.shard.value);
  w.text(progress.from);
  if (progress.kind < task_kind::staging) return out;
  const auto& s = progress.staged;
  w.fixed(s.attempt);
  w.fixed(s.touched_ms);
  for (const auto n : {s.chunks, s.chunks_done, s.deleted, s.updated, s.bytes_added, s.bytes_freed}) w.varint(n);
  w.varint(s.shards.size());
  for (const auto& one : s.shards)
    for (const auto n : {one.rounds, one.size.points, one.size.bytes, one.size.payload_bytes}) w.varint(n);
  return out;
}

result<snapshot_progress> decode_snapshot_progress(std::string_view bytes) {
  byte_reader r(bytes);
  const bool known = r.fixed<std::uint8_t>() == snapshot_progress_version;
  snapshot_progress progress;
  progress.kind = static_cast<task_kind>(r.fixed<std::uint8_t>());
  progress.step = r.varint();
  progress.shard = shard_id(static_cast<std::uint32_t>(r.varint()));
  progress.from = r.text();
  if (progress.kind >= task_kind::staging) {
    auto& s = progress.staged;
    s.attempt = r.fixed<std::uint64_t>();
    s.touched_ms = r.fixed<std::int64_t>();
    for (auto* n : {&s.chunks, &s.chunks_done, &s.deleted, &s.updated, &s.bytes_added, &s.bytes_freed}) *n = r.varint();
    for (auto left = r.varint(); left > 0 && r.ok(); --left) {
      auto& one = s.shards.emplace_back();
      for (auto* n : {&one.rounds, &one.size.points, &one.size.bytes, &one.size.payload_bytes}) *n = r.varint();
    }
  }
  if (!known || progress.kind > task_kind::writing || !r.done()) return failure(ec::corrupt_data);
  return progress;
}

std::string encode_staged_chunk(const staged_chunk& chunk) {
  std::string out;
  byte_writer w(out);
  w.fixed(staged_chunk_version);
  w.varint(chunk.shard.value);
  w.text(chunk.patch);
  w.varint(chunk.ids.size());
  for (const auto& id : chunk.ids) w.text(id);
  return out;
}

result<staged_chunk> decode_staged_chunk(std::string_view bytes) {
  byte_reader r(bytes);
  const bool known = r.fixed<std::uint8_t>() == staged_chunk_version;
  staged_chunk chunk;
  chunk.shard = shard_id(static_cast<std::uint32_t>(r.varint()));
  chunk.patch = r.text();
  for (auto left = r.varint(); left > 0 && r.ok(); --left) chunk.ids.emplace_back(r.text());
  if (!known || !r.done()) return failure(ec::corrupt_data);
  return chunk;
}

std::string encode_commit_receipt(const commit_receipt& receipt) {
  std::string out;
  byte_writer w(out);
  w.fixed(commit_receipt_version);
  w.fixed(receipt.attempt);
  w.varint(receipt.rounds);
  w.varint(receipt.shard);
  w.varint(receipt.shard_count);
  return out;
}

result<commit_receipt> decode_commit_receipt(std::string_view bytes) {
  byte_reader r(bytes);
  const bool known = r.fixed<std::uint8_t>() == commit_receipt_version;
  commit_receipt receipt;
  receipt.attempt = r.fixed<std::uint64_t>();
  receipt.rounds = r.varint();
  receipt.shard = static_cast<std::uint32_t>(r.varint());
  receipt.shard_count = static_cast<std::uint32_t>(r.varint());
  if (!known || !r.done()) return failure(ec::corrupt_data);
  return receipt;
}

std::string staged_chunk_key(const tenant_keyspace& keys, collection_id collection, std::uint64_t number) {
  return snapshot_progress_key(keys, collection) + tenant_keyspace::be64(number);
}

std::string snapshot_progress_key(const tenant_keyspace& keys, collection_id collection) {
  return keys.range(collection, shard_id{}, 'B').first;
}

result<std::optional<snapshot_progress>> find_snapshot_progress(const write_overlay& store, const tenant_keyspace& keys,
                                                                collection_id collection) {
  const auto bytes = store.get(kv_family::points, snapshot_progress_key(keys, collection));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::optional<snapshot_progress>();
  auto progress = decode_snapshot_progress(**bytes);
  if (!progress) return progress.error();
  return std::optional<snapshot_progress>(std::move(*progress));
}

result<void> check_not_restoring(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys,
                                 collection_id collection) {
  const auto progress = find_snapshot_progress(write_overlay(kv, at), keys, collection);
  if (!progress) return progress.error();
  return *progress ? check_readable((*progress)->kind) : result<void>();
}

result<void> check_readable(task_kind during) {
  if (!rewrites_points(during)) return {};
  failure why(ec::not_ready, failure_reason::snapshot_task_running);
  why.retry_after_seconds = 1;
  return why;
}

std::shared_ptr<const kv_snapshot> held_snapshot_of(const kv_store& kv, const tenant_id& owner,
                                                    collection_id collection) {
  return kv.held()->find(tenant_keyspace::of_verified_owner(owner).collection_range(collection).first);
}

result<void> snapshot_planner::advance() { return large_ ? measure() : read_totals(); }

result<void> snapshot_planner::read_totals() {
  const bool restores = op_.what == snapshot_task_op::action::restore;
  holding present, saved;
  done_ = true;
  for (std::uint32_t s = 0; s < of_.config.shard_count; ++s) {
    const auto stored = store_.get(kv_family::points, keys_.counters(of_.id, shard_id(s)));
    if (!stored) return stored.error();
    const auto counters = *stored ? decode_counters(**stored) : result<shard_counters>(shard_counters{});
    if (!counters) return counters.error();
    present = present + holding{counters->points, counters->bytes};
    if (!restores) continue;
    const auto known = store_.get(kv_family::meta, keys_.snapshot_record(of_.id, shard_id(s), op_.snapshot));
    if (!known) return known.error();
    if (!*known) return {};
    const auto record = decode_snapshot(op_.snapshot, **known);
    if (!record) return record.error();
    saved = saved + holding{record->points, record->bytes};
    op_.created_ms = record->created_ms;
    op_.sizes.emplace_back();
  }
  large_ = present.beyond(single_entry_snapshot_max) + saved.beyond(single_entry_snapshot_max) != holding{};
  done_ = !large_ || !restores;
  if (done_) return {};
  // A snapshot that is still being copied would measure too small.
  const auto running = find_snapshot_progress(store_, keys_, of_.id);
  if (!running) return running.error();
  if (*running && (*running)->kind < task_kind::preparing)
    return failure(ec::not_ready, failure_reason::snapshot_task_running);
  return {};
}

result<void> snapshot_planner::measure() {
  const lost_vectors_as_references to_name_them;
  const auto range = keys_.range(of_.id, shard_, 'Z', op_.snapshot + '\0');
  auto& size = op_.sizes[shard_.value];
  std::size_t bytes = 0;
  result<void> decoded;
  const auto add = [&](std::string_view key, std::string_view value) {
    from_ = key.substr(range.first.size());
    auto record = decode_stored_point(from_, value);
    if (record && !record->missing.by_name.empty())
      record =
          failure(ec::tenant_unavailable, "The snapshot's vectors of point '" + from_ +
                                              "' were lost to damage on disk; restore another snapshot or a backup");
    if (!record) {
      decoded = record.error();
      return false;
    }
    if (!has_lapsed(record->data.expires_ms, op_.as_of_ms)) {
      ++size.points;
      size.bytes += logical_bytes(record->data);
      size.payload_bytes += record->data.payload.size();
    }
    bytes += key.size() + value.size();
    return bytes < measured_bytes_per_call;
  };
  if (auto scanned = store_.scan_while(kv_family::points, range.first + from_, range.second, add); !scanned)
    return scanned;
  from_ += '\0';
  if (bytes < measured_bytes_per_call) {
    from_.clear();
    done_ = ++shard_.value == of_.config.shard_count;
  }
  return decoded;
}

}  // namespace waggle
