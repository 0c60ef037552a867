#pragma once
// The text of a payload that goes into the inverted index. Pure; any thread.
#include <optional>
#include <string>
#include <string_view>

#include "storage/payload/payload.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle {

inline std::optional<std::string> searched_text(std::string_view payload, const text_analysis& analysis) {
  if (const auto fields = parsed_fields(payload, analysis); !fields.empty()) return weighted_text(payload, fields);
  auto content = text_content(payload);
  return content ? std::move(*content) : std::nullopt;
}

}  // namespace waggle
