#pragma once
// The spellings of a UUID that Qdrant treats as one value. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>
#include <vector>

namespace waggle {

/// The lowercase, hyphenated form, or nothing if `text` is not a UUID. Accepts 32 hex digits in any case: plain,
/// hyphenated, hyphenated in braces, or hyphenated after "urn:uuid:".
std::optional<std::string> canonical_uuid(std::string_view text);

/// The tokenizer of a uuid index: the canonical form, or no token.
std::vector<std::string> uuid_tokens(std::string_view text);

}  // namespace waggle
