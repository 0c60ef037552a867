#pragma once
// The stored context of a document's chunk, which the model, the word index and the reranker read before its content
// (ADR 0135). Pure; any thread.
#include <string_view>

#include "base/json.hpp"

namespace waggle {

inline constexpr std::string_view chunk_context_member = "chunk_context";

/// Spares most payloads a second parse.
inline bool may_have_context(std::string_view payload) { return payload.contains(chunk_context_member); }

/// Empty for a point that is no chunk, in whose payload the name is its client's.
inline std::string_view context_in(json_value payload) {
  const auto context = payload[chunk_context_member];
  const bool is_chunk = payload["chunk_index"].present() && payload["line"].present() && payload["offset"].present();
  return is_chunk && context.is_string() ? context.as_string() : std::string_view();
}

}  // namespace waggle
