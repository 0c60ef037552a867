#pragma once
// The hard links to segment files in one database's directory, and who may still read them (ADR 0084).
// Inside of storage/kv only. Owned by its rocks_database; any thread.
#include <compare>
#include <cstdint>
#include <filesystem>
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "storage/kv/damage_registry.hpp"

namespace waggle {

/// The shard comes from the key that is being read, so no value can refer to another tenant's file.
struct link_id {
  std::string shard;  ///< the prefix of its keys
  std::uint64_t number = 0;
  auto operator<=>(const link_id&) const = default;
};

class linked_files {
 public:
  /// None if no link has such a name.
  static std::optional<link_id> id_of(const std::filesystem::path& file);
  /// Also those of which only the parity is left.
  static std::vector<link_id> list(const std::filesystem::path& directory);

  /// Once, before any other call.
  void open(std::filesystem::path directory, std::shared_ptr<damage_registry> damage);
  std::filesystem::path path_of(const link_id& link) const;
  std::filesystem::path parity_of(const link_id& link) const { return path_of(link).replace_extension(".parity"); }

  /// Taken before a read begins. No file that the read may need is deleted while it lives.
  std::shared_ptr<const void> pin() const;

  /// Of the shards in [begin, end); an empty `end` is no bound.
  std::vector<link_id> between(std::string_view begin, std::string_view end) const;
  /// The link is durable after `sync`.
  result<link_id> add(const std::string& shard, const std::filesystem::path& file);
  result<void> sync() const;
  /// A durable link of that shard to the same file and parity: `from` itself in its own shard, and otherwise the same
  /// one each time, until it is recalled. Null if there can be none. One thread at a time for each `to_shard`.
  std::shared_ptr<const link_id> lend(const link_id& from, const std::string& to_shard);
  /// False while someone holds it from `lend`, and so may yet write a reference. Otherwise it is not lent before
  /// `end_recall`, nor afterwards if it has been retired.
  bool recall(const link_id& link);
  void end_recall();
  /// Overwrites bytes, without a sync. A missing file is made.
  result<void> patch(const link_id& link, std::uint64_t offset, std::string_view bytes);

  /// No value refers to it any more, not even after a crash, and none will.
  void retire(const link_id& link);
  bool is_retired(const link_id& link) const;
  /// False, and nothing happens, unless it is retired and all reads from before that have ended.
  bool remove(const link_id& link);

  /// Logs it, but not for every read. `lost`: parity did not help.
  void note_damage(const link_id& link, bool lost);
  /// Only tells the damage registry. The link may be `no_file`.
  void report_lost(const link_id& link) const;
  /// It lacks a vector that a segment file still has.
  void note_broken(const link_id& link);
  /// The shards with lost vectors, since the last call.
  std::set<std::string> take_damaged();
  void forget_damage(const std::string& shard);

  /// Held while links are added, retired or patched.
  std::mutex maintenance;

 private:
  damage_report report_of(damage_kind kind, const link_id& link, std::string_view detail) const;

  /// A pin keeps all later epochs alive too.
  struct epoch {
    std::shared_ptr<epoch> next;
  };

  std::filesystem::path directory_;
  std::shared_ptr<damage_registry> damage_;
  mutable std::mutex mutex_;
  std::shared_ptr<epoch> epoch_ = std::make_shared<epoch>();
  std::set<link_id> links_;
  std::map<link_id, std::shared_ptr<const link_id>> loans_;  ///< by the borrowing shard and the lender's number
  std::set<link_id> recalled_;
  std::map<link_id, std::weak_ptr<epoch>> retired_;
  std::set<std::pair<link_id, bool>> logged_;
  std::set<std::string> damaged_;
};

}  // namespace waggle
