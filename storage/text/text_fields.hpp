#pragma once
// The texts that a collection's `text_analysis.fields` find in a payload (ADR 0116). Pure; any thread.
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "storage/text/analysis.hpp"

namespace waggle {

/// Whether the payload's `content` is still the copy of its text fields that `joined_content_mark` describes.
bool has_joined_content(std::string_view payload);

/// Keys of 1 to 256 bytes that ascend, and weights from 1 that add up to at most 32.
bool are_valid_text_fields(std::span<const text_field> fields);

/// The fields to read of this payload. None where its `content` is all that is searched.
std::span<const text_field> parsed_fields(std::string_view payload, const text_analysis& analysis);

/// Each string that a field reaches, once. `content` also reaches a chunk's context.
std::vector<std::string> field_texts(std::string_view payload, std::span<const text_field> fields);
/// What is indexed: each of them as often as its weight says, which is the simple BM25F of Robertson, Zaragoza and
/// Taylor (2004).
std::string weighted_text(std::string_view payload, std::span<const text_field> fields);

}  // namespace waggle
