#pragma once
// The response to a batch whose items succeed or fail independently. Pure; any thread.
#include "actors/operations/write_request.hpp"
#include "base/text_out.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

/// One status whatever the items' errors are, so that no client takes it for a conflict or a reason to retry.
inline constexpr int no_item_succeeded = 422;

/// Opens the object of one item's result, with its position, its status and any error.
void begin_item(json_writer& w, std::size_t index, ec code = ec::ok, const std::string& error = {});

/// `body` is an object with a list of the items, whose outcomes the scope has seen. If none has succeeded, it also gets
/// the members of an error, which tell of the first.
http_response item_report(handler_context& c, std::string body);

/// Points that are already gone are what a deletion asks for.
http_response deletion_item_report(handler_context& c, const ops::write_result& done, std::string body);

}  // namespace waggle::rest
