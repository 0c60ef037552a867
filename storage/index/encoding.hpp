#pragma once
// What of a collection's vectors is in memory, once they lie in a file (docs/internals/adr/0032-vectors-that-stay-on-disk.md).
#include <optional>
#include <string_view>

namespace waggle {

enum class encoding {
  none,    ///< the floats, and 8-bit codes of them
  sq8,     ///< 8-bit codes
  binary,  ///< one bit for each dimension
  pq,      ///< one byte for several dimensions
};

/// By the name that a collection's configuration has for it.
inline std::optional<encoding> encoding_of(std::string_view quantization) {
  if (quantization == "none") return encoding::none;
  if (quantization == "sq8") return encoding::sq8;
  if (quantization == "binary") return encoding::binary;
  if (quantization == "pq") return encoding::pq;
  return std::nullopt;
}

}  // namespace waggle
