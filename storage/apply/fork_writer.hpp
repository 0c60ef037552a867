#pragma once
// Puts the points of a collection into one shard of its fork, with the versions that they have (ADR 0142). The shard's
// counters are final from the start. Private to storage/apply; one thread.
#include <string>

#include "storage/apply/keyspace.hpp"
#include "storage/apply/stored_point.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {

class fork_writer {
 public:
  fork_writer(write_overlay& overlay, const tenant_keyspace& keys, collection_id fork, shard_id shard)
      : overlay_(overlay), keys_(keys), fork_(fork), shard_(shard) {}

  /// Writes all that belongs to the point but its record.
  result<void> index(const point_record& one);
  /// `record` is whole, or a reference to vectors that are lost.
  void put(const std::string& id, std::string record);
  /// Copy on write, for a point of the source that is about to change. Nothing if the fork has it.
  result<void> keep(const stored_point& old);

 private:
  write_overlay& overlay_;
  const tenant_keyspace& keys_;
  const collection_id fork_;
  const shard_id shard_;
};

}  // namespace waggle
