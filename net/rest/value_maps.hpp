#pragma once
// Vectorizer's short form of a filter, such as {"kind": "a", "year": {"gte": 2024}}. Pure; any thread.
#include "storage/json/decoder.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::rest {

/// Narrows `accept` to the points that satisfy each member of `values`, which may be absent.
void require_values(decoder& fields, json_value values, filter& accept);

}  // namespace waggle::rest
