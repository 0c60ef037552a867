#include "actors/sharding/change_page.hpp"

#include <algorithm>
#include <unordered_set>

#include "storage/apply/records.hpp"

namespace waggle {
namespace {
result<void> add_change(change_page& page, const std::string& id, const collection_store::value& stored,
                        std::unordered_set<std::string>& taken) {
  auto& ops = page.command.ops;
  ++page.changes;
  // A point that was deleted and written again has two changes. A second expiry would delete a staged chunk.
  if (!taken.insert(id).second) return {};
  if (!stored) {
    std::get<delete_points_op>(ops[1]).ids.push_back(id);
    return {};
  }
  auto now = decode_point(id, *stored);
  if (!now) return now.error();
  page.bytes += logical_bytes(now->data);
  if (const auto ms = now->data.expires_ms) ops.emplace_back(set_expiry_op{id, static_cast<std::uint64_t>(ms)});
  std::get<upsert_points_op>(ops[0]).points.push_back(std::move(now->data));
  return {};
}
}  // namespace

result<change_page> read_change_page(const collection_store& store, const tenant_context& who,
                                     const collection_record& of, change_cursor& cursor) {
  const tenant_keyspace keys(who);
  const auto listed = cursor.feed.next({store, keys, of.id}, change_page::changes_max);
  if (!listed) return listed.error();
  change_page page;
  page.command.ops = {upsert_points_op{}, delete_points_op{}};
  std::unordered_set<std::string> taken;
  std::span left(listed->changes);
  const auto pass = [&] {
    cursor.feed.pass(left.front());
    left = left.subspan(1);
  };
  while (!left.empty() && page.bytes < change_page::bytes_max) {
    std::vector<std::string> wanted;
    for (std::size_t i = 0; i < std::min(cursor.keys_at_once, left.size()) && !left[i].id.empty(); ++i)
      wanted.push_back(keys.point(of.id, left[i].shard, left[i].id));
    if (wanted.empty()) {
      pass();
      continue;
    }
    const auto values = store.get(wanted);
    if (!values) {
      if (values.error().code != ec::payload_too_large || wanted.size() == 1) return values.error();
      cursor.keys_at_once = 1;
      continue;
    }
    std::size_t largest = 1;
    for (const auto& stored : *values) {
      if (stored) largest = std::max(largest, stored->size());
      if (page.bytes >= change_page::bytes_max) continue;
      if (const auto added = add_change(page, left.front().id, stored, taken); !added) return added.error();
      pass();
    }
    const auto most = std::min(2 * cursor.keys_at_once, collection_store::keys_at_once);
    if (of.spread) cursor.keys_at_once = std::clamp<std::size_t>(change_page::bytes_max / largest, 1, most);
  }
  page.is_last = listed->is_last && page.bytes < change_page::bytes_max;
  page.counted = listed->counted;
  return page;
}

}  // namespace waggle
