#pragma once
// Lets the store drop its copy of bytes that a shard's immutable files hold too (ADR 0084). The store keeps hard links
// of its own, so those files may be deleted at any time, and reads return what was written. A shard is named by the
// prefix of its keys. Blocking; any thread.
#include <atomic>
#include <cstdint>
#include <filesystem>
#include <functional>
#include <memory>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kv/kv_store.hpp"

namespace waggle {

struct rocks_database;

class value_sharing {
 public:
  using paths = std::span<const std::filesystem::path>;
  struct byte_range {
    std::uint64_t offset = 0, size = 0;
  };
  struct location {
    std::size_t file = 0;  ///< among the paths
    std::vector<byte_range> ranges;
  };
  /// Where parts of a point's value may lie, in their order. It is only a hint: the bytes are compared.
  using locator = std::function<location(std::string_view value)>;
  /// A reference to fewer bytes saves too little.
  static constexpr std::size_t range_bytes_min = 64;

  /// How the store's links differ from a shard's files.
  struct difference {
    std::uint64_t unshared_bytes = 0;  ///< of the files that `share` has not completed for
    std::uint64_t stale_bytes = 0;     ///< of links to other files that values may refer to
    bool has_retired = false;          ///< links that `release` has yet to delete
  };

  explicit value_sharing(kv_store& kv) : store_(*kv.impl_) {}

  /// An encrypted file that is not in pages cannot be: each read would decrypt a mebibyte.
  static bool can_be_shared(const std::filesystem::path& file);
  /// Opens no database.
  std::set<std::string> shards_with_links() const;
  bool has_links(const std::string& shard) const;
  result<difference> compare(const std::string& shard, paths files) const;
  /// Compacts the shard's keys. Afterwards its values refer to `files`, or are whole, as far as the disk has room for
  /// that. `files` are durable, and can be shared. It may take minutes; other calls go on.
  result<void> share(const std::string& shard, paths files, const locator& locate, std::atomic<bool>& stop);
  /// Deletes the shard's links to other files that neither a value nor a running read needs.
  result<void> release(const std::string& shard, paths files);
  /// The same for all links of the shards in [begin, end), in the database of `begin`. An empty `end` is no bound.
  result<void> release_between(std::string_view begin, std::string_view end);
  /// The number by which values of `to` can refer to the file that those of `from` know as `file`. Hold it until they
  /// are written. Both shards are one tenant's, and may be the same. Null if the file cannot be linked.
  std::shared_ptr<const std::uint64_t> lend(const std::string& from, std::uint64_t file, const std::string& to);

  // Damage, in the shared database only.
  /// Whether a read has met lost vectors in a file that the collection still needs. Does not block.
  static bool has_lost_vectors(const kv_store& kv, const tenant_id& owner, collection_id collection);
  /// The shards in which a read has met lost vectors since the last call. Does not block.
  std::set<std::string> take_damaged();
  /// The shard's next keys behind `after` whose vectors are damaged, up to about a megabyte of values.
  result<std::vector<std::string>> damaged_keys(const std::string& shard, const std::string& after) const;
  /// Takes the vectors of `key` from `copy`, a replica's value. False if their checksums differ.
  result<bool> repair(const std::string& key, std::string_view copy);
  /// After all of the shard's damaged keys were repaired. Does not block.
  void note_repaired(const std::string& shard);

 private:
  /// Null if the tenant has none.
  result<std::shared_ptr<rocks_database>> database_of(std::string_view key) const;
  result<void> release(rocks_database& in, const std::string& shard, paths files);

  kv_store::impl& store_;
};

/// While it lives, this thread's reads return zeros for damaged vectors, so that such points can still be replaced or
/// deleted. Nothing that is read meanwhile may be stored.
class lost_vectors_as_zeros {
 public:
  explicit lost_vectors_as_zeros(bool on);
  ~lost_vectors_as_zeros();
  lost_vectors_as_zeros(const lost_vectors_as_zeros&) = delete;
  lost_vectors_as_zeros& operator=(const lost_vectors_as_zeros&) = delete;

 private:
  bool before_;
};

}  // namespace waggle
