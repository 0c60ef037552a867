#include "actors/versions/chunk_numbers.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <numeric>
#include <set>

#include "base/text_out.hpp"

namespace waggle::documents {
namespace {

/// An id has room for eight digits.
constexpr std::uint64_t numbers_end = 100'000'000;

using chosen_numbers = std::vector<std::optional<std::uint64_t>>;

/// Equal texts are paired in the order of their documents.
template <class KeyOf>
void keep_numbers(std::span<const chunk_identity> chunks, const used_numbers& earlier, chosen_numbers& numbers,
                  const KeyOf& key_of) {
  const std::set<std::optional<std::uint64_t>> taken(numbers.begin(), numbers.end());
  std::multimap<std::invoke_result_t<KeyOf, chunk_identity>, std::uint64_t> unused;
  for (const auto& one : earlier.chunks)
    if (!taken.contains(one.number)) unused.emplace(key_of(one.identity), one.number);
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto found = unused.lower_bound(key_of(chunks[i]));
    if (numbers[i] || found == unused.end() || found->first != key_of(chunks[i])) continue;
    numbers[i] = unused.extract(found).mapped();
  }
}

/// Empty unless the runs give so many different numbers.
std::vector<std::uint64_t> numbers_in(std::span<const number_run> runs, std::size_t chunks) {
  std::vector<std::uint64_t> numbers;
  for (const auto& run : runs) {
    if (run.count > chunks - numbers.size() || run.first > numbers_end - run.count) return {};
    for (std::uint64_t i = 0; i < run.count; ++i) numbers.push_back(run.first + i);
  }
  if (std::set(numbers.begin(), numbers.end()).size() != chunks) numbers.clear();
  return numbers;
}

}  // namespace

chunk_identity::chunk_identity(std::string_view content, std::string_view heading_path)
    : text(std::hash<std::string_view>()(trim_space(content))), heading(std::hash<std::string_view>()(heading_path)) {}

void used_numbers::add(std::string_view id, chunk_identity identity) {
  const auto mark = id.find('#');
  if (mark == std::string_view::npos) return;
  const auto digits = id.substr(mark + 1);
  std::uint64_t number = 0;
  std::from_chars(digits.begin(), digits.end(), number);
  if (number >= numbers_end || digits != std::to_string(number)) return;
  chunks.push_back({identity, number});
  next = std::max(next, number + 1);
}

chunk_numbering number_chunks(std::span<const chunk_identity> chunks, const used_numbers& earlier) {
  if (earlier.next == 0 || earlier.next > numbers_end - chunks.size()) return {};
  chosen_numbers numbers(chunks.size());
  keep_numbers(chunks, earlier, numbers, [](chunk_identity one) { return std::pair(one.text, one.heading); });
  keep_numbers(chunks, earlier, numbers, [](chunk_identity one) { return one.text; });
  chunk_numbering numbering{.next = earlier.next};
  if (chunks.size() == 1 && !numbers.front()) return numbering;
  auto& runs = numbering.runs;
  for (const auto& kept : numbers) {
    const auto number = kept ? *kept : numbering.next++;
    if (runs.empty() || runs.back().first + runs.back().count != number) runs.push_back({number, 0});
    ++runs.back().count;
  }
  const bool is_by_places = chunks.size() > 1 && runs.size() == 1 && numbering.next == chunks.size();
  return is_by_places ? chunk_numbering() : numbering;
}

std::vector<std::string> chunk_ids(const std::string& document, const chunk_numbering& numbering, std::size_t chunks) {
  auto numbers = numbers_in(numbering.runs, chunks);
  if (numbers.empty() && chunks == 1) return {document};
  if (numbers.empty()) {
    numbers.resize(chunks);
    std::iota(numbers.begin(), numbers.end(), 0);  // NOLINT(modernize-use-ranges): GCC 12 lacks ranges::iota.
  }
  std::vector<std::string> ids;
  ids.reserve(chunks);
  for (const auto number : numbers) ids.push_back(document + "#" + std::to_string(number));
  return ids;
}

}  // namespace waggle::documents
