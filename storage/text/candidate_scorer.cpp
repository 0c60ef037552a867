#include "storage/text/candidate_scorer.hpp"

#include <numeric>

#include "base/work_limit.hpp"

namespace waggle {
namespace {

constexpr std::size_t candidates_per_check = 256;
// Scoring a posting costs about as much as passing over this many candidates.
constexpr std::size_t candidates_per_posting = 4;

struct probed_list {
  std::size_t term;
  posting_cursor cursor;
  double reach = 0;  ///< the most that this list and the later ones add to a row
};

/// Required terms first, then the rarest, so that most rows drop out before the long lists are read (MaxScore).
std::vector<probed_list> lists_to_probe(const bm25_source& source, std::uint32_t number, const ranked_search& search) {
  const auto& query = search.query();
  std::vector<probed_list> lists;
  lists.reserve(query.terms.size());
  for (std::size_t t = 0; t < query.terms.size(); ++t) {
    const auto cursor = search.begun().has(t) ? search.begun().find(number, t) : source.postings->find(query.terms[t]);
    if (cursor.done() && t < query.required) return {};
    if (!cursor.done()) lists.push_back({t, cursor});
  }
  std::ranges::sort(lists, {}, [&](const probed_list& list) {
    return std::pair(list.term >= query.required, list.cursor.documents());
  });
  double reach = 0;
  for (auto list = lists.rbegin(); list != lists.rend(); ++list)
    list->reach = reach += search.weights().bound(list->term);
  return lists;
}

bool score_sealed_candidates(const bm25_source& source, std::uint32_t number, ranked_search& search) {
  auto lists = lists_to_probe(source, number, search);
  std::size_t postings = 0, steps = 0;
  for (const auto& list : lists) postings += list.cursor.documents();
  if (postings * candidates_per_posting < source.candidates->size()) return false;
  std::vector<double> scores(search.query().terms.size());
  for (const auto row : *source.candidates) {
    if (steps++ % candidates_per_check == 0) work_limit::check();
    double sum = 0;
    const auto stays_in = [&](probed_list& list) {
      if (!search.may_enter(sum + list.reach)) return false;
      list.cursor.seek(row);
      const bool has = !list.cursor.done() && list.cursor.row() == row;
      scores[list.term] =
          has ? search.weights().score(list.term, list.cursor.count(), source.postings->length(row)) : 0;
      sum += scores[list.term];
      return has || list.term >= search.query().required;
    };
    // The final sum is in query order, as on every other path.
    if (std::all_of(lists.begin(), lists.end(), stays_in) && sum > 0 && search.may_enter(sum))
      search.consider(source, number, row, std::accumulate(scores.begin(), scores.end(), 0.0));
  }
  return true;
}

void score_memory_candidates(const bm25_source& source, std::uint32_t number, ranked_search& search) {
  const auto& query = search.query();
  const auto rows = *source.candidates;
  struct tally {
    double sum = 0;
    std::size_t required = 0;
  };
  std::vector<tally> tallies(rows.size());
  for (std::size_t t = 0; t < query.terms.size(); ++t) {
    work_limit::check();
    const auto add = [&](std::size_t at, const term_use& use) {
      tallies[at].sum += search.weights().score(t, use.count, use.length);
      tallies[at].required += t < query.required ? 1 : 0;
    };
    if (!search.begun().has(t)) {
      source.memory->for_each_among(query.terms[t], rows, add);
      continue;
    }
    auto list = search.begun().find(number, t);
    for (std::size_t at = 0; at < rows.size(); ++at) {
      list.seek(rows[at]);
      if (!list.done() && list.row() == rows[at]) add(at, {list.count(), source.memory_terms(rows[at]).length});
    }
  }
  for (std::size_t at = 0; at < rows.size(); ++at)
    if (const auto [sum, required] = tallies[at]; sum > 0 && required == query.required && search.may_enter(sum))
      search.consider(source, number, rows[at], sum);
}

}  // namespace

bool score_candidates(const bm25_source& source, std::uint32_t source_number, ranked_search& search) {
  if (source.candidates->empty()) return true;
  if (source.postings != nullptr) return score_sealed_candidates(source, source_number, search);
  if (source.memory != nullptr) score_memory_candidates(source, source_number, search);
  return true;
}

}  // namespace waggle
