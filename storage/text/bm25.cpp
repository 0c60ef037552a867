#include "storage/text/bm25.hpp"

#include <cassert>

#include "base/work_limit.hpp"
#include "storage/text/begun_lists.hpp"
#include "storage/text/bm25_ranking.hpp"
#include "storage/text/candidate_scorer.hpp"
#include "storage/text/live_postings.hpp"
#include "storage/text/row_sums.hpp"
#include "storage/text/sealed_scorer.hpp"

namespace waggle {
namespace {

std::uint64_t count_dead(const row_set& dead, posting_cursor list) {
  std::uint64_t found = 0;
  if (list.documents() <= dead.size()) {
    for (; !list.done(); list.advance()) found += dead.has(list.row());
    return found;
  }
  dead.visit([&](std::uint32_t row) {
    list.seek(row);
    found += !list.done() && list.row() == row;
    return !list.done();
  });
  return found;
}

std::uint64_t count_listed(const bm25_source& source, std::uint64_t term, const posting_cursor& list) {
  if (!source.dead || list.done()) return list.documents();
  const auto count = [&] { return count_dead(*source.dead, list); };
  auto among = [cursor = list](std::span<const std::uint32_t> rows) mutable {
    std::uint64_t found = 0;
    for (const auto row : rows) {
      cursor.seek(row);
      found += !cursor.done() && cursor.row() == row;
    }
    return found;
  };
  return list.documents() - source.dead->in_list(term, list.documents(), count, among);
}

std::vector<std::uint64_t> count_all(std::span<const bm25_source> sources, const query_terms& query,
                                     begun_lists& begun) {
  std::vector<std::uint64_t> counts(query.terms.size());
  for (std::size_t s = 0; s < sources.size(); ++s) {
    for (std::size_t t = 0; t < counts.size(); ++t) {
      work_limit::check();
      const auto& source = sources[s];
      const auto term = query.terms[t];
      if (begun.has(t))
        counts[t] += count_listed(source, term, begun.find(s, t));
      else if (source.postings)
        counts[t] += count_listed(source, term, source.postings->find(term));
      else if (source.memory)
        counts[t] += live_postings(*source.memory, term, source.memory_rows, source.dead);
    }
  }
  return counts;
}

/// A source in memory is small: all of its rows that have a term are scored.
void search_memory(const bm25_source& source, std::uint32_t number, ranked_search& search) {
  const auto& query = search.query();
  row_sums sums(source.memory_rows);
  std::vector<std::uint32_t> required_found(query.required != 0 ? source.memory_rows : 0);
  for (std::size_t t = 0; t < query.terms.size(); ++t) {
    work_limit::check();
    const auto see = [&](std::uint32_t row, const term_use& use) {
      sums.add(row, search.weights().score(t, use.count, use.length));
      if (t < query.required) ++required_found[row];
    };
    if (!search.begun().has(t)) {
      source.memory->for_each(query.terms[t], source.memory_rows, see);
    } else {
      for (auto list = search.begun().find(number, t); !list.done(); list.advance())
        see(list.row(), {list.count(), source.memory_terms(list.row()).length});
    }
  }
  sums.drain([&](std::uint32_t row, double sum) {
    if (query.required != 0 && required_found[row] != query.required) return;
    if (search.may_enter(sum)) search.consider(source, number, row, sum);
  });
}

}  // namespace

void add_document(memory_postings& postings, std::uint32_t row, const document_terms& document) {
  for (const auto& [term, count] : document.terms) postings.add(term, row, {count, document.length});
}

std::vector<std::uint64_t> count_documents(std::span<const bm25_source> sources, const query_terms& query) {
  begun_lists begun(sources, query);
  return count_all(sources, query, begun);
}

std::vector<bm25_hit> bm25_search(std::span<const bm25_source> sources, const query_terms& query, std::size_t k,
                                  const corpus_stats& stats, hit_before before) {
  assert(query.counts.size() == query.terms.size() && query.required <= query.terms.size());
  assert(stats.document_frequency.empty() || stats.document_frequency.size() == query.terms.size());
  if (k == 0 || query.terms.empty()) return {};
  std::vector<std::uint64_t> counted;
  begun_lists begun(sources, query);
  if (stats.document_frequency.empty()) counted = count_all(sources, query, begun);
  const term_weights weights(stats, counted.empty() ? stats.document_frequency : counted);
  ranked_search search(query, begun, weights, k, before);
  for (std::uint32_t s = 0; s < sources.size(); ++s) {
    if (sources[s].candidates && score_candidates(sources[s], s, search)) continue;
    if (sources[s].postings)
      sealed_scorer(sources[s], s, search).run();
    else if (sources[s].memory)
      search_memory(sources[s], s, search);
  }
  return search.take();
}

}  // namespace waggle
