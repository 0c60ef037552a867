#pragma once
// An offloaded collection's object, open for reads and searches: on this node's disk, where its files are deleted with
// it, or in place. Any thread.
#include <filesystem>
#include <memory>
#include <mutex>
#include <optional>

#include "actors/data/collection_reader.hpp"
#include "actors/offload/offload_context.hpp"
#include "storage/offload/object_reader.hpp"

namespace waggle {

class durable_file;
class remote_file;

/// A smaller object arrives as a whole about as soon as its indexes would.
inline constexpr std::uint64_t in_place_bytes_min = std::uint64_t{16} << 20;

/// How a shard of so many points would open its files now.
shard_config config_for_files(const node_services& node, const collection_record& of, const shard_counters& held,
                              shard_id shard);
/// Waits a few seconds for room. QUEUE_FULL.
offload_reply<memory_charge> reserve_memory(offload_context& with, std::uint64_t bytes);

class fetched_collection {
 public:
  using cells = std::vector<std::shared_ptr<const view_cell>>;

  static offload_reply<std::shared_ptr<fetched_collection>> fetch(offload_context& with, tenant_id owner,
                                                                  collection_id collection, object_descriptor object);
  /// Downloads only the indexes. Its segments read their blocks from the bucket. CONFLICT if they cannot be paged.
  static offload_reply<std::shared_ptr<fetched_collection>> open_in_place(offload_context& with, tenant_id owner,
                                                                          collection_id collection,
                                                                          object_descriptor object);
  /// Below it lie the files of all of a tenant's fetched collections.
  static std::filesystem::path root(const std::filesystem::path& tenant_directory) {
    return tenant_directory / "fetched";
  }

  /// A name below it.
  static std::filesystem::path new_directory(const node_services& node, const tenant_id& owner);
  /// Whether a directory below it belongs to an earlier process.
  static bool is_left_over(const std::filesystem::path& directory);

  fetched_collection(node_services& node, const tenant_context& who, collection_id collection,
                     std::uint64_t index_bytes);
  ~fetched_collection();
  fetched_collection(const fetched_collection&) = delete;
  fetched_collection& operator=(const fetched_collection&) = delete;

  const object_reader& keys() const { return *keys_; }
  bool is_damaged() const;
  /// Empty unless `load` has made views that show no expired point. Does not block.
  cells loaded() const;
  /// Blocking, as are the next two.
  result<cells> load(const collection_record& record);
  /// Every byte of those that are paged; the others were verified when they were opened.
  result<void> verify_files(const std::atomic<bool>& stop) const;
  /// Makes its files the segments of the collection's shards, so that nothing is built again after the onload.
  result<void> install() const;
  /// For one that is open in place: it needs the bucket no longer.
  void read_from(const fetched_collection& whole) const;

 private:
  result<void> inspect();
  result<void> append(std::string_view bytes);
  /// Commits the file that is complete, and starts the next.
  result<void> next_file();
  result<void> open_files();
  result<void> open_remote_files(std::vector<std::string> extents);
  std::filesystem::path directory_of(std::size_t shard) const { return directory_ / std::to_string(shard); }

  node_services& node_;
  const tenant_id owner_;
  const tenant_keyspace keyspace_;
  const collection_id collection_;
  const std::filesystem::path directory_;
  const std::uint64_t index_bytes_;
  memory_charge charge_;
  std::optional<collection_record> record_;  ///< none if only the recovery history has the collection
  shard_counters held_;

  // While it arrives:
  std::string encoded_index_;
  std::optional<object_index> index_;
  std::size_t shard_ = 0, file_ = 0;
  std::unique_ptr<durable_file> incoming_;

  std::optional<object_reader> keys_;
  shard_files files_;
  std::vector<std::shared_ptr<remote_file>> remote_files_;  ///< in the same order; none after a fetch
  std::mutex load_lock_;
  std::vector<shard_core> cores_;
  std::vector<std::shared_ptr<view_cell>> cells_;
  std::atomic<std::int64_t> good_until_ms_ = 0;  ///< `cells_` is complete once this is set
};

}  // namespace waggle
