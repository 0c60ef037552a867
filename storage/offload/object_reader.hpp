#pragma once
// The keys of an offloaded collection, read from its object's index and segment files. Blocking; any thread.
#include <atomic>
#include <functional>
#include <memory>
#include <mutex>
#include <vector>

#include "storage/apply/keyspace.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/offload_source.hpp"
#include "storage/offload/object_index.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle {

using shard_files = std::vector<std::shared_ptr<const segment>>;

class object_reader final : public offloaded_keys {
 public:
  /// `files`: by shard, in the order of the index.
  object_reader(const tenant_keyspace& keys, collection_id collection, object_index index,
                std::vector<shard_files> files);

  const object_index& index() const { return index_; }
  result<std::optional<std::string>> get(std::string_view key) const override;
  result<void> scan(std::string_view begin, std::string_view end, kv_store::visitor visit) const override;
  /// All of them, in ranges for `scan`.
  std::vector<std::pair<std::string, std::string>> ranges() const;
  /// CONFLICT unless the store has exactly these keys and values.
  result<void> compare(const kv_store& kv, const std::atomic<bool>& stop) const;
  /// The rows of one shard, to be searched. It must start no build.
  result<shard_core> load(shard_config config) const;

 private:
  struct row_place {
    std::uint32_t file, number;
  };
  struct shard_rows {
    shard_files files;
    std::vector<row_place> by_seq;
    mutable std::once_flag sorted;
    mutable std::vector<row_place> by_id;  ///< made by the first read of a point
  };
  row_fields row_keys(const shard_rows& rows, row_place at) const;
  /// From the kind on.
  std::string key_of(const shard_rows& rows, row_place at, char kind) const;
  result<std::string> value_of(shard_id shard, row_place at, char kind) const;
  std::span<const row_place> rows_in_order(const shard_rows& rows, char kind) const;

  const tenant_keyspace keys_;
  const collection_id collection_;
  const object_index index_;
  std::vector<shard_rows> rows_;
};

}  // namespace waggle
