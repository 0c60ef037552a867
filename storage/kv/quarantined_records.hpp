#pragma once
// Records that apply wrote without a vector, because this node had lost it (ADR 0090). Every read of one fails until a
// replica's copy replaces it. Their shards are marked in the store. Blocking; any thread.
#include <cstdint>
#include <map>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kv/kv_store.hpp"

namespace waggle {

class quarantined_records {
 public:
  explicit quarantined_records(kv_store& kv) : store_(*kv.impl_), kv_(kv) {}

  /// Marks the shards in the batch that writes their records. `index` tells this mark from earlier ones.
  static void mark(kv_batch& batch, const std::set<std::string>& shards, log_index index);
  /// The marks by shard.
  result<std::map<std::string, std::string>> marks() const;
  /// Unless the shard was marked again meanwhile.
  result<void> unmark(const std::string& shard, std::string_view mark);
  /// Grows after each write of marks. Neither call blocks.
  std::uint64_t changes() const;
  void note_change();

  /// The shard's next such keys of one kind behind `after`, up to about a megabyte of values.
  result<std::vector<std::string>> keys(const std::string& shard, char kind, const std::string& after) const;
  /// Replaces the record by `copy`, a replica's value. False if that is another version.
  result<bool> heal(const std::string& key, std::string_view copy);

 private:
  kv_store::impl& store_;
  kv_store& kv_;
};

/// While it lives, this thread's reads return a record with lost vectors as a reference to only those, and do not fail.
class lost_vectors_as_references {
 public:
  lost_vectors_as_references();
  ~lost_vectors_as_references();
  lost_vectors_as_references(const lost_vectors_as_references&) = delete;
  lost_vectors_as_references& operator=(const lost_vectors_as_references&) = delete;

  static bool active();
};

}  // namespace waggle
