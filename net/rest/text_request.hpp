#pragma once
// A text of an insert request: read and checked. Pure; any thread.
#include <string>
#include <vector>

#include "actors/operations/text_chunks.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// `auto_chunk`, `chunk_size` and `chunk_overlap`, of a request or of one of its texts; faults stick to `fields`.
ops::text_options read_text_options(decoder& fields, const ops::text_options& defaults);
/// An item without an id gets a fresh UUIDv4.
result<ops::text_item> read_text(const json_members& json, const ops::text_options& defaults, std::size_t payload_bytes_max);

}  // namespace waggle::rest
