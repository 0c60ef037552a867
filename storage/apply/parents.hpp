#pragma once
// The `parent_id`s of a collection that is spread over groups (ADR 0046). Each shard counts its own, so one whose points lie in several shards is
// counted in each. Shards keep them in the order of their hashes and tell the first ones: a bottom-k sample (Cohen & Kaplan, PODC 2007), which is
// all of them up to `parent_sample::size_max`. Any thread.
#include <optional>
#include <span>
#include <vector>

#include "base/codec.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

/// `parent_id`, if it is a string.
std::optional<std::string> parent_of(const std::string& payload);

/// Gives `parent` a point more (`change` 1) or less (-1); returns how many parents the collection has more by that: 1, 0 or -1.
result<int> count_child(write_overlay& store, const tenant_keyspace& keys, collection_id collection, std::string_view parent, int change);

/// The key that exists while a point of `shard` has this `parent_id`, as `collection_store` names it.
std::string parent_key(const tenant_keyspace& keys, collection_id collection, bool distributed, shard_id shard, std::string_view parent);

struct parent_sample {
  static constexpr std::size_t size_max = 8192;
  std::uint64_t parents = 0;          ///< all that the shard has
  std::vector<std::uint64_t> hashes;  ///< the least of theirs, ascending
};
/// Of a shard in an annex. Blocking.
result<parent_sample> sample_parents(const kv_store& kv, const tenant_keyspace& keys, collection_id shard);
void write_sample(byte_writer& w, const parent_sample& sample);
parent_sample read_sample(byte_reader& r);

/// By how many the shards' sum is too high. Exact where no sample is cut off, or no parent is in two shards; else the parents that remain are
/// estimated, with a standard error of about 1 % at most.
std::uint64_t parents_counted_again(std::span<const parent_sample> shards);

}  // namespace waggle
