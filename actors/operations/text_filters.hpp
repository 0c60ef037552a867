#pragma once
// A write by filter treats the id of a chunked text as a write by id does.
#include "actors/operations/context.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

/// Adds the chunks of each text that a `has_id` of the filter names.
reply<void> add_chunk_ids(context& c, const collection_reader& reader, filter& accept);

}  // namespace waggle::ops
