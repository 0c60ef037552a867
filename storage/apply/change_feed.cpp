#include "storage/apply/change_feed.hpp"

#include <algorithm>

#include "storage/apply/change_trim.hpp"
#include "storage/apply/records.hpp"

namespace waggle {

result<shard_counters> followed_collection::counters(shard_id shard) const {
  const auto bytes = store.get(keys.counters(id, shard));
  if (!bytes) return bytes.error();
  return *bytes ? decode_counters(**bytes) : result<shard_counters>(shard_counters{});
}

result<void> change_feed::begin(const followed_collection& of) {
  for (std::uint32_t s = 0; s < shards_.size(); ++s) {
    const auto counters = of.counters(shard_id(s));
    if (!counters) return counters.error();
    shards_[s] = {seq_no(), counters->last_seq};
  }
  return {};
}

change_feed change_feed::read(byte_reader& in, std::size_t shards) {
  change_feed feed(shards);
  for (auto& shard : feed.shards_) shard = {seq_no(in.varint()), seq_no(in.varint())};
  return feed;
}

void change_feed::write(byte_writer& out) const {
  for (const auto& shard : shards_) {
    out.varint(shard.seen.value);
    out.varint(shard.began.value);
  }
}

result<change_feed::page> change_feed::next(const followed_collection& of, std::size_t changes_max) {
  page found;
  for (shard_id shard; shard.value < shards_.size() && found.is_last; ++shard.value) {
    auto& at = shards_[shard.value];
    const auto counters = of.counters(shard);
    if (!counters) return counters.error();
    const auto last = counters->last_seq;
    found.counted.last_seq.value += last.value;
    for (const auto n : {&shard_counters::points, &shard_counters::bytes, &shard_counters::expiring})
      found.counted.*n += (*counters).*n;
    if (last == at.seen) continue;
    if (last < at.seen) return failure(ec::precondition_failed, "A recovery has taken the collection back");
    if (at.seen == seq_no() && at.began == seq_no()) at.began = last;
    const auto take = [&](std::string_view key, std::string_view sign_and_id) {
      const seq_no seq(tenant_keyspace::read_be64(tenant_keyspace::rest(key)));
      found.changes.push_back({shard, seq, std::string(sign_and_id.substr(1))});
      found.is_last = found.changes.size() < changes_max;
      return found.is_last;
    };
    const auto scanned = of.store.scan(kv_family::points, of.keys.change(of.id, shard, seq_no(at.seen.value + 1)),
                                       of.keys.change(of.id, shard, seq_no(last.value + 1)), take);
    if (!scanned) return scanned.error();
    const auto trimmed = trimmed_through(of.store, of.keys, of.id, shard);
    if (!trimmed) return trimmed.error();
    if (*trimmed > std::max(at.seen, at.began))
      return failure(ec::precondition_failed, "Delete records were trimmed before the copy had read them");
    if (found.is_last) found.changes.push_back({shard, last, {}});
  }
  return found;
}

std::uint64_t change_feed::last_seqs() const {
  std::uint64_t sum = 0;
  for (const auto& shard : shards_) sum += shard.seen.value;
  return sum;
}

}  // namespace waggle
