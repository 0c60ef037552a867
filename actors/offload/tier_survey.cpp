#include "actors/offload/tier_survey.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/staged_chunks.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/chunk_stage.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {
namespace {
struct collection_extras {
  bool has_staged_chunks = false, has_snapshots = false;
};

result<collection_extras> look_at_shards(const collection_reader& reader, collection_tier& to) {
  collection_extras found;
  const auto& keys = reader.keys();
  const auto id = reader.record().id;
  for (std::uint32_t s = 0; s < reader.record().config.shard_count; ++s) {
    const auto note_first = [&to](std::string_view key, std::string_view) {
      const auto ms = static_cast<std::int64_t>(tenant_keyspace::read_be64(tenant_keyspace::rest(key)));
      if (!is_staged(ms) && (to.next_expiry_ms == 0 || ms < to.next_expiry_ms)) to.next_expiry_ms = ms;
      return false;
    };
    const auto [begin, end] = keys.range(id, shard_id(s), 'X');
    if (auto read = reader.store().scan(kv_family::points, begin, end, note_first); !read) return read.error();
    const auto staged = count_staged(reader.store(), keys, id, shard_id(s));
    if (!staged) return staged.error();
    found.has_staged_chunks |= *staged != 0;
  }
  const auto snapshots = reader.snapshots();
  if (!snapshots) return snapshots.error();
  found.has_snapshots = !snapshots->empty();
  return found;
}

result<std::string> reason_to_stay(const node_services& node, const collection_reader& reader,
                                   std::int64_t expiry_margin_ms, collection_tier& of) {
  const auto& record = reader.record();
  if (record.config.is_graph()) return std::string("The property graph is not offloaded");
  if (record.spread) return std::string("A distributed collection is not offloaded");
  if (record.task) return std::string("A snapshot, restore or large write is running");
  const auto extras = look_at_shards(reader, of);
  if (!extras) return extras.error();
  if (record.offloaded()) return std::string(extras->has_snapshots ? "Its snapshots stay on disk" : "");
  if (extras->has_staged_chunks) return std::string("It has documents that are not embedded yet");
  if (of.counters.points == 0) return std::string("It has no points");
  if (of.next_expiry_ms != 0 && of.next_expiry_ms <= node.time.unix_ms() + expiry_margin_ms)
    return std::string("Some of its points expire soon");
  if (value_sharing::has_lost_vectors(node.kv, record.owner, record.id))
    return std::string("Some of its vectors are damaged");
  return std::string();
}

result<std::vector<collection_tier>> read_tiers(const node_services& node, const tenant_context& who,
                                                std::int64_t expiry_margin_ms) {
  const write_overlay store(node.kv);
  const auto records = collections_of(store, tenant_keyspace(who));
  if (!records) return records.error();
  const auto account = known_account(store, who.tenant());
  if (!account) return account.error();
  const auto objects = *account ? (*account)->objects : std::vector<bucket_object>();
  std::vector<collection_tier> tiers;
  for (const auto& record : *records) {
    const collection_reader reader(std::make_shared<const collection_record>(record), node.kv, node.time, {}, nullptr,
                                   &node);
    const auto summary = reader.summary();
    if (!summary) return summary.error();
    auto& one = tiers.emplace_back();
    one.record = record;
    one.counters = summary->counters;
    one.awaits_build = summary->build_pending;
    for (const auto& object : objects)
      if (object.collection == record.id && object.holds_collection()) one.object_bytes = object.object_bytes;
    auto reason = reason_to_stay(node, reader, expiry_margin_ms, one);
    if (!reason) return reason.error();
    one.stays_because = std::move(*reason);
  }
  std::ranges::sort(tiers, {}, [](const collection_tier& one) { return one.record.config.name; });
  return tiers;
}
}  // namespace

offload_reply<std::vector<collection_tier>> survey_tiers(offload_context& with, tenant_id owner, work_class in,
                                                         std::int64_t expiry_margin_ms) {
  const auto who = co_await with.grants.grant(owner);
  if (!who) co_return who.error();
  auto read = [&] { return read_tiers(with.node, *who, expiry_margin_ms); };
  co_return co_await run_in(with.node.rt, in, owner, read);
}

}  // namespace waggle
