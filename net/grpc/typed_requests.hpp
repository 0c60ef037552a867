#pragma once
// The point methods' messages, decoded into the requests that Qdrant's REST routes run too (ADR 0110). A message has
// passed `check_request`. One that is invalid, or has no typed form, yields nothing, and is then translated. Pure; any
// thread.
#include <optional>
#include <variant>

#include "net/grpc/methods.hpp"
#include "net/grpc/typed_values.hpp"
#include "net/qdrant/read_request.hpp"
#include "net/qdrant/write_decoder.hpp"

namespace waggle::grpc {

/// A read, or a write; `request_kind::write` is a batch of writes.
using typed_method = std::variant<qdrant::read_form, qdrant::request_kind>;
/// Null for a method that is always translated.
const typed_method* typed_form_of(const method& called);

/// The queries and prefetches of a batch.
std::size_t count_steps(const method& called, std::string_view bytes);
/// The request may refer to `bytes`.
std::optional<qdrant::read_request> decode_read(const method& called, qdrant::read_form form, std::string_view bytes,
                                                const qdrant::read_schema& schema);

bool selects_by_filter(const method& called, std::string_view bytes);
/// One request, or those of a batch. They may refer to `parts`.
std::optional<std::vector<ops::write_request>> decode_writes(const method& called, qdrant::request_kind kind,
                                                             std::string_view bytes, const qdrant::write_schema& schema,
                                                             json_parts& parts);

}  // namespace waggle::grpc
