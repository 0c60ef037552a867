#include "cluster/control/store_replacement.hpp"

#include <algorithm>
#include <fstream>
#include <sstream>
#include <utility>

#include "cluster/control/copied_state.hpp"
#include "cluster/raft/log_codec.hpp"
#include "cluster/raft/offline_log.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/kv/directory.hpp"
#include "storage/kv/lost_record_transfer.hpp"
#include "storage/kv/quarantined_records.hpp"

namespace waggle {
namespace {
constexpr auto known_peers_name = "known_peers.json";
constexpr auto rebuild_request_name = "store.damaged";
constexpr auto replacing_mark_name = "store.replacing";

result<void> mark_store_lost(const std::filesystem::path& node_directory) {
  if (auto marked = write_file(node_directory / replacing_mark_name, "\n"); !marked) return marked;
  return sync_directory(node_directory);
}

result<void> install_fetched(kv_store& store, const std::filesystem::path& data_dir, const peer_card& self,
                             const fetched_group& group) {
  // A vote for itself rules out a second vote in the term. It also keeps a founder from creating the group again.
  const auto key = vote_key(group.id);
  kv_batch vote;
  vote.put(kv_family::raft_log, key, raft_log_codec::encode(key, raft_hard_state{group.term, self.member}));
  if (auto written = store.write(vote, kv_sync::yes); !written) return written;
  if (auto adopted = adopt_copied_group(store, data_dir, group.id, self.groups, [] { return false; }); !adopted)
    return adopted;
  const auto end = end_of_log(store, group.id);
  if (!end) return end.error();
  if (group.is_member && end->index == 0)
    return failure(ec::io_error, "the snapshot of group " + std::to_string(group.id.value) + " was not installed");
  return {};
}

/// A damaged store that still opens may have vectors that the sender has lost.
result<void> salvage_for(const std::filesystem::path& node_directory, const fetched_group& group) {
  std::error_code ignored;
  if (!group.is_member || !std::filesystem::exists(node_directory / "kv" / "CURRENT", ignored)) return {};
  kv_store::options options;
  options.directory = incoming_state(node_directory, group.id);
  const auto snapshot = kv_store::open(options);
  if (!snapshot) return snapshot.error();
  if (const auto marks = quarantined_records(**snapshot).marks(); marks && marks->empty()) return {};
  options.directory = node_directory / "kv";
  const auto damaged = kv_store::open(options);
  return damaged ? salvage_vectors(**damaged, **snapshot) : result<void>();
}
}  // namespace

std::vector<peer_address> load_known_peers(const std::filesystem::path& node_directory) {
  std::ostringstream text;
  text << std::ifstream(node_directory / known_peers_name).rdbuf();
  const auto card = read_card(text.str());
  return card ? card->peers : std::vector<peer_address>();
}

result<void> save_known_peers(const std::filesystem::path& node_directory, std::vector<peer_address> peers) {
  peer_card card;
  card.peers = std::move(peers);
  return write_file(node_directory / known_peers_name, write_card(card) + "\n");
}

result<void> request_store_rebuild(const std::filesystem::path& node_directory, const std::string& why) {
  return write_file(node_directory / rebuild_request_name, why + "\n");
}

bool take_store_rebuild_request(const std::filesystem::path& node_directory) {
  std::error_code ignored;
  return std::filesystem::remove(node_directory / rebuild_request_name, ignored);
}

bool is_store_lost(const std::filesystem::path& node_directory) {
  const auto has = [&node_directory](const char* name) {
    std::error_code ignored;
    return std::filesystem::exists(node_directory / name, ignored);
  };
  // `kv.old` belongs to an ordinary snapshot installation, which the start completes.
  return has(replacing_mark_name) || (has(known_peers_name) && !has("kv/CURRENT") && !has("kv.old"));
}

result<void> discard_fetched_snapshots(const std::filesystem::path& node_directory) {
  for (std::uint32_t number = 0; number < replication_groups_max; ++number) {
    const auto snapshot = incoming_state(node_directory, group_id(number));
    const auto begun = std::filesystem::path(snapshot).concat(".begun");
    if (std::error_code ignored; std::filesystem::exists(begun, ignored))
      if (auto marked = mark_store_lost(node_directory); !marked) return marked;
    for (const auto& path : {incoming_mark(node_directory, group_id(number)), begun, snapshot})
      if (auto removed = remove_directory(path); !removed) return removed;
  }
  return {};
}

fetched_group read_log_position(group_id group, std::string_view key, std::string_view value, std::uint64_t self,
                                std::uint64_t barrier) {
  const auto position = raft_log_codec::decode_snapshot(key, value);
  if (!position || position->index < barrier) return {group};
  return {group, position->term, std::ranges::count(position->members, self, &raft_member::id) > 0};
}

result<void> replace_store(const std::filesystem::path& data_dir, const peer_card& self,
                           const std::vector<fetched_group>& groups) {
  const auto directory = data_dir / "_node";
  for (const auto& group : groups)
    if (auto salvaged = salvage_for(directory, group); !salvaged) return salvaged;
  if (auto marked = mark_store_lost(directory); !marked) return marked;
  kv_store::options options;
  options.directory = directory / "kv";
  if (auto removed = remove_directory(options.directory); !removed) return removed;
  const auto store = kv_store::open(options);
  if (!store) return store.error();
  for (const auto& group : groups)
    if (auto installed = install_fetched(**store, data_dir, self, group); !installed) return installed;
  if (auto synced = sync_directory(directory); !synced) return synced;
  if (auto removed = remove_directory(directory / replacing_mark_name); !removed) return removed;
  return sync_directory(directory);
}

}  // namespace waggle
