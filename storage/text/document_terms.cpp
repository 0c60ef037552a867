#include "storage/text/document_terms.hpp"

#include <algorithm>
#include <array>
#include <limits>
#include <numeric>

#include "storage/stable_hash.hpp"
#include "storage/text/analyzer.hpp"

namespace waggle {
namespace {

struct term_sequence {
  std::vector<std::uint64_t> terms;  // with repetitions, in text order
  std::uint64_t fingerprint = 0;
  std::size_t words = 0;

  /// The hash of the word.
  std::uint64_t add(std::string_view word, std::string_view stem, token_kind kind = token_kind::word) {
    const auto word_hash = hash_term(word);
    terms.push_back(word == stem ? word_hash : hash_term(stem));
    if (kind != token_kind::variant) fingerprint = finish_hash(fingerprint * 0x9E3779B97F4A7C15ull + word_hash);
    words += kind == token_kind::word;
    return word_hash;
  }
};

void add_symbol_runs(std::string_view text, term_sequence& out) {
  constexpr std::string_view blanks = " \t\n\v\f\r";
  for (std::size_t i = text.find_first_not_of(blanks); i != text.npos; i = text.find_first_not_of(blanks, i)) {
    const auto end = std::min(text.find_first_of(blanks, i), text.size());
    const auto run = text.substr(i, end - i);
    out.add(run, run);
    i = end;
  }
}

using heard_word = function_ref<void(std::string_view word, std::uint64_t hash)>;

/// The result lives until the thread's next call.
term_sequence& analyze(std::string_view utf8, const text_analysis& analysis, heard_word heard = {}) {
  thread_local term_sequence sequence;
  sequence.terms.clear();
  sequence.fingerprint = 0;
  sequence.words = 0;
  auto add = [&](std::string_view word, std::string_view stem, token_kind kind) {
    const auto hash = sequence.add(word, stem, kind);
    if (heard && !word.empty()) heard(word, hash);
  };
  scan_tokens(utf8, analysis, text_role::document, add);
  if (sequence.words == 0) add_symbol_runs(utf8, sequence);
  if (!sequence.terms.empty() && sequence.fingerprint == 0) sequence.fingerprint = 1;
  return sequence;
}

/// Hashes are uniform, so a counting sort by their top bits leaves little for an insertion sort.
void sort_hashes(std::vector<std::uint64_t>& hashes) {
  constexpr std::size_t bits = 9, size_min = 32, size_max = 1024;
  if (hashes.size() < size_min || hashes.size() > size_max) return std::sort(hashes.begin(), hashes.end());
  std::array<std::uint32_t, 1 << bits> ends{};
  std::array<std::uint64_t, size_max> bucketed;
  for (const auto hash : hashes) ++ends[hash >> (64 - bits)];
  std::partial_sum(ends.begin(), ends.end(), ends.begin());
  for (const auto hash : hashes) bucketed[--ends[hash >> (64 - bits)]] = hash;
  for (std::size_t i = 0; i < hashes.size(); ++i) {
    auto at = i;
    for (; at > 0 && hashes[at - 1] > bucketed[i]; --at) hashes[at] = hashes[at - 1];
    hashes[at] = bucketed[i];
  }
}

std::uint32_t length_of(const term_sequence& sequence) {
  return static_cast<std::uint32_t>(
      std::min<std::size_t>(sequence.words, std::numeric_limits<std::uint32_t>::max()));
}

}  // namespace

std::uint64_t hash_term(std::string_view stem) { return finish_hash(fnv1a(stem)); }

document_terms analyze_document(std::string_view utf8) { return analyze_document(utf8, {}); }

document_terms analyze_document(std::string_view utf8, heard_word heard, const text_analysis& analysis) {
  auto& sequence = analyze(utf8, analysis, heard);
  document_terms out;
  out.length = length_of(sequence);
  out.fingerprint = sequence.fingerprint;
  sort_hashes(sequence.terms);
  std::size_t distinct = 0;
  for (std::size_t i = 0; i < sequence.terms.size(); ++i) distinct += i == 0 || sequence.terms[i] != sequence.terms[i - 1];
  out.terms.reserve(distinct);
  for (std::size_t i = 0; i < sequence.terms.size();) {
    std::size_t end = i + 1;
    while (end < sequence.terms.size() && sequence.terms[end] == sequence.terms[i]) ++end;
    out.terms.push_back({sequence.terms[i], static_cast<std::uint32_t>(end - i)});
    i = end;
  }
  // The thread must not keep the buffer of a huge text.
  constexpr std::size_t kept_terms_max = 1 << 17;
  if (sequence.terms.capacity() > kept_terms_max) std::vector<std::uint64_t>().swap(sequence.terms);
  return out;
}

namespace {

query_terms unique_terms(const term_sequence& sequence) {
  query_terms out;
  // Sorting positions by (term, position) finds first uses in n log n: a query may be as long as a document.
  struct use {
    std::uint64_t term;
    std::size_t position;
    std::uint32_t count;
  };
  std::vector<use> uses;
  uses.reserve(sequence.terms.size());
  for (std::size_t i = 0; i < sequence.terms.size(); ++i) uses.push_back({sequence.terms[i], i, 1});
  std::sort(uses.begin(), uses.end(),
            [](const use& a, const use& b) { return a.term != b.term ? a.term < b.term : a.position < b.position; });
  std::size_t unique = 0;
  for (std::size_t i = 0; i < uses.size(); ++i) {
    if (i > 0 && uses[i].term == uses[unique - 1].term) {
      ++uses[unique - 1].count;
    } else {
      uses[unique++] = uses[i];
    }
  }
  uses.resize(unique);
  std::sort(uses.begin(), uses.end(), [](const use& a, const use& b) { return a.position < b.position; });
  for (const auto& u : uses) {
    out.terms.push_back(u.term);
    out.counts.push_back(u.count);
  }
  return out;
}

}  // namespace

query_terms analyze_query_parts(std::string_view phrases, std::string_view rest, const text_analysis& analysis) {
  term_sequence sequence;
  auto add = [&](std::string_view word, std::string_view stem, token_kind kind) { sequence.add(word, stem, kind); };
  scan_tokens(phrases, analysis, text_role::phrase, add);
  const auto required = unique_terms(sequence).terms.size();
  scan_tokens(rest, analysis, text_role::query, add);
  auto out = unique_terms(sequence);
  out.required = required;
  return out;
}

query_terms analyze_plain_query(std::string_view utf8, const text_analysis& analysis) {
  bool has_words = false;
  auto note = [&has_words](std::string_view, std::uint64_t) { has_words = true; };
  const auto& as_document = analyze(utf8, analysis, note);
  const bool differs = has_words && (analysis.tokenizer != text_tokenizer::basic || analysis.stop_words);
  auto out = differs ? analyze_query_parts({}, utf8, analysis) : unique_terms(as_document);
  out.length = length_of(as_document);
  out.fingerprint = as_document.fingerprint;
  return out;
}

}  // namespace waggle
