#pragma once
// The JSON bodies of Qdrant's reads, decoded in the order in which their faults are reported. Pure; any thread.
#include "net/qdrant/read_request.hpp"

namespace waggle::qdrant {

/// Which members its body may have.
request_kind kind_of(read_form form);

/// Of a search or a batch. Returns how many queries and prefetches a batch has, and else 0.
result<std::size_t> check_searches(read_form form, const json_value& body);
/// What can be refused without the collection.
result<void> check_read(read_form form, const json_value& body);
/// After both checks. The request may refer to `body`.
result<read_request> decode_read(read_form form, const json_value& body, const read_schema& schema);

}  // namespace waggle::qdrant
