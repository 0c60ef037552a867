#pragma once
// Reads Qdrant's `Document`, `{text, model, options?}`, where a vector may stand. Pure; any thread.
#include "actors/operations/document.hpp"
#include "base/json.hpp"

namespace waggle::qdrant {

/// Also true for an image or an object with a model, which `read_document` refuses.
inline bool asks_inference(const json_value& json) { return json["model"].is_string() || json["text"].is_string(); }

result<ops::document> read_document(const json_value& json, std::string_view field);

}  // namespace waggle::qdrant
