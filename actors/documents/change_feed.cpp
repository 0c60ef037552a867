#include "actors/documents/change_feed.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "storage/apply/change_trim.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle::documents {
namespace {

result<std::uint64_t> last_seq_of(const collection_reader& reader, std::uint32_t shard) {
  const auto bytes = reader.store().get(reader.keys().counters(reader.record().id, shard_id(shard)));
  if (!bytes) return bytes.error();
  if (!*bytes) return std::uint64_t{0};
  const auto counters = decode_counters(**bytes);
  if (!counters) return counters.error();
  return counters->last_seq.value;
}

}  // namespace

result<change_feed> change_feed::begin(const collection_reader& reader) {
  change_feed feed;
  for (std::uint32_t s = 0; s < reader.record().config.shard_count; ++s) {
    const auto last = last_seq_of(reader, s);
    if (!last) return last.error();
    feed.shards_.push_back({0, *last});
  }
  return feed;
}

change_feed change_feed::read(byte_reader& in, std::size_t shards) {
  change_feed feed;
  for (std::size_t s = 0; s < shards; ++s) feed.shards_.push_back({in.varint(), in.varint()});
  return feed;
}

void change_feed::write(byte_writer& out) const {
  for (const auto& shard : shards_) {
    out.varint(shard.seen);
    out.varint(shard.began);
  }
}

result<change_feed::page> change_feed::next(const collection_reader& reader, std::size_t changes_max) const {
  const auto collection = reader.record().id;
  const auto& keys = reader.keys();
  page found;
  for (std::uint32_t s = 0; s < shards_.size() && found.is_last; ++s) {
    const auto& at = shards_[s];
    const auto last = last_seq_of(reader, s);
    if (!last) return last.error();
    if (*last == at.seen) continue;
    if (*last < at.seen) return failure(ec::precondition_failed);  // a recovery has taken the shard back
    const auto take = [&](std::string_view key, std::string_view sign_and_id) {
      found.changes.push_back(
          {s, tenant_keyspace::read_be64(tenant_keyspace::rest(key)), std::string(sign_and_id.substr(1))});
      found.is_last = found.changes.size() < changes_max;
      return found.is_last;
    };
    const auto scanned =
        reader.store().scan(kv_family::points, keys.change(collection, shard_id(s), seq_no(at.seen + 1)),
                            keys.change(collection, shard_id(s), seq_no(*last + 1)), take);
    if (!scanned) return scanned.error();
    const auto trimmed = trimmed_through(reader.store(), keys, collection, shard_id(s));
    if (!trimmed) return trimmed.error();
    if (trimmed->value > std::max(at.seen, at.began)) return failure(ec::precondition_failed);
    if (found.is_last) found.changes.push_back({s, *last, {}});
  }
  return found;
}

std::uint64_t change_feed::last_seqs() const {
  std::uint64_t sum = 0;
  for (const auto& shard : shards_) sum += shard.seen;
  return sum;
}

}  // namespace waggle::documents
