#pragma once
// The result of tools/call. Pure; any thread.
#include <string>
#include <string_view>

#include "base/error.hpp"
#include "base/text_out.hpp"

namespace waggle::mcp {

/// `structured`: also as an object, for clients that know of it.
std::string write_tool_result(std::string_view answer, bool structured);
/// A failure that the model can correct.
std::string write_tool_failure(const failure& why);
/// Adds the core tool that helps, where the message alone does not say what to do.
failure with_core_advice(failure why, std::string_view collection);

/// Writes the member `payload`. Strings are cut at `value_bytes_max`; other values beyond it are left out, and so is
/// whatever follows four times as much. Then `"shortened":true` is written too.
void write_short_payload(json_writer& w, std::string_view payload, std::size_t value_bytes_max);

}  // namespace waggle::mcp
