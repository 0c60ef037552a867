#include "base/nearest_name.hpp"

#include <algorithm>
#include <cctype>
#include <limits>
#include <numeric>
#include <string>
#include <utility>
#include <vector>

namespace waggle {
namespace {

std::string folded(std::string_view name) {
  std::string out;
  for (const char c : name)
    if (c != '_' && c != '-') out += static_cast<char>(std::tolower(static_cast<unsigned char>(c)));
  return out;
}

}  // namespace

std::size_t edit_distance(std::string_view a, std::string_view b) {
  std::vector<std::size_t> row(b.size() + 1);
  std::iota(row.begin(), row.end(), 0);
  for (const char c : a) {
    auto diagonal = row[0]++;
    for (std::size_t j = 1; j <= b.size(); ++j)
      diagonal = std::exchange(row[j], std::min({row[j] + 1, row[j - 1] + 1, diagonal + (c == b[j - 1] ? 0 : 1)}));
  }
  return row.back();
}

std::string_view nearest_name(std::string_view given, std::span<const std::string_view> known) {
  constexpr std::size_t given_bytes_max = 128, part_letters_min = 4, edits_max = 3;
  const auto wanted = folded(given.substr(0, given_bytes_max));
  std::string_view nearest;
  auto least = std::numeric_limits<std::size_t>::max();
  for (const auto name : known) {
    const auto candidate = folded(name);
    const auto edits = edit_distance(wanted, candidate);
    const auto shorter = std::min(wanted.size(), candidate.size());
    const bool is_part = shorter >= part_letters_min &&
                         (wanted.find(candidate) != std::string::npos || candidate.find(wanted) != std::string::npos);
    if (edits >= least || (!is_part && edits > std::min((shorter + 1) / 3, edits_max))) continue;
    nearest = name;
    least = edits;
  }
  return nearest;
}

}  // namespace waggle
