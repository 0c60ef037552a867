#include "cluster/control/copied_state.hpp"

#include <algorithm>
#include <fstream>
#include <functional>
#include <vector>

#include "base/log.hpp"
#include "cluster/control/peer_card.hpp"
#include "cluster/raft/log_codec.hpp"
#include "cluster/raft/offline_log.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/home_group.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_record_transfer.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
namespace fs = std::filesystem;

result<std::unique_ptr<kv_store>> open_store(const fs::path& directory) {
  kv_store::options options;
  options.directory = directory;
  options.marks_syncs = directory.filename() == "kv";  // or an installation's writes would hide that the WAL has lost its end
  return kv_store::open(options);
}

/// Segments of the old state; they are built anew from the points.
void remove_files_of(const fs::path& data_dir, const tenant_choice& chosen) {
  std::error_code ignored;
  tenant_id tenant;
  std::vector<fs::path> found;
  for (fs::directory_iterator entry(data_dir, ignored), end; !ignored && entry != end; entry.increment(ignored))
    if (parse_uuid(entry->path().filename().string(), tenant.bytes) && chosen(tenant)) found.push_back(entry->path());
  for (const auto& path : found) key_ring::remove_files(path);
}

constexpr std::string_view anew_text = "anew";

bool is_anew(const fs::path& mark) {
  std::string text;
  std::ifstream(mark) >> text;
  return text == anew_text;
}

/// What came by the log while the state was copied is acknowledged. A damaged log is no reason to keep it.
result<bool> has_gone_on(kv_store& own, kv_store& copy, group_id group) {
  const auto copied = end_of_log(copy, group);
  if (!copied) return copied.error();
  const auto held = end_of_log(own, group);
  if (!held && held.error().code == ec::not_ready) return held.error();  // something is being written to it
  return held && *held >= *copied;
}

result<void> keep_votes(const kv_store& own, kv_store& copy, group_id group) {
  const auto vote = vote_key(group);
  std::string value;
  const auto found = own.get(kv_family::raft_log, vote, value);
  if (!found) return found.error();
  if (!*found) return {};
  kv_batch batch;
  batch.put(kv_family::raft_log, vote, value);
  return copy.write(batch, kv_sync::yes);
}

/// Of the only group: its copy is the whole store. False: the old one stays.
result<bool> exchange_stores(const fs::path& data_dir) {
  const auto directory = data_dir / "_node", own = directory / "kv", old = directory / "kv.old";
  const auto incoming = incoming_state(directory, group_id{});
  std::error_code failed;
  if (!fs::exists(incoming)) {  // it was interrupted after this
    fs::remove_all(old, failed);
    return true;
  }
  if (fs::exists(own)) {
    auto mine = open_store(own);
    if (!mine) return mine.error();
    auto copy = open_store(incoming);
    if (!copy) return copy.error();
    if (auto kept = keep_votes(**mine, **copy, group_id{}); !kept) return kept.error();
    const auto newer = has_gone_on(**mine, **copy, group_id{});
    if (!newer) return newer.error();
    if (*newer) return false;
    if (auto salvaged = salvage_vectors(**mine, **copy); !salvaged) return salvaged.error();
    mine->reset();
    copy->reset();
    fs::remove_all(old, failed);
    fs::rename(own, old, failed);
  }
  if (!failed) fs::rename(incoming, own, failed);
  if (failed) return failure(ec::io_error, "The transferred snapshot cannot replace the node's state: " + failed.message());
  fs::remove_all(old, failed);
  return true;
}

/// Whether the copy of group 0 must leave the node's replicas of added groups in place. Votes outlast every installation.
result<bool> shares_store(const fs::path& directory) {
  if (!fs::exists(incoming_state(directory, group_id{})) || !fs::exists(directory / "kv")) return false;
  const auto own = open_store(directory / "kv");
  if (!own) return own.error();
  std::string value;
  for (std::uint32_t number = 1; number < replication_groups_max; ++number) {
    const auto found = (*own)->get(kv_family::raft_log, vote_key(group_id(number)), value);
    if (!found) return found.error();
    if (*found) return true;
  }
  return false;
}

fs::path begun_mark(const fs::path& node_directory, group_id group) {
  auto mark = incoming_state(node_directory, group);
  return mark += ".begun";
}

/// Every byte of it can be read, and there is room for it once more.
result<void> look_through(const kv_store& copy, const fs::path& data_dir, const std::function<bool()>& give_up) {
  const lost_vectors_as_references carried;
  std::uint64_t bytes = 64u << 20;
  for (const auto family : {kv_family::points, kv_family::meta}) {
    const auto count = [&](std::string_view key, std::string_view value) {
      bytes += key.size() + value.size();
      return !give_up();
    };
    if (auto scanned = copy.scan(family, "", "", count); !scanned) return scanned;
    if (give_up()) return failure(ec::shutting_down);
  }
  std::error_code failed;
  const auto room = fs::space(data_dir, failed);
  if (!failed && room.available < bytes) return failure(ec::storage_full, "The disk has no room to install the transferred snapshot");
  return {};
}

/// All but the votes.
void erase_log(group_id group, kv_batch& batch) {
  batch.erase_range(kv_family::raft_log, raft_log_codec::key(group, raft_log_codec::kind::snapshot), raft_log_codec::entries_end(group));
}

/// But for what it knows of tenants that have moved.
result<void> erase_state(const kv_store& own, group_id group, group_hash groups, const tenant_choice& tenants, kv_batch& batch) {
  const lost_vectors_as_references discarded;
  const auto moved = group_keys::residences(group);
  for (const auto family : {kv_family::points, kv_family::meta}) {
    const auto erase = [&](std::string_view key, std::string_view) -> std::optional<std::string> {
      auto place = place_of_key(key, groups);
      if (place.is_of(group, tenants) && !key.starts_with(moved)) batch.erase_range(family, key, place.behind);
      return place.behind.empty() ? std::nullopt : std::optional(std::move(place.behind));
    };
    if (auto walked = own.walk(family, "", erase); !walked) return walked;
  }
  return {};
}

/// Whose keys a copy replaces. The store may have any tenant for another group, which has gone on with it.
struct copied_tenants {
  residences own, copied;
  group_hash groups;

  static result<copied_tenants> read(const kv_store& own, const kv_store& copy, group_id group, group_hash groups) {
    auto mine = residences::read(own, nullptr, group), theirs = residences::read(copy, nullptr, group);
    if (!mine || !theirs) return (mine ? theirs : mine).error();
    return copied_tenants{std::move(*mine), std::move(*theirs), groups};
  }
  /// Not those of one that both have released: this node may have said so, and its new group have written since.
  bool operator()(const tenant_id& tenant) const {
    const auto mine = own.find(tenant), theirs = copied.find(tenant);
    const bool released_here = mine && theirs && theirs->now == residence::stage::released && !theirs->is_later_than(*mine);
    return copied.may_have(tenant, groups) && !released_here;
  }
  /// A step of a move can't be taken again.
  bool copy_is_older() const {
    return std::ranges::any_of(own.moved, [this](const auto& one) { return one.second.is_later_than(copied.find(one.first).value_or(residence{})); });
  }
};

/// The log's record comes last, with the tenants that have moved: until it is there, all of this is done again. `own_begin`: of the node's own log, which
/// goes on behind the copy and stays; 0: it goes.
result<void> replace_group(kv_store& own, const kv_store& copy, const copied_tenants& tenants, std::uint64_t own_begin, const std::function<bool()>& give_up) {
  const auto group = tenants.own.group;
  const auto moved = group_keys::residences(group);
  constexpr std::size_t batch_bytes_max = 4u << 20;
  const auto life = own.life();
  const lost_vectors_as_references carried;
  quarantined_shards lost;
  kv_batch batch;
  if (own_begin == 0) erase_log(group, batch);
  if (auto erased = erase_state(own, group, tenants.groups, std::cref(tenants), batch); !erased) return erased;
  if (own.has_tenant_keys()) {
    // A tenant may have been erased, and have come back, in what this node has missed.
    if (auto cleared = own.write(batch, kv_sync::yes, life); !cleared) return cleared;
    batch.clear();
    if (auto dropped = own.drop_unused_keys(); !dropped) return dropped;
  }
  result<void> written;
  for (const auto family : {kv_family::points, kv_family::meta}) {
    const auto put = [&](std::string_view key, std::string_view value) {
      if (!place_of_key(key, tenants.groups).is_of(group, tenants) || key.starts_with(moved)) return true;
      batch.put(family, key, value);
      lost.note(family, key, value);
      if (batch.bytes() < batch_bytes_max) return true;
      written = give_up() ? result<void>(failure(ec::shutting_down)) : own.write(batch, kv_sync::no, life);
      batch.clear();
      return written.has_value();
    };
    if (auto scanned = copy.scan(family, "", "", put); !scanned) return scanned;
    if (!written) return written;
  }
  const auto log_record = raft_log_codec::key(group, raft_log_codec::kind::snapshot);
  std::string value;
  const auto found = copy.get(kv_family::raft_log, log_record, value);
  if (!found) return found.error();
  if (!*found) return failure(ec::corrupt_data, "The transferred snapshot has no log position");
  if (own_begin != 0) {
    // The log has to know which state it has: it may have been cut off behind the copy meanwhile.
    auto copied = raft_log_codec::decode_snapshot(log_record, value);
    if (!copied) return copied.error();
    copied->first_index = own_begin;
    value = raft_log_codec::encode(log_record, *copied);
  }
  for (const auto& [tenant, step] : tenants.copied.moved) batch.put(kv_family::meta, group_keys::residence(group, tenant), encode_residence(step));
  batch.put(kv_family::raft_log, log_record, value);
  lost.mark(batch);
  if (auto last = own.write(batch, kv_sync::yes, life); !last) return last;
  quarantined_records(own).note_change();
  return own.sync_wal();
}

/// What of the copy takes the place of the node's own.
struct succession {
  bool follows = false;
  std::uint64_t own_begin = 0;  ///< as above
};
/// `anew`: the own state is wrong, and its log is not.
result<succession> what_follows(kv_store& own, kv_store& copy, group_id group, bool anew) {
  const auto newer = has_gone_on(own, copy, group);
  if (!newer) return newer.error();
  if (!*newer) return succession{true, 0};
  if (!anew) return succession{};
  const auto copied = end_of_log(copy, group);
  if (!copied) return copied.error();
  const auto begin = begin_of_joined_log(own, group, *copied);
  if (!begin) return begin.error();
  return succession{*begin != 0, *begin};
}

/// One of several groups, into the store that they share. False: the old state stays. An error: ask again.
result<bool> take_over(kv_store& own, const fs::path& data_dir, group_id group, group_hash groups, const std::function<bool()>& give_up) {
  const auto unusable = [group](const failure& why) {
    log_event(log_level::error, "cluster", "the copied state can't be used", {{"group", group.value}, {"why", why.log_text + why.message}});
    return false;
  };
  const auto directory = data_dir / "_node";
  const auto begun = begun_mark(directory, group);
  const bool goes_on = fs::exists(begun);  // the old state is gone: there is no other than the copy
  auto copy = open_store(incoming_state(directory, group));
  if (!copy) return goes_on ? result<bool>(copy.error()) : unusable(copy.error());
  if (!goes_on) {
    if (auto sound = look_through(**copy, data_dir, give_up); !sound)
      return sound.error().code == ec::shutting_down ? result<bool>(sound.error()) : unusable(sound.error());
    if (auto kept = keep_votes(own, **copy, group); !kept) return kept.error();
    if (auto salvaged = salvage_vectors(own, **copy); !salvaged) return unusable(salvaged.error());
  }
  const bool anew = is_anew(incoming_mark(directory, group));
  auto follows = goes_on && !anew ? result<succession>(succession{true, 0}) : what_follows(own, **copy, group, anew);
  if (!follows && follows.error().code == ec::not_ready) return follows.error();
  if (!follows) return goes_on ? result<bool>(follows.error()) : unusable(follows.error());
  if (!follows->follows) return false;
  const auto tenants = copied_tenants::read(own, **copy, group, groups);
  if (!tenants) return goes_on ? result<bool>(tenants.error()) : unusable(tenants.error());
  if (!goes_on && tenants->copy_is_older()) return unusable(failure(ec::conflict, "A tenant was moved after the snapshot was taken"));
  if (auto marked = write_file(begun, "begun\n"); !marked) return marked.error();
  if (auto replaced = replace_group(own, **copy, *tenants, follows->own_begin, give_up); !replaced) return replaced.error();
  remove_files_of(data_dir, std::cref(*tenants));
  return true;
}

void tell(group_id group, bool taken) {
  log_event(log_level::info, "cluster",
            taken ? "the copied state has taken the place of the old one" : "this node keeps its own state: its log has gone on behind the copied one",
            {{"group", group.value}});
}

void clear(const fs::path& node_directory, group_id group) {
  std::error_code ignored;
  fs::remove(incoming_mark(node_directory, group), ignored);
  fs::remove(begun_mark(node_directory, group), ignored);
  fs::remove_all(incoming_state(node_directory, group), ignored);
}

}  // namespace

fs::path incoming_state(const fs::path& node_directory, group_id group) {
  return node_directory / (group == group_id{} ? "kv.incoming" : "kv.incoming." + std::to_string(group.value));
}

fs::path incoming_mark(const fs::path& node_directory, group_id group) {
  auto mark = incoming_state(node_directory, group);
  return mark += ".whole";
}

result<void> mark_copied(const fs::path& node_directory, group_id group, bool anew) {
  // Its word decides whether a log stays: it must be there when the file is.
  return write_file(incoming_mark(node_directory, group), std::string(anew ? anew_text : "whole") + "\n");
}

result<void> adopt_copied_group(kv_store& own, const fs::path& data_dir, group_id group, group_hash groups, const std::function<bool()>& give_up) {
  const auto directory = data_dir / "_node";
  if (fs::exists(incoming_mark(directory, group))) {
    const auto taken = take_over(own, data_dir, group, groups, give_up);
    if (!taken) return taken.error();
    tell(group, *taken);
  }
  clear(directory, group);
  return {};
}

result<void> drop_group(kv_store& own, const fs::path& data_dir, group_id group, group_hash groups, const tenant_choice& is_at_home) {
  if (const auto end = end_of_log(own, group); !end && end.error().code == ec::not_ready) return end.error();
  clear(data_dir / "_node", group);
  remove_files_of(data_dir, is_at_home);
  kv_batch batch;
  erase_log(group, batch);
  if (auto erased = erase_state(own, group, groups, is_at_home, batch); !erased) return erased;
  batch.erase_range(kv_family::meta, group_keys::residences(group), tenant_keyspace::after_prefix(group_keys::residences(group)));
  if (auto written = own.write(batch, kv_sync::yes, own.life()); !written) return written;
  remove_files_of(data_dir, is_at_home);  // of a build that has made its directory meanwhile
  return own.drop_unused_keys();
}

result<void> adopt_copied_state(const fs::path& data_dir) {
  const auto directory = data_dir / "_node";
  const auto card = load_card(directory);
  if (!card) return card.error();
  const auto groups = *card ? (*card)->groups : 1;
  // Where tenants have keys of their own, the copy's values have to come under them.
  bool whole_store = groups.count == 1 && !is_anew(incoming_mark(directory, group_id{})) && !guard_of(data_dir);
  if (whole_store) {
    const auto shared = shares_store(directory);
    if (!shared) return shared.error();
    whole_store = !*shared;
  }
  if (whole_store) {
    if (fs::exists(incoming_mark(directory, group_id{}))) {
      const auto taken = exchange_stores(data_dir);
      if (!taken) return taken.error();
      if (*taken) remove_files_of(data_dir, [](const tenant_id&) { return true; });
      tell(group_id{}, *taken);
    }
    clear(directory, group_id{});
  }
  std::unique_ptr<kv_store> own;
  for (std::uint32_t number = 0; number < replication_groups_max; ++number) {
    const group_id group(number);
    if (!fs::exists(incoming_state(directory, group))) continue;
    if (!own) {
      auto opened = open_store(directory / "kv");
      if (!opened) return opened.error();
      own = std::move(*opened);
    }
    if (auto adopted = adopt_copied_group(*own, data_dir, group, groups, [] { return false; }); !adopted) return adopted;
  }
  return {};
}

}  // namespace waggle
