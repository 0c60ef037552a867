#pragma once
// The collection that is filled while another one is embedded anew: its name and settings (ADR 0118).
#include <string>
#include <vector>

#include "actors/operations/context.hpp"
#include "storage/log/operation.hpp"

namespace waggle::documents {

/// Creates it unless the work `has_begun`. CONFLICT if it has been deleted since, or if its name is that of another
/// collection, or of one with another model.
ops::reply<ops::reader_ptr> open_replacement(ops::context& c, const collection_record& source,
                                             const std::string& provider, bool has_begun);
/// What gives it the settings that its source has now.
result<std::vector<operation>> outdated_settings(const collection_record& replacement, const collection_record& source);

}  // namespace waggle::documents
