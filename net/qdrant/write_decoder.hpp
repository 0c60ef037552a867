#pragma once
// The JSON bodies of Qdrant's writes, decoded into write requests. What passes here is refused later only for a limit,
// or for what the collection holds by then. Pure; any thread.
#include "actors/operations/vector_catalog.hpp"
#include "actors/operations/write_request.hpp"
#include "net/qdrant/members.hpp"

namespace waggle::qdrant {

/// A write's name in a batch, and its own route.
struct write_operation {
  request_kind kind;
  std::string_view name, method, path;
};
const write_operation& operation_of(const ops::write_request& request);
/// Null if there is none.
const write_operation* operation_named(std::string_view name);

/// The collection and the node that a write is decoded for.
struct write_schema {
  const ops::vector_catalog& vectors;
  const filter_context& filters;
  std::size_t items_max = 0, payload_bytes_max = 0;
};

/// `bytes`: what the names so far count for their limit.
result<void> add_deleted_vector(std::string_view name, const write_schema& schema, ops::vector_deletion& change,
                                std::size_t& bytes);

bool selects_by_filter(request_kind kind, const json_value& body);
/// The part that needs no collection: the change of a payload. The request refers to `body`.
result<ops::write_request> begin_write(request_kind kind, const json_value& body, std::size_t payload_bytes_max);
/// The rest: points, target and condition.
result<void> finish_write(request_kind kind, const json_value& body, const write_schema& schema,
                          ops::write_request& request);

struct decoded_operation {
  ops::write_request request;
  json_value body;
};
/// An element of a batch's `operations`.
result<decoded_operation> read_operation(const json_value& json, const write_schema& schema);

}  // namespace waggle::qdrant
