#pragma once
// The context in which Qdrant's routes parse a filter (ADR 0055). Pure; any thread.
#include <string_view>

#include "storage/payload/filter_context.hpp"
#include "storage/text/analyzer.hpp"
#include "storage/text/field_analyzer.hpp"

namespace waggle::ops {

/// `notes` are the collection's. `shards_support_dialect` is false while a node with a protocol version below 11 may
/// hold one of its shards; all shards then use the native dialect, so that they agree.
inline filter_context qdrant_filter_context(std::string_view notes, bool shards_support_dialect = true) {
  return filter_context::of_collection(notes, &word_tokens, shards_support_dialect ? &make_field_analyzer : nullptr);
}

}  // namespace waggle::ops
