#pragma once
// Exact BM25 over the sources (segments) of a collection: k1 1.2, b 0.75,
//   idf(t) = ln(1 + (N − df + 0.5) / (df + 0.5))
//   score  = Σ over query terms, in query order:  idf · count·(k1+1) / (count + k1·(1−b) + (k1·b/avg)·length)
// where the beginning of a word is one term, which a document has as often as it has words that begin so,
// summed in double, then rounded to float. Statistics count live rows only, so scores are bit-identical however the
// rows are spread over sources and whatever tombstones lie between them (Robertson & Zaragoza 2009; idf as in Lucene).
// Rows that can't be among the best are passed over (sealed_scorer.hpp); the hits are those of looking at every row.
// Pure; any thread; the sources must not change during a call, but for rows that they were not said to have.
#include <cstdint>
#include <optional>
#include <span>
#include <vector>

#include "base/function_ref.hpp"
#include "storage/text/document_terms.hpp"
#include "storage/text/growing_lists.hpp"
#include "storage/text/growing_words.hpp"
#include "storage/text/postings.hpp"
#include "storage/text/row_set.hpp"
#include "storage/types.hpp"

namespace waggle {

inline constexpr double bm25_k1 = 1.2;
inline constexpr double bm25_b = 0.75;

using row_test = function_ref<bool(std::uint32_t row)>;

/// How a document in memory uses a term.
struct term_use {
  std::uint32_t count;
  std::uint32_t length;  ///< of the document
};
/// The inverted index of rows in memory, by hash_term.
using memory_postings = growing_lists<term_use>;
/// Writer only, rows ascending.
void add_document(memory_postings& postings, std::uint32_t row, const document_terms& document);

/// One segment: either `postings` or `memory` is set (neither: no rows).
struct bm25_source {
  const postings_view* postings = nullptr;
  const memory_postings* memory = nullptr;
  const growing_words* memory_words = nullptr;                          ///< of the same rows
  std::uint32_t memory_rows = 0;                                        ///< the first so many count
  function_ref<const document_terms&(std::uint32_t row)> memory_terms;  ///< of such a row
  const row_set* dead = nullptr;  ///< deleted rows: neither found nor in the statistics; null = none
  row_test accept;                ///< may be returned; absent = all. Asked only about rows that are good enough
  std::optional<std::span<const std::uint32_t>> candidates = {};  ///< few rows, ascending; `accept` refuses all others
};

struct corpus_stats {
  std::uint64_t documents = 0;     ///< live documents with text
  std::uint64_t total_length = 0;  ///< sum of their document_terms::length
  /// Live documents per query term. Absent = counted in the given sources; a collection of several shards adds up
  /// count_documents() of each and hands the sum to all.
  std::span<const std::uint64_t> document_frequency;
};

struct bm25_hit {
  std::uint32_t source;
  std::uint32_t row;
  float score;  ///< raw BM25, > 0
  bool exact;   ///< the document has the query's fingerprint: same words in the same order
  bool operator==(const bm25_hit&) const = default;
};

/// Strict order of two different hits that rank equal, by id bytes: must not depend on source or row numbers.
using hit_before = function_ref<bool(const bm25_hit& a, const bm25_hit& b)>;

/// Public score in (0, 1]: 1 for exact, else s/(s+8), kept below 1. Monotone in `bm25`; 8 is about two rare terms.
float text_score(float bm25, bool exact);

/// Live documents that hold each term of the query.
std::vector<std::uint64_t> count_documents(std::span<const bm25_source> sources, const query_terms& query);

/// The best `k` live, accepted documents that have every required term of the query and at least one term, best first:
/// by text_score descending (so exact ones lead), equals by `before`.
std::vector<bm25_hit> bm25_search(std::span<const bm25_source> sources, const query_terms& query, std::size_t k,
                                  const corpus_stats& stats, hit_before before);

}  // namespace waggle
