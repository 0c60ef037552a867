#pragma once
// The members of each of Qdrant's requests. Any other is refused, unless it is null (ADR 0053). Pure; any thread.
#include <cstdint>
#include <string_view>

#include "base/json.hpp"

namespace waggle::qdrant {

/// A request, or an object in one.
enum class request_kind : std::uint8_t {
  searches,       ///< the object around a batch of them
  search_params,  ///< `params`
  named_query,    ///< an object in `query`
  examples,       ///< `query.recommend`
  lookup_from,
  with_lookup,
  retrieve,
  scroll,
  count,
  facet,
  search,
  recommend,  ///< also a discovery
  query,
  prefetch,
  matrix,
  bare,  ///< one that has no members of its own
  settings,
  vector_params,
  hnsw,
  added_vector,
  payload_index,
  alias_changes,
  new_alias,
  recovery,
  write,      ///< a batch of writes
  operation,  ///< one of them
  upsert,
  update_vectors,
  point,
  point_columns,
  delete_points,
  delete_vectors,
  set_payload,
  overwrite_payload,
  delete_payload,
  clear_payload,
};

/// NOT_IMPLEMENTED for a feature of Qdrant that is missing, else VALIDATION_ERROR. Both name the member.
result<void> check_members(const json_value& object, request_kind kind);

/// NOT_IMPLEMENTED, with the message and details of a validation error.
failure unsupported(std::string_view member, std::string_view reason);

/// A validation error that Qdrant answers with 422: a value that no collection would take.
failure unprocessable(std::string_view member, std::string_view reason);
inline constexpr std::string_view unprocessable_words = "Validation error in JSON body: ";

}  // namespace waggle::qdrant
