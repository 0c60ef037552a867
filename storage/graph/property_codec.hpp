#pragma once
// Property values as JSON that keeps their types, also through a backup (docs/internals/formats/graph.md). Pure; any
// thread. Both directions may throw `query_error`.
#include <optional>
#include <string>
#include <string_view>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "graph_query/store/embedding.hpp"
#include "graph_query/values/value.hpp"

namespace waggle {

/// `content` is what a record holds. Fails for what could not be read again.
void write_property(json_writer& w, const graph_query::value& content);
/// None if the JSON is no property.
std::optional<graph_query::value> read_property(const json_value& json);

/// What stands for an embedding in its entity's record. None if the JSON is something else.
std::optional<graph_query::embedding::layout> read_embedding_reference(const json_value& json);
std::string stamp_text(std::uint64_t stamp);

/// Packed floats as base64url without padding.
std::string encode_packed(std::string_view bytes);
std::optional<std::string> decode_packed(std::string_view text);

}  // namespace waggle
