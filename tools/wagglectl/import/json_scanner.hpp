#pragma once
// Finds the values in JSON text by their brackets and quotes, without parsing them. Pure; any thread.
#include <cstddef>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "tools/wagglectl/import/buffered_input.hpp"

namespace waggle::ctl {

/// A comment, or the code fence of text that was copied from Markdown.
bool is_json_remark(std::string_view text);
/// The offset of the first byte from `at` on that is not blank or in a remark.
std::size_t json_content_from(std::string_view text, std::size_t at);
/// That byte, or 0 at the end.
char json_content_at(std::string_view text, std::size_t at);
/// The value with which the text begins, or all of the text if it does not end there.
std::string_view first_json_value(std::string_view text);
/// The offset of the object that is all of the source, as far as the sample shows. `whole` says that nothing follows
/// it.
std::optional<std::size_t> sole_json_object(std::string_view sample, bool whole);

struct scanned_member {
  std::string_view name;  ///< with its escapes
  std::size_t at = 0;     ///< the offset of its value
};
/// The first members of the object at `at`, as far as the text goes.
std::vector<scanned_member> scan_json_members(std::string_view text, std::size_t at);

/// Consumes blanks, commas and remarks. Gives the next byte, or -1 at the end.
result<int> skip_json_gap(buffered_input& in);
/// False if the value is longer than a record may be. It is consumed then, but not kept.
result<bool> read_json_value(buffered_input& in, std::string& out);
/// Consumes a member's name and its colon, and gives the name with its escapes.
result<std::string> read_json_key(buffered_input& in);

}  // namespace waggle::ctl
