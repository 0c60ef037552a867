#pragma once
// Both ends of a segment transfer (ADR 0065), without the network: the leader offers a shard's files, and a follower
// fetches them, compares them with its own store and records them. Blocking; one thread at a time.
#include <atomic>
#include <optional>

#include "actors/data/collection_reader.hpp"
#include "actors/data/shard_loader.hpp"
#include "base/memory_budget.hpp"
#include "storage/segment/file_io.hpp"

namespace waggle {

/// One node's replica of a shard.
struct shard_replica {
  kv_store& kv;
  segment_registry& registry;
  tenant_keyspace keys;
  shard_key key;
  std::string directory;

  /// COLLECTION_NOT_FOUND if the collection is gone, distributed or offloaded.
  result<collection_record> record(const kv_snapshot* at = nullptr) const;
};

/// Answers a request of `segment_fetch`. It reads only files that the shard's manifest names.
result<std::string> serve_segments(const shard_replica& shard, std::string_view request, std::int64_t now_ms);

/// The shards under `data_dir` whose files are worth a transfer. Opens no file and no store.
std::vector<shard_key> find_large_shards(const std::filesystem::path& data_dir);

class segment_fetch {
 public:
  /// With `blocks`, the files of a shard that is on disk are paged.
  segment_fetch(shard_replica shard, memory_budget& memory, std::shared_ptr<block_cache> blocks = nullptr)
      : shard_(std::move(shard)), memory_(memory), blocks_(std::move(blocks)) {}

  /// Takes the leader's reply and returns the next request, or "" when the replica is up to date. The first request is
  /// "". A failure ends the fetch:
  ///   CONFLICT                  a build or a restore is running here; begin a new one afterwards
  ///   NOT_READY                 this store is behind, or files have changed meanwhile
  ///   QUEUE_FULL, STORAGE_FULL  there is no room in memory, or on disk
  ///   CORRUPT_DATA              the leader's file is damaged or differs from this store
  result<std::string> step(const result<std::string>& reply, const std::atomic<bool>& cancel);

 private:
  struct offered_file {
    segment_ref remote, local;
    std::uint64_t size = 0;
    bool missing = true;
  };
  result<std::string> advance(std::string_view reply, const std::atomic<bool>& cancel);
  /// False: there is nothing to do.
  result<bool> take_offer(std::string_view offer);
  result<void> reserve(const collection_record& record, const shard_counters& own_size);
  result<void> take_chunk(std::string_view chunk, const std::atomic<bool>& cancel);
  /// Returns how many of its rows are live.
  result<std::size_t> compare(const segment& file, const std::atomic<bool>& cancel) const;
  /// Records the files before `next_`.
  result<void> commit();
  /// The local state, if it has reached the offer's and no build is running.
  result<stored_shard> local_state(const kv_snapshot* at) const;
  std::shared_ptr<const view_cell> cell() const;
  std::string path_of(const std::string& file) const { return shard_.directory + "/" + file; }

  const shard_replica shard_;
  memory_budget& memory_;
  const std::shared_ptr<block_cache> blocks_;
  memory_charge charge_;
  bool has_offer_ = false;
  bool may_have_updates_ = false;  ///< so many of the received rows are dead that they may have newer payloads
  seq_no as_of_;                   ///< of the leader's store
  seq_no complete_to_;             ///< the offered files hold every live row up to here
  std::int64_t leader_ms_ = 0;
  std::vector<offered_file> offer_;
  std::vector<segment_ref> before_;
  std::size_t next_ = 0;
  std::unique_ptr<durable_file> incoming_;
  open_segments received_;  ///< on disk and not recorded yet; null until verified
};

}  // namespace waggle
