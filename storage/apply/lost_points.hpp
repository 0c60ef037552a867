#pragma once
// The points whose vectors this node's store has lost. Blocking; any thread.
#include <optional>
#include <string>
#include <vector>

#include "storage/apply/annex.hpp"
#include "storage/apply/collection_store.hpp"
#include "storage/apply/point_record.hpp"

namespace waggle {

/// What a client is told when its request needs them.
failure vectors_are_lost();

/// Also of a value with the mark of lost_vector_marks.hpp, which comes without its dense vectors and multivectors.
result<point_record> decode_marked_point(std::string_view id, std::string_view value);

struct lost_page {
  std::vector<std::string> ids;  ///< ascending
  std::string verified_to;       ///< the id after which the next page begins; "" at the end
};
/// Verifies the points after the id `after` that have not expired by `now_ms`. One call does a bounded amount of work,
/// so a page may be empty without being the last. `limit` is at least 1.
result<lost_page> find_lost_points(const collection_store& store, const collection_record& of, std::int64_t now_ms,
                                   const std::string& after, std::size_t limit);

/// For the owner and collection that a damage report names. None if it has been deleted.
result<std::optional<collection_record>> find_damaged_collection(const kv_store& kv, const tenant_id& owner,
                                                                 collection_id id);
/// Whether that point is still stored, and still lost.
bool is_point_lost(const kv_store& kv, const collection_record& of, shard_id shard, const std::string& id);
/// The distributed collection that an annex's shard belongs to, if this node has its primary group. Reads every
/// account.
std::optional<collection_record> find_distributed_collection(const kv_store& kv, const tenant_id& annex,
                                                             collection_id shard, group_hash hashed_groups);

}  // namespace waggle
