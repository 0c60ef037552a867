#include "graph_query/search/text_search.hpp"

#include <algorithm>
#include <bit>
#include <cmath>
#include <optional>
#include <set>
#include <string>
#include <vector>

#include "graph_query/search/term_matching.hpp"
#include "graph_query/store/text_index.hpp"
#include "graph_query/values/regex.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

double inverse_frequency(const text_index::field& field, std::size_t documents_with_term) {
  const auto with_term = static_cast<double>(documents_with_term);
  return std::log(1 + (static_cast<double>(field.documents) - with_term + 0.5) / (with_term + 0.5));
}

/// Lucene keeps a length in one byte: beyond 24, the four highest bits of the rest.
double stored_length(std::uint32_t length) {
  constexpr std::uint32_t exact = 24, bits = 4;
  if (length < exact) return length;
  const auto dropped = std::max<std::uint32_t>(std::bit_width(length - exact), bits) - bits;
  return exact + ((length - exact) >> dropped << dropped);
}

double bm25(const text_index::field& field, double idf, double count, std::uint32_t length) {
  constexpr double k1 = 1.2;
  constexpr double b = 0.75;
  const auto average_length = static_cast<double>(field.total_length) / static_cast<double>(field.documents);
  return idf * count / (count + k1 * (1 - b) + k1 * b / average_length * stored_length(length));
}

scored_ids score_term(const text_index::field& in, const std::string& term) {
  scored_ids found;
  const auto* postings = in.terms.find(term);
  if (!postings) return found;
  const auto idf = inverse_frequency(in, postings->size());
  postings->scan([&](entity_id id, const text_index::posting& use) {
    found.append(id, bm25(in, idf, use.count, use.length));
    return true;
  });
  return found;
}

/// Scores as one term all those that begin with `prefix` and have a weight above 0. Unless `ranks`, all score 1.
scored_ids score_alike(const text_index::field& in, const std::string& prefix, bool ranks,
                       function_ref<double(const std::string&, std::u32string_view)> weight_of) {
  struct occurrence {
    entity_id id;
    double count;
    std::uint32_t length;
  };
  std::vector<occurrence> uses;
  reservation memory;
  std::u32string characters;
  in.terms.scan([&](const std::string& term) { return term < prefix; },
                [&](const std::string& term, const text_index::posting_list& postings) {
                  if (!term.starts_with(prefix)) return false;
                  characters.clear();
                  append_code_points(characters, term);
                  const auto weight = weight_of(term, characters);
                  return weight == 0 || postings.scan([&](entity_id id, const text_index::posting& use) {
                    uses.push_back({id, weight * use.count, use.length});
                    memory.grow_to(2 * uses.capacity() * sizeof(occurrence));
                    budget::spend();
                    return true;
                  });
                });
  std::stable_sort(uses.begin(), uses.end(), [](const occurrence& a, const occurrence& b) {
    budget::spend();
    return a.id < b.id;
  });
  std::size_t documents = 0;
  for (const auto& use : uses) {
    if (documents > 0 && uses[documents - 1].id == use.id) {
      uses[documents - 1].count += use.count;
    } else {
      uses[documents++] = use;
    }
  }
  scored_ids found;
  const auto idf = inverse_frequency(in, documents);
  for (const auto& use : std::span(uses).first(documents))
    found.append(use.id, ranks ? bm25(in, idf, use.count, use.length) : 1);
  return found;
}

/// Slides a window that holds one start of each word, each with a place of its own in the text.
double count_windows(const std::vector<std::vector<std::int64_t>>& starts, unsigned slop) {
  double count = 0;
  std::vector<std::size_t> next(starts.size());
  for (;;) {
    budget::spend(starts.size());
    std::size_t first = 0;
    std::int64_t last = INT64_MIN;
    std::set<std::int64_t> places;
    std::optional<std::size_t> repeated;
    for (std::size_t i = 0; i < starts.size(); ++i) {
      if (next[i] == starts[i].size()) return count;
      const auto start = starts[i][next[i]];
      if (start < starts[first][next[first]]) first = i;
      last = std::max(last, start);
      if (!places.insert(start + static_cast<std::int64_t>(i)).second) repeated = i;
    }
    const auto& earliest = starts[first];
    const bool can_narrow = next[first] + 1 < earliest.size() && earliest[next[first] + 1] <= last;
    if (const auto moves = last - earliest[next[first]]; !repeated && !can_narrow && moves <= slop)
      count += 1 / static_cast<double>(1 + moves);
    ++next[repeated.value_or(first)];
  }
}

class text_searcher {
 public:
  text_searcher(const graph& g, const index_definition& index, std::string_view analyzer)
      : g_(g), index_(index), analyzer_(analyzer), fields_(g.postings(index.name).fields()) {}

  /// Empty for a clause without terms, such as a stop word. Its group then ignores it.
  std::optional<scored_ids> search(const text_query& clause) {
    auto found = search_unboosted(clause);
    if (found)
      for (auto& hit : found->items()) hit.score *= clause.boost;
    return found;
  }

 private:
  using operation = scored_ids::operation;
  using term_list = std::vector<std::string>;

  std::optional<scored_ids> search_unboosted(const text_query& clause) {
    if (clause.kind == text_query::shape::group) return search_group(clause);
    if (clause.kind == text_query::shape::wildcard) return search_wildcard(clause);
    if (clause.kind == text_query::shape::fuzzy) return search_fuzzy(clause);
    if (clause.kind == text_query::shape::regex) return search_regex(clause);
    if (clause.kind == text_query::shape::range) return search_range(clause);
    const auto terms = terms_of(clause.pieces[0]);
    if (terms.empty()) return std::nullopt;
    return in_fields(clause, [&](std::size_t field) {
      if (clause.kind == text_query::shape::phrase && terms.size() > 1) return score_phrase(field, terms, clause.edits);
      auto found = score_term(fields_[field], terms[0]);
      for (const auto& term : std::span(terms).subspan(1))
        found.combine(operation::either, score_term(fields_[field], term));
      return found;
    });
  }

  std::optional<scored_ids> search_group(const text_query& group) {
    std::optional<scored_ids> required;
    std::optional<scored_ids> optional;
    std::optional<scored_ids> excluded;
    for (const auto& clause : group.clauses) {
      auto found = search(clause);
      if (!found) continue;
      const bool is_required = clause.demand == text_query::presence::required;
      auto& so_far = is_required ? required : clause.demand == text_query::presence::optional ? optional : excluded;
      if (so_far) {
        so_far->combine(is_required ? operation::both : operation::either, *found);
      } else {
        so_far = std::move(found);
      }
    }
    if (required && optional) required->combine(operation::first, *optional);
    auto found = std::move(required ? required : optional);
    if (!excluded) return found;
    if (!found) return scored_ids();
    found->combine(operation::only_first, *excluded);
    return found;
  }

  scored_ids search_wildcard(const text_query& clause) {
    // A stem is the beginning of its words, but inside a pattern it would shift what follows.
    const bool is_prefix = clause.wildcards == "*" && clause.pieces[1].empty();
    const auto prefix = as_term(clause.pieces[0], is_prefix);
    std::u32string pattern;
    append_code_points(pattern, prefix);
    for (std::size_t i = 0; i < clause.wildcards.size(); ++i) {
      pattern += clause.wildcards[i] == '*' ? any_text : any_character;
      append_code_points(pattern, as_term(clause.pieces[i + 1], false));
    }
    const auto weight_of = [&](const std::string&, std::u32string_view term) {
      return is_prefix || matches_wildcards(pattern, term) ? 1.0 : 0.0;
    };
    return in_fields(clause, [&](std::size_t field) { return score_alike(fields_[field], prefix, false, weight_of); });
  }

  scored_ids search_fuzzy(const text_query& clause) {
    std::u32string word;
    append_code_points(word, as_term(clause.pieces[0], true));
    const auto weight_of = [&](const std::string&, std::u32string_view term) {
      const auto edits = edit_distance(word, term, clause.edits);
      return edits ? 1.0 / (1 + *edits) : 0.0;
    };
    return in_fields(clause, [&](std::size_t field) { return score_alike(fields_[field], "", true, weight_of); });
  }

  scored_ids search_terms(const text_query& clause, function_ref<bool(const std::string&)> matches) const {
    const auto weight_of = [&](const std::string& term, std::u32string_view) { return matches(term) ? 1.0 : 0.0; };
    return in_fields(clause, [&](std::size_t field) { return score_alike(fields_[field], "", false, weight_of); });
  }

  scored_ids search_regex(const text_query& clause) const {
    regex pattern("(?i)" + clause.pieces[0]);
    return search_terms(clause, [&](const std::string& term) { return pattern.matches(term); });
  }

  scored_ids search_range(const text_query& clause) {
    const auto low = as_term(clause.pieces[0], false);
    const auto high = as_term(clause.pieces[1], false);
    return search_terms(clause, [&](const std::string& term) {
      return (low == "*" || term > low || (term == low && clause.wildcards[0] == '[')) &&
             (high == "*" || term < high || (term == high && clause.wildcards[1] == ']'));
    });
  }

  scored_ids in_fields(const text_query& clause, function_ref<scored_ids(std::size_t)> search_field) const {
    scored_ids found;
    budget::spend(fields_.size());
    const auto named = clause.field ? g_.find_token(*clause.field) : no_token;
    for (std::size_t field = 0; field < fields_.size(); ++field)
      if (!clause.field || index_.properties[field] == named) found.combine(operation::either, search_field(field));
    return found;
  }

  /// Postings have no positions, so the texts that have all the terms are analyzed again.
  scored_ids score_phrase(std::size_t field_number, const term_list& terms, unsigned slop) const {
    const auto& field = fields_[field_number];
    scored_ids found;
    std::vector<const text_index::posting_list*> lists;
    double idf = 0;
    budget::spend(terms.size());
    for (const auto& term : terms) {
      lists.push_back(field.terms.find(term));
      if (!lists.back()) return found;
      idf += inverse_frequency(field, lists.back()->size());
    }
    const auto* rarest = std::ranges::min(lists, {}, [](const auto* list) { return list->size(); });
    rarest->scan([&](entity_id id, const text_index::posting& use) {
      budget::spend(lists.size());
      if (!std::ranges::all_of(lists, [&](const auto* list) { return list->find(id) != nullptr; })) return true;
      double count = 0;
      for_each_text(*find(*g_.view(index_.entities, id).properties, index_.properties[field_number]),
                    [&](const std::string& text) {
                      count += slop == 0 ? count_phrase(text, terms) : count_loose_phrase(text, terms, slop);
                    });
      if (count > 0) found.append(id, bm25(fields_[field_number], idf, count, use.length));
      return true;
    });
    return found;
  }

  std::uint32_t count_phrase(const std::string& text, const term_list& phrase) const {
    std::uint32_t count = 0;
    // How many terms each occurrence that may be under way has matched.
    std::vector<std::size_t> begun;
    g_.analyzers()->terms(index_.analyzer, text, text_analyzers::role::query, [&](std::string_view term) {
      begun.push_back(0);
      budget::spend(begun.size());
      std::erase_if(begun, [&](std::size_t matched) { return phrase[matched] != term; });
      for (auto& matched : begun) ++matched;
      count += static_cast<std::uint32_t>(std::erase(begun, phrase.size()));
    });
    return count;
  }

  /// An occurrence whose words must move n places counts 1 / (1 + n).
  double count_loose_phrase(const std::string& text, const term_list& phrase, unsigned slop) const {
    // For each word of the phrase: where the phrase would begin if that occurrence were in its place.
    std::vector<std::vector<std::int64_t>> starts(phrase.size());
    reservation memory;
    std::int64_t place = 0;
    g_.analyzers()->terms(index_.analyzer, text, text_analyzers::role::query, [&](std::string_view term) {
      budget::spend(phrase.size());
      for (std::size_t i = 0; i < phrase.size(); ++i) {
        if (phrase[i] != term) continue;
        memory.add(2 * sizeof(place));
        starts[i].push_back(place - static_cast<std::int64_t>(i));
      }
      ++place;
    });
    return count_windows(starts, slop);
  }

  term_list terms_of(std::string_view text) {
    term_list terms;
    budget::spend_on_bytes(text.size());
    g_.analyzers()->terms(analyzer_, text, text_analyzers::role::query, [&](std::string_view term) {
      memory_.add(2 * sizeof(std::string) + term.size());
      terms.emplace_back(term);
    });
    return terms;
  }

  /// A part of a word as the analyzer would write it, or else in lower case.
  std::string as_term(const std::string& piece, bool may_be_stemmed) {
    const auto terms = terms_of(piece);
    const bool fits = terms.size() == 1 && (may_be_stemmed || code_point_count(terms[0]) == code_point_count(piece));
    return fits ? terms[0] : to_lower(piece);
  }

  const graph& g_;
  const index_definition& index_;
  std::string_view analyzer_;
  const std::vector<text_index::field>& fields_;
  reservation memory_;
};

}  // namespace

scored_ids search_text(const graph& g, const index_definition& index, std::string_view analyzer,
                       const text_query& query) {
  auto found = text_searcher(g, index, analyzer).search(query);
  return found ? std::move(*found) : scored_ids();
}

}  // namespace waggle::graph_query
