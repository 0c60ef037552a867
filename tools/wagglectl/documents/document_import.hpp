#pragma once
// `wagglectl import` of files that are documents.
#include <optional>

#include "tools/wagglectl/commands.hpp"
#include "tools/wagglectl/import/importer.hpp"

namespace waggle::ctl {

/// None if the import is one for `importer`: its files hold records, the collection has texts that were not put as
/// documents, or the node takes no documents.
outcome<std::optional<import_report>> import_documents(command_context& context, const import_options& options,
                                                       const retry_policy& policy);

}  // namespace waggle::ctl
