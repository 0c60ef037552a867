#pragma once
// What all these routes share: the envelope of an answer, `timeout` and `wait`, and the collection with the name of its vector. On the
// handler's executor.
#include <memory>
#include <string>
#include <string_view>

#include "actors/operations/queries.hpp"
#include "net/qdrant/handlers.hpp"
#include "net/qdrant/members.hpp"
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

using ops::open_collection;

/// {"result": …, "status": "ok", "time": seconds}
http_response enveloped(const http_request& request, std::string_view result);
/// Refuses the members and query parameters that must not be ignored. `timeout`, in seconds, lowers the deadline: in the query, or in the body.
result<void> take_options(rest::handler_context& c, request_kind kind, const json_value& body = {});
/// In seconds; 0: the request has none.
result<std::uint64_t> timeout_of(const http_request& request, const json_value& body);
/// The result of a write, which is done whether somebody waits for it or not.
http_response written(handler_context& c, const json_value& body, std::uint64_t operation_id);
std::string write_result(handler_context& c, const json_value& body, std::uint64_t operation_id);

}  // namespace waggle::qdrant
