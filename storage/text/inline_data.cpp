#include "storage/text/inline_data.hpp"

#include <algorithm>

namespace waggle {

std::string without_inline_data(std::string_view text) {
  constexpr std::string_view marker = ";base64,";
  constexpr std::string_view alphabet = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789+/=";
  constexpr std::size_t data_bytes_min = 256, media_type_bytes_max = 128;
  std::string kept;
  kept.reserve(text.size());
  for (auto at = text.find(marker); at != std::string_view::npos; at = text.find(marker)) {
    const auto look_back = std::min(at, media_type_bytes_max);
    const bool is_uri = text.substr(at - look_back, look_back).find("data:") != std::string_view::npos;
    const auto data = at + marker.size();
    const auto end = std::min(text.find_first_not_of(alphabet, data), text.size());
    if (is_uri && end - data >= data_bytes_min)
      kept.append(text.substr(0, data)).append("\u2026");
    else
      kept.append(text.substr(0, end));
    text.remove_prefix(end);
  }
  kept.append(text);
  return kept;
}

}  // namespace waggle
