#pragma once
// What an import of records or of documents says about its collection. Pure.
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/target_collection.hpp"

namespace waggle::ctl {

inline constexpr std::string_view found_by_words =
    "these texts will be found by their words, because the collection has no model; "
    "`wagglectl collections reembed` adds one to search by meaning";

std::string describe_collection(const std::string& name, const collection_facts& facts);
command_failure no_such_collection(const std::string& name);
/// Fails if the options ask for settings that the collection cannot get any more. `source_metric` may be "".
outcome<void> check_settings(const import_options& options, const collection_facts& facts,
                             const std::string& source_metric);
/// Warns if the collection has other text fields than `named`, or, without those, if it does not search `content`.
void check_text_fields(const std::string& name, const collection_facts& facts, const weighted_fields& named,
                       std::vector<std::string>& warnings);

}  // namespace waggle::ctl
