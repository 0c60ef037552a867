#include "actors/versions/chunk_numbers.hpp"

#include <charconv>
#include <map>
#include <set>

#include "storage/stable_hash.hpp"
#include "storage/text/document_sections.hpp"

namespace waggle::documents {
namespace {

/// An id has room for eight digits, and no document has so many chunks that a place would need them all.
constexpr std::uint64_t derived_begin = 10'000'000, numbers_end = 100'000'000;

using chosen_numbers = std::vector<std::optional<std::uint64_t>>;

/// `attempt` counts the numbers that were taken.
std::uint64_t derived_number(chunk_identity chunk, std::uint64_t attempt) {
  return derived_begin + finish_hash(chunk.text + finish_hash(chunk.heading + attempt)) % (numbers_end - derived_begin);
}

/// Equal texts are paired in the order of their documents.
template <class KeyOf>
void keep_numbers(std::span<const chunk_identity> chunks, std::span<const numbered_chunk> earlier,
                  chosen_numbers& numbers, const KeyOf& key_of) {
  const std::set taken(numbers.begin(), numbers.end());
  std::multimap<std::invoke_result_t<KeyOf, chunk_identity>, std::uint64_t> unused;
  for (const auto& one : earlier)
    if (one.number && !taken.contains(one.number)) unused.emplace(key_of(one.identity), *one.number);
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto found = unused.lower_bound(key_of(chunks[i]));
    if (numbers[i] || found == unused.end() || found->first != key_of(chunks[i])) continue;
    numbers[i] = unused.extract(found).mapped();
  }
}

/// Gives each chunk without a number one that is not `taken`.
void derive_numbers(std::span<const chunk_identity> chunks, chosen_numbers& numbers, std::set<std::uint64_t> taken) {
  std::map<std::uint64_t, std::uint64_t> attempts;  // of equal chunks
  for (std::size_t i = 0; i < chunks.size(); ++i)
    while (!numbers[i]) {
      const auto number = derived_number(chunks[i], attempts[derived_number(chunks[i], 0)]++);
      if (taken.insert(number).second) numbers[i] = number;
    }
}

}  // namespace

chunk_identity::chunk_identity(std::string_view content, std::string_view heading_path)
    : text(fnv1a(trim_space(content))), heading(fnv1a(heading_path)) {}

numbered_chunk::numbered_chunk(std::string_view id, chunk_identity of_text) : identity(of_text) {
  const auto mark = id.find('#');
  const auto digits = mark == std::string_view::npos ? std::string_view() : id.substr(mark + 1);
  std::uint64_t parsed = 0;
  std::from_chars(digits.begin(), digits.end(), parsed);
  if (parsed < numbers_end && digits == std::to_string(parsed)) number = parsed;
}

chunk_numbering number_chunks(std::span<const chunk_identity> chunks, std::span<const numbered_chunk> earlier) {
  if (earlier.empty()) return std::nullopt;
  chosen_numbers numbers(chunks.size());
  keep_numbers(chunks, earlier, numbers, [](chunk_identity one) { return std::pair(one.text, one.heading); });
  keep_numbers(chunks, earlier, numbers, [](chunk_identity one) { return one.text; });
  std::set<std::uint64_t> taken;
  for (const auto& one : earlier)
    if (one.number) taken.insert(*one.number);
  if (chunks.size() > 1) derive_numbers(chunks, numbers, std::move(taken));
  std::vector<number_run> runs;
  for (std::size_t i = 0; i < chunks.size(); ++i) {
    const auto number = numbers[i];
    if (!number || (chunks.size() > 1 && number == derived_number(chunks[i], 0))) continue;
    const auto continues = [&](const number_run& run) {
      return run.index + run.count == i && run.first + run.count == number;
    };
    if (runs.empty() || !continues(runs.back())) runs.push_back({i, *number, 0});
    ++runs.back().count;
  }
  return runs;
}

std::vector<std::string> chunk_ids(const std::string& document, const chunk_numbering& numbering,
                                   std::span<const chunk_identity> chunks) {
  if (chunks.size() == 1 && (!numbering || numbering->empty())) return {document};
  chosen_numbers numbers(chunks.size());
  std::set<std::uint64_t> taken;
  std::uint64_t index = 0;
  for (const auto& run : numbering.value_or(std::vector<number_run>{{0, 0, chunks.size()}})) {
    if (run.index < index) break;
    for (index = run.index; index < chunks.size() && index - run.index < run.count; ++index)
      if (const auto number = run.first + index - run.index; number < numbers_end && taken.insert(number).second)
        numbers[index] = number;
  }
  derive_numbers(chunks, numbers, std::move(taken));
  std::vector<std::string> ids;
  ids.reserve(chunks.size());
  for (const auto& number : numbers) ids.push_back(document + "#" + std::to_string(number.value_or(0)));
  return ids;
}

}  // namespace waggle::documents
