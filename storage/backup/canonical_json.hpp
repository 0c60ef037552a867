#pragma once
// JSON as everybody writes it the same (RFC 8785), for hashes over content. One thing differs: integers keep all their digits, where the
// RFC rounds those beyond 2^53 and two contents would have one hash. Pure; any thread.
#include <span>
#include <string>

#include "base/json.hpp"

namespace waggle {

void append_canonical(std::string& out, const json_value& value);
void append_canonical(std::string& out, std::string_view text);
/// Finite. Each as its shortest decimal that reads back as the same float32.
void append_canonical(std::string& out, std::span<const float> values);

}  // namespace waggle
