#pragma once
// Refuses the request members that would change which data is read, written or deleted and that a route does not read
// (ADR 0053). Other unknown members are accepted. Pure; any thread.
#include <cstdint>
#include <string_view>

#include "base/json.hpp"

namespace waggle::qdrant {

/// A request, or an object in one.
enum class request_kind : std::uint8_t {
  nested,    ///< `params`, `query`, `lookup_from`, and the object around a batch of searches
  examples,  ///< `query.recommend`
  retrieve,
  scroll,
  count,
  facet,
  search,
  recommend,  ///< also a discovery
  query,
  prefetch,
  matrix,
  write,  ///< one that selects no points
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
/// The same for a query parameter that the route does not read.
result<void> check_parameter(std::string_view name, std::string_view value, request_kind kind);

/// NOT_IMPLEMENTED, with the message and details of a validation error.
failure unsupported(std::string_view member, std::string_view reason);

/// A validation error that Qdrant answers with 422: a value that no collection would take.
failure unprocessable(std::string_view member, std::string_view reason);
inline constexpr std::string_view unprocessable_words = "Validation error in JSON body: ";

}  // namespace waggle::qdrant
