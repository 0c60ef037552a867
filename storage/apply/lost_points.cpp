#include "storage/apply/lost_points.hpp"

#include <chrono>
#include <set>

#include "storage/apply/account.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/history_reader.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_vector_marks.hpp"

namespace waggle {

failure vectors_are_lost() {
  failure told(
      ec::tenant_unavailable,
      "The request needs vectors that are damaged on disk. GET /collections/{name}/lost_points lists their points; "
      "overwrite or delete those. Until then, `allow_partial=true` searches the rest");
  told.details = R"({"reason":"lost_vectors"})";
  return told;
}

result<point_record> decode_marked_point(std::string_view id, std::string_view value) {
  const bool lost = lost_vector_marks::remove(value);
  auto record = decode_point(id, value);
  if (!record || !lost) return record;
  record->data.vector = std::vector<float>();
  std::erase_if(record->data.named, [](const named_vector& one) { return one.layout.kind != vector_kind::sparse; });
  return record;
}

result<lost_page> find_lost_points(const collection_store& store, const collection_record& of, std::int64_t now_ms,
                                   const std::string& after, std::size_t limit) {
  constexpr std::chrono::microseconds page_time = std::chrono::milliseconds(250);
  const auto keys = tenant_keyspace::of_verified_owner(of.owner);
  const auto marking = store.marking_lost();
  std::set<std::string> lost;
  lost_page page;
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    auto [begin, end] = keys.range(of.id, shard_id(s), 'P');
    if (!after.empty()) begin = keys.point(of.id, shard_id(s), after + '\0');
    std::optional<std::chrono::steady_clock::time_point> until;
    const auto verify = [&](std::string_view key, std::string_view value) {
      const auto id = tenant_keyspace::rest(key);
      if (!page.verified_to.empty() && id > page.verified_to) return false;
      if (lost_vector_marks::remove(value) && !has_ended(value, now_ms)) {
        lost.emplace(id);
        if (lost.size() > limit) lost.erase(std::prev(lost.end()));
        if (lost.size() == limit) page.verified_to = *lost.rbegin();
      }
      const auto now = std::chrono::steady_clock::now();
      if (!until) until = now + page_time / of.config.shard_count;
      if (now < *until) return true;
      if (page.verified_to.empty() || id < page.verified_to) page.verified_to = id;
      return false;
    };
    if (auto scanned = marking.scan(kv_family::points, begin, end, verify); !scanned) return scanned.error();
    if (!page.verified_to.empty()) lost.erase(lost.upper_bound(page.verified_to), lost.end());
  }
  page.ids.assign(lost.begin(), lost.end());
  return page;
}

result<std::optional<collection_record>> find_damaged_collection(const kv_store& kv, const tenant_id& owner,
                                                                 collection_id id) {
  std::string bytes;
  const auto found = kv.get(kv_family::meta, tenant_keyspace::of_verified_owner(owner).collection_record(id), bytes);
  if (!found) return found.error();
  if (!*found) return std::optional<collection_record>();
  auto record = decode_collection(bytes);
  if (!record) return record.error();
  return std::optional(std::move(*record));
}

bool is_point_lost(const kv_store& kv, const collection_record& of, shard_id shard, const std::string& id) {
  std::string value;
  return kv.get(kv_family::points, tenant_keyspace::of_verified_owner(of.owner).point(of.id, shard, id), value)
      .has_error();
}

std::optional<collection_record> find_distributed_collection(const kv_store& kv, const tenant_id& annex,
                                                             collection_id shard, group_hash hashed_groups) {
  const auto group = home_group(annex, hashed_groups);
  std::optional<tenant_id> owner;
  const auto visited = visit_accounts(kv, std::nullopt, [&](const tenant_id& one, const tenant_record& account) {
    if (account.annexes != 0 && annex_of(one, group, hashed_groups) == annex) owner = one;
    return !owner;
  });
  if (!visited || !owner) return std::nullopt;
  const auto all = collections_of(write_overlay(kv, nullptr), tenant_keyspace::of_verified_owner(*owner));
  if (!all) return std::nullopt;
  for (const auto& one : *all)
    if (one.spread && shard >= one.spread->first && shard.value - one.spread->first.value < one.config.shard_count)
      return one;
  return std::nullopt;
}

}  // namespace waggle
