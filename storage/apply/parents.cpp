#include "storage/apply/parents.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "base/json.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/stable_hash.hpp"

namespace waggle {
namespace {

/// The number under `key` afterwards. None is stored for 0.
result<std::uint64_t> add_to(write_overlay& store, const std::string& key, int change) {
  const auto bytes = store.get(kv_family::points, key);
  if (!bytes) return bytes.error();
  const auto sum = (*bytes ? tenant_keyspace::read_be64(**bytes) : 0) + static_cast<std::uint64_t>(std::int64_t{change});
  if (sum == 0)
    store.erase(kv_family::points, key);
  else
    store.put(kv_family::points, key, tenant_keyspace::be64(sum));
  return sum;
}

}  // namespace

std::optional<std::string> parent_of(const std::string& payload) {
  // Most payloads have none: look for the word before parsing.
  if (payload.find("\"parent_id\"") == payload.npos) return std::nullopt;
  thread_local json_parser parser;
  const auto parsed = parser.parse(payload);
  if (!parsed) return std::nullopt;
  const auto parent = (*parsed)["parent_id"];
  if (!parent.is_string()) return std::nullopt;
  return std::string(parent.as_string());
}

std::string parent_key(const tenant_keyspace& keys, collection_id collection, bool distributed, shard_id shard, std::string_view parent) {
  if (!distributed) return keys.parent_count(collection, shard_id{}, parent);
  return keys.parent_count(collection, shard, tenant_keyspace::be64(finish_hash(fnv1a(parent))).append(parent));
}

result<int> count_child(write_overlay& store, const tenant_keyspace& keys, collection_id collection, std::string_view parent, int change) {
  // One count for all shards that are in one group: the points of a parent may lie in several.
  const auto all = keys.parent_count(collection, shard_id{}, "");
  const bool sampled = is_annex(keys.owner());
  const auto children = add_to(store, parent_key(keys, collection, sampled, shard_id{}, parent), change);
  if (!children) return children.error();
  if (*children != (change > 0 ? 1 : 0)) return 0;
  if (sampled)
    if (const auto parents = add_to(store, all, change); !parents) return parents.error();
  return change;
}

result<parent_sample> sample_parents(const kv_store& kv, const tenant_keyspace& keys, collection_id shard) {
  parent_sample sample;
  const auto [begin, end] = keys.range(shard, shard_id{}, 'R');
  const auto scanned = kv.scan(kv_family::points, begin, end, [&](std::string_view key, std::string_view value) {
    if (const auto rest = tenant_keyspace::rest(key); rest.empty())
      sample.parents = tenant_keyspace::read_be64(value);
    else
      sample.hashes.push_back(tenant_keyspace::read_be64(rest.substr(0, 8)));
    return sample.hashes.size() < parent_sample::size_max;
  });
  return scanned ? result<parent_sample>(std::move(sample)) : scanned.error();
}

void write_sample(byte_writer& w, const parent_sample& sample) {
  w.varint(sample.parents);
  w.varint(sample.hashes.size());
  for (const auto hash : sample.hashes) w.fixed(hash);
}

parent_sample read_sample(byte_reader& r) {
  parent_sample sample;
  sample.parents = r.varint();
  for (auto left = r.varint(); left > 0 && r.ok(); --left) sample.hashes.push_back(r.fixed<std::uint64_t>());
  return sample;
}

std::uint64_t parents_counted_again(std::span<const parent_sample> shards) {
  std::uint64_t counted = 0, all_tell_upto = std::numeric_limits<std::uint64_t>::max();
  for (const auto& shard : shards) {
    counted += shard.parents;
    if (!shard.hashes.empty() && shard.hashes.size() < shard.parents) all_tell_upto = std::min(all_tell_upto, shard.hashes.back());
  }
  std::vector<std::uint64_t> told;
  for (const auto& shard : shards) told.insert(told.end(), shard.hashes.begin(), std::ranges::upper_bound(shard.hashes, all_tell_upto));
  if (told.empty()) return 0;
  std::ranges::sort(told);
  const auto again = static_cast<double>(std::ranges::unique(told).size());
  return static_cast<std::uint64_t>(std::llround(again * static_cast<double>(counted) / static_cast<double>(told.size())));
}

}  // namespace waggle
