#include "storage/text/stopwords.hpp"

#include <array>

namespace waggle {

std::span<const stopword_list> stopword_lists() {
  static constexpr auto lists = std::to_array<stopword_list>({
#include "storage/text/stopword_lists.inc"
  });
  return lists;
}

}  // namespace waggle
