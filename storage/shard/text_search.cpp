// Text search over the rows of one or more views.
//
//   text ─┬─ words and begin* ─┬─ bm25_search ─ hits
//         └─ "phrases" ────────┘ their words are required; rows that get so far are asked for their text
#include <algorithm>
#include <deque>
#include <functional>

#include "storage/payload/payload.hpp"
#include "storage/shard/few_candidates.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/row_gatherer.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/bm25.hpp"
#include "storage/text/phrases.hpp"
#include "storage/text/text_fields.hpp"

namespace waggle {
namespace {

/// What bm25 needs of one part, at an address that stays.
class text_part {
 public:
  text_part(const searched_part& part, const row_acceptor& accept, const phrase_matcher& phrases)
      : part_(part),
        terms_{[this](std::uint32_t row) -> const document_terms& { return *part_.rows().terms(row); }},
        accept_{[this, &accept, &phrases](std::uint32_t row) {
          // A row may have ended since its part was counted.
          return part_.visible(row) && accept(part_, row) && (phrases.empty() || has_phrases(phrases, row));
        }} {
    if (const auto* file = part.rows().file()) {
      source_.postings = file->text();
    } else {
      source_.memory = &part.rows().lists()->words;
      source_.memory_words = &part.rows().lists()->as_written;
      source_.memory_rows = static_cast<std::uint32_t>(part.count());
      source_.memory_terms = terms_;
    }
    if (part.live() != part.count()) dead_ = part.rows().dead_rows(part.count(), part.live(), part.as_of);
    source_.dead = dead_.get();
    source_.accept = accept_;
    constexpr std::size_t rows_per_candidate_min = 16;
    candidates_ = few_candidates(part, rows_per_candidate_min);
    if (candidates_) source_.candidates = *candidates_;
  }
  text_part(const text_part&) = delete;
  const bm25_source& source() const { return source_; }

 private:
  bool has_phrases(const phrase_matcher& phrases, std::uint32_t row) const {
    work_limit::check();
    count_payloads_parsed(1);
    const auto read = part_.rows().partial_row(row, row_parts::payload);
    if (const auto fields = parsed_fields(read.payload, *part_.rows().analysis()); !fields.empty())
      return phrases.matches_any(field_texts(read.payload, fields));
    const auto content = text_content(read.payload);
    return content && *content && phrases.matches(**content);
  }

  const searched_part& part_;
  std::function<const document_terms&(std::uint32_t)> terms_;
  std::function<bool(std::uint32_t)> accept_;
  std::shared_ptr<const row_set> dead_;
  std::optional<std::vector<std::uint32_t>> candidates_;
  bm25_source source_;
};

/// The parts of some shards that have one analysis, as bm25 looks at them for one query.
struct text_sources {
  text_sources(std::span<const shard_view* const> shards, const text_query& query, const text_analysis& analysis, std::uint64_t& filter_evaluations)
      : phrases(phrases_in(query.text)), matcher(phrases, analysis), accept(query.accept, filter_evaluations), every_part(parts_of(shards, query.accept)),
        terms(analyze_query(query.text, phrases, analysis)) {
    for (const auto* view : shards) stats.documents += view->live().text_rows, stats.total_length += view->live().text_length;
    for (const auto& part : every_part) {
      if (const auto* own = part.rows().analysis(); !own || !own->indexes_like(analysis)) continue;
      parts.push_back(&part);
      all.push_back(text_parts.emplace_back(part, accept, matcher).source());
    }
  }
  const decltype(phrases_in({})) phrases;
  const phrase_matcher matcher;
  const row_acceptor accept;
  const std::vector<searched_part> every_part;
  const query_terms terms;
  corpus_stats stats;
  std::vector<const searched_part*> parts;
  std::deque<text_part> text_parts;
  std::vector<bm25_source> all;
};

/// The collection's first, then those of parts that a reindex has not reached. Never empty.
std::vector<text_analysis> analyses_of(std::span<const shard_view* const> shards) {
  std::vector<text_analysis> all{shards.empty() ? text_analysis() : shards.front()->analysis()};
  for (const auto* view : shards)
    for (const auto& part : view->parts()) {
      const auto* own = part.rows->analysis();
      if (!own || std::ranges::any_of(all, [own](const auto& known) { return known.indexes_like(*own); })) continue;
      all.push_back(*own);
      all.back().stop_words = all.front().stop_words;
    }
  return all;
}

std::vector<const shard_view*> raw_views(shard_view::views shards) {
  std::vector<const shard_view*> out;
  for (const auto& view : shards) out.push_back(view.get());
  return out;
}

void add_text_hits(std::span<const shard_view* const> shards, const text_query& query, const text_analysis& analysis, search_hits& out) {
  text_sources in(shards, query, analysis, out.explain.filter_evaluations);
  if (const auto* whole = query.whole; whole && whole->with_term.size() == in.terms.terms.size()) in.stats = {whole->documents, whole->length, whole->with_term};
  const auto& parts = in.parts;
  const auto id_of = [&](const bm25_hit& hit) { return parts[hit.source]->rows().keys(hit.row).id; };
  const auto before = [&](const bm25_hit& a, const bm25_hit& b) { return id_of(a) < id_of(b); };
  row_gatherer rows(query.vectors);
  for (const auto& found : bm25_search(in.all, in.terms, query.limit, in.stats, before)) {
    search_hit hit;
    hit.score = text_score(found.score, found.exact);
    if (query.threshold && hit.score < *query.threshold) break;
    hit.owner = parts[found.source]->part->rows;
    hit.row = rows.read(*hit.owner, found.row);
    out.hits.push_back(std::move(hit));
  }
}

search_hits search_views(std::span<const shard_view* const> shards, const text_query& query) {
  search_hits out;
  if (query.limit == 0) return out;
  const auto analyses = analyses_of(shards);
  add_text_hits(shards, query, analyses.front(), out);
  if (analyses.size() > 1) {
    auto local = query;
    local.whole = nullptr;  // those are of other terms
    for (const auto& analysis : std::span(analyses).subspan(1)) add_text_hits(shards, local, analysis, out);
    std::ranges::sort(out.hits, hit_precedes);
    if (out.hits.size() > query.limit) out.hits.resize(query.limit);
  }
  if (query.vectors) read_vectors(out.hits);
  return out;
}

}  // namespace

search_hits shard_view::search_text(views shards, const text_query& query) {
  const auto* line = line_of(shards);
  return line ? scatter::search_text(*line, query) : search_views(raw_views(shards), query);
}

text_statistics shard_view::statistics(views shards, std::string_view text) {
  if (const auto* line = line_of(shards)) return scatter::statistics(*line, text);
  std::uint64_t unused = 0;
  text_query query;
  query.text = text;
  const auto here = raw_views(shards);
  const text_sources in(here, query, analyses_of(here).front(), unused);
  return {in.stats.documents, in.stats.total_length, count_documents(in.all, in.terms)};
}

search_hits shard_view::search_text(const text_query& query) const {
  const shard_view* self = this;
  return search_views({&self, 1}, query);
}

}  // namespace waggle
