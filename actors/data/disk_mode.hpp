#pragma once
// Whether a shard keeps its vectors and payloads on disk (ADR 0122): because its collection asks for that, or because
// the node has chosen it. The choice is local, and lasts as long as the shard's actor. A value; one thread at a time.
#include <cstdint>
#include <memory>

#include "actors/data/shard_loader.hpp"
#include "actors/protocol/services.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/shard/shard_core.hpp"

namespace waggle {

class disk_mode {
 public:
  explicit disk_mode(const node_services& node);

  // True if that has changed the mode.
  /// The node is short of memory.
  bool choose(const collection_record& of);
  /// The size of one shard.
  bool note_size(const collection_record& of, std::uint64_t points, std::uint64_t bytes);

  /// The same, or the shard is not yet in the mode that it should have.
  bool is_outdated(const collection_record& of, const shard_core& core);

  /// Whether `choose` would free memory.
  bool can_shrink(const collection_record& of) const;
  /// Sets the quantization of every vector, and the block cache.
  void apply(const collection_record& of, shard_config& config) const;
  void apply(const collection_record& of, shard_core& core) const;
  /// For a load, which learns the shard's size before it opens a file.
  config_fitter fitter(std::shared_ptr<const collection_record> of) const;

 private:
  bool is_on(const collection_record& of) const;

  const node_services& node_;
  bool encrypted_;
  bool chosen_ = false;
};

/// Whether the indexes of so many points would take more than half of the budget in the collection's own mode, and less
/// in the mode that the node can choose.
bool outgrows_memory(const collection_record& of, std::uint64_t points, std::uint64_t bytes, bool encrypted,
                     const memory_budget& budget);

/// An estimate of the heap that loading all shards takes, in the mode that they will have. Blocking.
std::uint64_t estimate_load(const node_services& node, const collection_record& of, const shard_counters& held);

}  // namespace waggle
