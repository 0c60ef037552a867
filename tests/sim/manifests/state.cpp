#include "state.hpp"

#include <algorithm>
#include <utility>

#include "base/checksum.hpp"

namespace waggle::sim::manifests {
namespace {

class applier {
 public:
  applier(state& all, shard& one, recipes& made) : all_(all), shard_(one), made_(made) {}

  bool change_point(const entry& change) {
    const auto old = shard_.ids.find(change.id);
    const bool exists = old != shard_.ids.end();
    if (!exists && change.what != operation::upsert) return false;
    if (change.if_version != 0 && old->second.version != change.if_version) return false;
    const auto seq = ++shard_.last_seq;
    if (change.what == operation::patch_payload) {
      set_payload(old->second, seq, change.payload);
      return true;
    }
    if (exists) {
      retire(old->second);
      shard_.ids.erase(old);
    }
    if (change.what == operation::erase) return true;
    shard_.ids[change.id] = {seq, seq, checksum_of(seq, change.vector), checksum_of(seq, change.payload)};
    shard_.tail_vectors[seq] = change.vector;
    shard_.tail_payloads[seq] = change.payload;
    return true;
  }

  void seal() {
    if (shard_.tail_vectors.empty()) return;
    segment sealed;
    sealed.last_row = shard_.tail_vectors.rbegin()->first;
    sealed.live_vectors = checksum_of(shard_.tail_vectors);
    sealed.live_payloads = checksum_of(shard_.tail_payloads);
    sealed.vectors = new_part(sealed.live_vectors, {{}, std::exchange(shard_.tail_vectors, {}), {}});
    sealed.payloads = new_part(sealed.live_payloads, {{}, std::exchange(shard_.tail_payloads, {}), {}});
    shard_.segments.push_back(std::move(sealed));
  }

  bool merge(const entry& change) {
    const auto inputs = ending_between(change);
    if (inputs.empty()) return false;
    segment merged;
    recipe vectors, payloads;
    for (auto& one : inputs) {
      merged.last_row = one.last_row;
      merged.live_vectors += one.live_vectors;
      merged.live_payloads += one.live_payloads;
      vectors.inputs.push_back(one.vectors);
      vectors.deletes.merge(one.deletes);
      payloads.inputs.push_back(one.payloads);
      payloads.records.merge(one.updates);
    }
    payloads.deletes = vectors.deletes;
    merged.vectors = new_part(merged.live_vectors, std::move(vectors));
    merged.payloads = new_part(merged.live_payloads, std::move(payloads));
    shard_.segments.insert(shard_.segments.erase(inputs.begin(), inputs.end()), std::move(merged));
    return true;
  }

  /// The vectors' part stays, and with it all that is derived from it.
  void fold_payloads(const entry& change) {
    for (auto& one : ending_between(change))
      one.payloads = new_part(one.live_payloads, {{one.payloads}, std::exchange(one.updates, {}), one.deletes});
  }

  void fork(std::uint64_t snapshot_of) {
    seal();
    auto& copy = all_.shards[++all_.last_shard] = shard_;
    copy.snapshot_of = snapshot_of;
  }

  /// A version that comes back has its old content, and none is given out twice.
  bool restore() {
    const auto target = all_.shards.find(shard_.snapshot_of);
    if (target == all_.shards.end()) return false;
    const auto last_seq = target->second.last_seq;
    target->second = shard_;
    target->second.snapshot_of = 0;
    target->second.last_seq = last_seq;
    return true;
  }

 private:
  using segment_range = std::ranges::subrange<std::vector<segment>::iterator>;

  segment_range ending_between(const entry& change) {
    return {std::ranges::lower_bound(shard_.segments, change.first_row, {}, &segment::last_row),
            std::ranges::upper_bound(shard_.segments, change.last_row, {}, &segment::last_row)};
  }

  /// Null: the row is in the tail.
  segment* segment_of(std::uint64_t row) {
    const auto found = std::ranges::lower_bound(shard_.segments, row, {}, &segment::last_row);
    return found == shard_.segments.end() ? nullptr : &*found;
  }

  part new_part(std::uint64_t checksum, recipe how) {
    const part fresh{++all_.last_part, checksum};
    made_[fresh] = std::move(how);
    return fresh;
  }

  void retire(const id_record& old) {
    auto* holder = segment_of(old.row);
    if (holder == nullptr) {
      shard_.tail_vectors.erase(old.row);
      shard_.tail_payloads.erase(old.row);
      return;
    }
    holder->deletes.insert(old.row);
    holder->updates.erase(old.row);
    holder->live_vectors -= old.vector_checksum;
    holder->live_payloads -= old.payload_checksum;
  }

  void set_payload(id_record& record, std::uint64_t seq, const std::string& payload) {
    const auto before = std::exchange(record.payload_checksum, checksum_of(record.row, payload));
    record.version = seq;
    auto* holder = segment_of(record.row);
    (holder != nullptr ? holder->updates : shard_.tail_payloads)[record.row] = payload;
    if (holder != nullptr) holder->live_payloads += record.payload_checksum - before;
  }

  state& all_;
  shard& shard_;
  recipes& made_;
};

}  // namespace

std::uint64_t checksum_of(std::uint64_t row, const std::string& value) {
  // Multiplying makes the sum notice values that have changed rows.
  return (std::uint64_t{crc32c(value)} + 1) * (row * 0x9e3779b97f4a7c15 | 1);
}

std::uint64_t checksum_of(const column& values) {
  std::uint64_t sum = 0;
  for (const auto& [row, value] : values) sum += checksum_of(row, value);
  return sum;
}

std::set<part> state::parts() const {
  std::set<part> named;
  for (const auto& [number, one] : shards)
    for (const auto& each : one.segments) named.insert({each.vectors, each.payloads});
  return named;
}

bool apply(state& to, const entry& change, recipes& made) {
  const auto found = to.shards.find(change.shard);
  if (found == to.shards.end()) return false;
  applier on(to, found->second, made);
  const bool is_snapshot = found->second.snapshot_of != 0;
  switch (change.what) {
    case operation::upsert:
    case operation::erase:
    case operation::set_vector:
    case operation::patch_payload: return !is_snapshot && on.change_point(change);
    case operation::merge: return on.merge(change);
    case operation::restore: return on.restore();
    case operation::seal: on.seal(); break;
    case operation::fold_payloads: on.fold_payloads(change); break;
    case operation::fork: on.fork(0); break;
    case operation::snapshot: on.fork(change.shard); break;
    case operation::drop:
      if (change.shard == 1) return false;
      to.shards.erase(found);
  }
  return true;
}

}  // namespace waggle::sim::manifests
