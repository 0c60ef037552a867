#pragma once
// POST /embed, for every protocol that offers it. The handler's executor.
#include "base/text_out.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

struct embedded_text {
  std::string text, model;
  std::vector<float> vector;
};
/// `without_model`: the provider on a node that has no model, if the request names none. By default that is an error.
ops::reply<embedded_text> embed_requested_text(handler_context& c, json_members members,
                                               std::string_view without_model = {});
/// Into the open object.
void write_embedded_text(json_writer& w, const embedded_text& made);

}  // namespace waggle::rest
