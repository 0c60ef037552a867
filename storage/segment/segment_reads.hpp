#pragma once
// The collections whose segments one request reads, so that its results can be discarded if one of their files turns
// out to be damaged meanwhile (ADR 0091). It keeps no file open. One thread at a time.
#include <cstdint>
#include <utility>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"

namespace waggle {

class segment_reads {
 public:
  /// What the mappings of a collection's segments are tagged with.
  static std::uint64_t tag_of(const tenant_id& owner, collection_id collection);
  /// NOT_READY: the next request waits until the shard has reloaded.
  static failure refusal();

  /// Damage that was known before this call is the caller's to check, after it.
  void begin(const tenant_id& owner, collection_id collection);
  bool met_damage() const;
  /// Everything that was read so far has been discarded.
  void clear() { epochs_and_tags_.clear(); }

 private:
  std::vector<std::pair<std::uint64_t, std::uint64_t>> epochs_and_tags_;
};

}  // namespace waggle
