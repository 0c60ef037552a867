#include "actors/replication/fork_files.hpp"

#include <filesystem>
#include <vector>

#include "actors/protocol/segment_registry.hpp"
#include "base/log.hpp"
#include "storage/segment/index_file.hpp"
#include "storage/segment/inherited_file.hpp"
#include "storage/segment/payload_file.hpp"
#include "storage/shard/manifest_codec.hpp"

namespace waggle {
namespace {

/// Some are enough for a purge to rewrite the file. A load finds its other deleted rows by the change index.
result<void> copy_tombstones(const kv_store& kv, const kv_snapshot* at, const shard_key& source, collection_id fork,
                             seq_range of_file, kv_batch& to) {
  const auto keys = tenant_keyspace::of_verified_owner(source.owner);
  const auto end = tenant_keyspace::after_prefix(keys.tombstone(source.collection, source.shard, of_file.last));
  int left = 1024;
  const auto copy = [&](std::string_view key, std::string_view deleted_at) {
    const seq_no row(tenant_keyspace::read_be64(tenant_keyspace::rest(key)));
    to.put(kv_family::points, keys.tombstone(fork, source.shard, row), deleted_at);
    return --left > 0;
  };
  return kv.scan(kv_family::points, keys.tombstone(source.collection, source.shard, of_file.first), end, copy, at);
}

/// False if a file could not be linked.
result<bool> link_shard_files(node_services& node, const shard_key& source, const shard_key& fork) {
  const auto keys = tenant_keyspace::of_verified_owner(source.owner);
  const auto at = node.kv.snapshot(source.owner);
  std::string listed;
  const auto has_files =
      node.kv.get(kv_family::points, keys.manifest(source.collection, source.shard), listed, at.get());
  if (!has_files) return has_files.error();
  const auto files = decode_segment_list(listed);
  if (files.empty()) return true;

  const auto from = shard_directory(node, source), to = shard_directory(node, fork);
  std::error_code failed;
  std::filesystem::remove_all(to, failed);  // of an earlier attempt
  std::filesystem::create_directories(to, failed);
  std::vector<segment_ref> linked;
  kv_batch batch;
  for (const auto& [file, range] : files) {
    const auto name = inherited_name(file, source.collection);
    std::filesystem::create_hard_link(from / file, to / name, failed);
    if (failed) continue;
    for (const auto beside : {index_file_of, payload_file_of})
      std::filesystem::create_hard_link(from / beside(file), to / beside(name), failed);
    linked.push_back({name, range});
    if (auto copied = copy_tombstones(node.kv, at.get(), source, fork.collection, range, batch); !copied)
      return copied.error();
  }
  batch.put(kv_family::points, keys.manifest(fork.collection, fork.shard), encode_segment_list(linked));
  if (auto written = node.kv.write(batch, kv_sync::no); !written) return written.error();
  return linked.size() == files.size();
}

}  // namespace

void link_fork_files(node_services& node, const applied_batch& applied) {
  for (const auto& change : applied.catalog) {
    const auto& record = change.record;
    for (std::uint32_t s = 0; change.begins_fork && s < record.config.shard_count; ++s) {
      const shard_key source{record.owner, record.task->partner, shard_id(s)},
          fork{record.owner, record.id, shard_id(s)};
      auto all = link_shard_files(node, source, fork);
      if (all && !*all) all = link_shard_files(node, source, fork);  // a merge may have replaced a file meanwhile
      if (!all || !*all)
        log_event(log_level::warn, "shard", "a fork cannot link all segment files of its source; it builds its own",
                  {{"tenant", to_string(record.owner)}, {"collection", to_string(record.id)}});
      node.segments->note_change(fork);
    }
  }
}

}  // namespace waggle
