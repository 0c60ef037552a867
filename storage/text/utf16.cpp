#include "storage/text/utf16.hpp"

#include <unicode/unistr.h>

#include <cstdint>
#include <limits>

namespace waggle {

std::optional<std::string> marked_utf16_as_utf8(std::string_view bytes) {
  if (!bytes.starts_with("\xFF\xFE") && !bytes.starts_with("\xFE\xFF")) return std::nullopt;
  if (bytes.size() > std::numeric_limits<std::int32_t>::max() / 2) return std::nullopt;
  const icu::UnicodeString text(bytes.data(), static_cast<std::int32_t>(bytes.size()), "UTF-16");
  if (text.indexOf(u'\uFFFD') >= 0) return std::nullopt;  // what ICU makes of invalid bytes
  std::string utf8;
  return text.toUTF8String(utf8);
}

}  // namespace waggle
