#pragma once
// All spellings of a UUID name one point on these routes, while the store compares ids byte by byte (ADR 0053).
// Functions that take a reader read the disk: call them through `database::read_disk`.
#include <string>
#include <vector>

#include "actors/operations/queries.hpp"

namespace waggle::ops {

/// For each id, the spellings under which a point or chunked text is stored; the requested one comes first if it is
/// among them. An id that is no UUID, or is not stored, stands for itself.
result<std::vector<std::vector<std::string>>> stored_ids(const collection_reader& reader,
                                                         const std::vector<std::string>& ids);

/// Gives each point with a UUID the id to upsert it under: a stored spelling, or else its own. Returns the UUIDs as the
/// client spelled them.
reply<std::vector<std::string>> assign_stored_ids(context& c, const collection_reader& reader,
                                                  std::vector<point*> points);

/// The ids to delete, so that one point is left for each of `uuids`.
result<std::vector<std::string>> duplicate_ids(const collection_reader& reader, const std::vector<std::string>& uuids);

}  // namespace waggle::ops
