#pragma once
// What the writing routes are asked for, read whole before anything is written: what passes here is refused later only for what the
// collection holds by then. On the handler's executor.
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/targets.hpp"
#include "actors/operations/vector_writes.hpp"
#include "net/qdrant/envelope.hpp"

namespace waggle::qdrant {

result<std::vector<point>> read_upsert(const handler_context& c, const json_value& body, const open_collection& in);
result<std::vector<update_point_op>> read_vectors(const handler_context& c, const json_value& body, const open_collection& in);
/// `update_mode` and `update_filter`.
result<write_condition> read_condition(const json_value& body, const open_collection& in);

/// The member `vector` of a deletion of vectors.
result<std::vector<std::string>> read_vector_names(const json_value& body, const open_collection& in);

/// {points} or {filter}. A body that says neither is refused, and so is one that says both.
result<target> read_target(const handler_context& c, const json_value& body, const open_collection& in);

struct payload_part {
  json_value payload;  ///< an object
  std::optional<payload_path> key;
};
result<payload_part> read_payload_part(const json_value& body);
/// Compact.
result<std::string> read_whole_payload(const handler_context& c, const json_value& body);

/// Deleting by a filter needs a function besides the route's.
result<void> authorize_deletion(const handler_context& c, const json_value& body);

}  // namespace waggle::qdrant
