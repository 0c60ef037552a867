#pragma once
// Points with vectors, as requests carry them. Dimension and length are the collection's to judge. Pure; any thread.
#include <functional>
#include <vector>

#include "base/limits.hpp"
#include "storage/json/decoder.hpp"

namespace waggle::rest {

/// How many points the body of an upsert has, before any is read.
std::size_t points_in(const json_members& root);
/// `expires_at`, Unix milliseconds; 0 when absent or null: the point ends as its collection says. A time that is well past is refused.
std::int64_t read_expiry(decoder& fields);
/// One point; without an id it gets a fresh UUIDv4.
result<point> read_point(const json_members& json, std::size_t payload_bytes_max);
/// The same from a backup. It may have expired since, and release 0.1.0 stored sparse vectors of any length.
result<point> read_archived_point(const json_members& json, std::size_t payload_bytes_max);
/// `why`, naming the point that it is about if the request has several.
failure about_point(failure why, std::size_t index, std::size_t points);
/// {ids, vectors, payloads?} as a list of points, validated as a whole.
result<std::vector<point>> read_point_columns(json_value batch, std::size_t payload_bytes_max);

}  // namespace waggle::rest
