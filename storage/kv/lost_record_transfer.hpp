#pragma once
// Copies records with lost vectors from one store to another, as quarantined records (ADR 0090). The reader needs a
// `lost_vectors_as_references`. Blocking; one thread.
#include <set>
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_batch.hpp"

namespace waggle {

/// `value`, or if it has lost vectors, a record in `buffer` that refers to no file of its store.
std::string_view portable_value(kv_family family, std::string_view key, std::string_view value, std::string& buffer);

/// The shards into which a copy brings quarantined records.
class quarantined_shards {
 public:
  void note(kv_family family, std::string_view key, std::string_view value);
  /// Write the batch with or after the records: a mark without any is removed.
  void mark(kv_batch& batch) const;

 private:
  std::set<std::string> shards_;
};

/// Gives the quarantined records of a received snapshot the vectors that `replaced` can still read, which may be the
/// last copies.
result<void> salvage_vectors(const kv_store& replaced, kv_store& snapshot);

}  // namespace waggle
