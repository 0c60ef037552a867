#pragma once
// Reads a collection's snapshots page by page, as writes for its new shards (ADR 0092). It blocks as its store does;
// one thread at a time.
#include <optional>
#include <vector>

#include "storage/apply/collection_store.hpp"
#include "storage/apply/snapshot_handover.hpp"
#include "storage/apply/tenant_record.hpp"
#include "storage/log/fwd.hpp"

namespace waggle {

class snapshot_copy {
 public:
  snapshot_copy(const tenant_context& who, const collection_record& of, std::uint32_t new_shards)
      : keys_(who), collection_(of.id), old_shards_(of.config.shard_count), new_shards_(new_shards) {}

  /// The next writes, which the caller must apply before it asks again. None: the copies are current.
  /// CONFLICT: the source is still taking a snapshot.
  result<std::vector<shard_ops>> next(const collection_store& source);
  /// CONFLICT if a snapshot was taken or deleted since `next` returned none.
  result<void> check_current(const collection_store& source) const;
  std::string digest() const { return digest_of_snapshots(copied_); }

 private:
  struct progress {
    snapshot_record snapshot;
    std::vector<holding> sent;  ///< by new shard; encoded bytes
    shard_id shard{};
    std::string from{};  ///< lower bound of that old shard's ids that are left
  };
  /// Sorted by id, with the sizes of all shards. One that a shard lacks cannot be restored, and is left out.
  result<std::vector<snapshot_record>> list(const collection_store& source) const;
  result<std::vector<shard_ops>> read_page(const collection_store& source);
  std::vector<shard_ops> finish_snapshot();
  std::vector<shard_ops> remove(const std::string& snapshot) const;

  tenant_keyspace keys_;
  collection_id collection_;
  std::uint32_t old_shards_, new_shards_;
  std::vector<snapshot_record> copied_;  ///< sorted by id
  std::optional<progress> current_;
  unsigned miscounts_ = 0;
};

}  // namespace waggle
