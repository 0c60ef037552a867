#pragma once
// A collection's text fields: as --text-field and `text_analysis` write them, and the texts that they find in a
// payload. Pure; any thread.
#include <string>
#include <string_view>
#include <vector>

#include "base/json.hpp"
#include "tools/wagglectl/import/record_reader.hpp"

namespace waggle::ctl {

/// Each is a name, perhaps with a weight: `title^3`.
result<weighted_fields> parse_weighted_fields(const std::vector<std::string>& given);
bool has_field(const weighted_fields& fields, std::string_view key);
/// "'title'^3, 'content'".
std::string field_names(const weighted_fields& fields);
/// For one that --payload-fields does not keep.
failure left_out_text_field(std::string_view path);

/// `content` alone, unless this `text_analysis` names others.
weighted_fields fields_of_analysis(const json_value& analysis);
/// The JSON of a `text_analysis` with these fields instead of its own.
std::string analysis_with_fields(std::string_view analysis, const weighted_fields& fields);

/// The strings that the node finds at this key, joined by line breaks.
std::string text_at(const json_value& payload, std::string_view key);
/// Gives a record without a vector the text for the model: its `content` if that is a field, or else all fields.
void make_text_of_fields(const weighted_fields& fields, json_parser& parser, import_record& record);

}  // namespace waggle::ctl
