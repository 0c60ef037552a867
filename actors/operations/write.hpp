#pragma once
// Runs a write request: the one way in which a client's points reach the log (ADR 0106).
#include <span>

#include "actors/operations/context.hpp"
#include "actors/operations/write_request.hpp"

namespace waggle::ops {

/// Consumes the request's points. `opened`: the collection, if this call has opened it already; with views for a target
/// by filter. A retry with the same request id gets the result of the first attempt.
reply<write_result> run_write(context& c, const std::string& collection, write_request& request,
                              reader_ptr opened = nullptr);

/// Before the first of several writes: QUOTA_EXCEEDED if the points would not fit that are upserted before any write
/// that may make room for them.
reply<void> check_room_for_writes(context& c, reader_ptr opened, std::span<write_request> requests);

}  // namespace waggle::ops
