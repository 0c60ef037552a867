#pragma once
// The log operation that makes an entry conditional (ADR 0097). Pure values; any thread.
#include <cstdint>
#include <optional>
#include <string>

#include "base/ids.hpp"

namespace waggle {

/// Changes with every write to a collection's points or settings. All zeros: there is no such collection.
struct collection_version {
  collection_id id;
  std::int64_t updated_ms = 0;
  std::uint64_t last_seqs = 0;  ///< the sum over its shards
  bool operator==(const collection_version&) const = default;
};

/// Refuses its entry with PRECONDITION_FAILED unless a collection is still as the proposer saw it.
struct precondition_op {
  std::string name{};                           ///< of the collection; "": the entry's own
  std::string snapshots{};                      ///< a digest of its snapshots; "": it has none
  std::optional<collection_version> version{};  ///< none: any
};

}  // namespace waggle
