#pragma once
// Decodes and runs the native forms of a write, for the routes and for the protocols that share their bodies.
#include "actors/operations/write_request.hpp"
#include "net/rest/handler.hpp"
#include "net/rest/write_forms.hpp"

namespace waggle::rest {

/// `body` has been checked against its route's members (request_shape.hpp).
ops::reply<ops::write_result> write_points(handler_context& c, write_form form, const std::string& collection,
                                           json_members body);

struct finished_write {
  std::string collection;
  ops::write_result done;
  bool had_texts_or_fresh_ids = false;
  std::optional<std::vector<std::string>> given_ids;  ///< see `ids_to_report`
};
/// The same for the request's own body. Without a `collection`, the body names it (`collection_of`).
ops::reply<finished_write> write_body(handler_context& c, write_form form, const std::string* collection = nullptr);

}  // namespace waggle::rest
