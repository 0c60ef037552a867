// Text search over the rows of one or more views.
//
//   text ─┬─ words and begin* ─┬─ bm25_search ─ hits
//         └─ "phrases" ────────┘ their words are required; rows that get so far are asked for their text
#include <deque>
#include <functional>

#include "storage/payload/payload.hpp"
#include "storage/shard/memory_lists.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/scatter.hpp"
#include "storage/shard/stored_vectors.hpp"
#include "storage/text/bm25.hpp"
#include "storage/text/phrases.hpp"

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
  }
  text_part(const text_part&) = delete;
  const bm25_source& source() const { return source_; }

 private:
  bool has_phrases(const phrase_matcher& phrases, std::uint32_t row) const {
    work_limit::check();
    const auto content = text_content(part_.rows().row(row).payload);
    return content && *content && phrases.matches(**content);
  }

  const searched_part& part_;
  std::function<const document_terms&(std::uint32_t)> terms_;
  std::function<bool(std::uint32_t)> accept_;
  std::shared_ptr<const row_set> dead_;
  bm25_source source_;
};

/// Some shards, as bm25 looks at them for one query.
struct text_sources {
  text_sources(std::span<const shard_view* const> shards, const text_query& query, std::uint64_t& filter_evaluations)
      : phrases(phrases_in(query.text)), matcher(phrases), accept(query.accept, filter_evaluations), parts(parts_of(shards, query.accept)),
        terms(analyze_query(query.text, phrases)) {
    for (const auto* view : shards) stats.documents += view->live().text_rows, stats.total_length += view->live().text_length;
    for (const auto& part : parts) all.push_back(text_parts.emplace_back(part, accept, matcher).source());
  }
  const decltype(phrases_in({})) phrases;
  const phrase_matcher matcher;
  const row_acceptor accept;
  const std::vector<searched_part> parts;
  const query_terms terms;
  corpus_stats stats;
  std::deque<text_part> text_parts;
  std::vector<bm25_source> all;
};

std::vector<const shard_view*> raw_views(shard_view::views shards) {
  std::vector<const shard_view*> out;
  for (const auto& view : shards) out.push_back(view.get());
  return out;
}

search_hits search_views(std::span<const shard_view* const> shards, const text_query& query) {
  search_hits out;
  if (query.limit == 0) return out;
  text_sources in(shards, query, out.explain.filter_evaluations);
  if (const auto* whole = query.whole; whole && whole->with_term.size() == in.terms.terms.size()) in.stats = {whole->documents, whole->length, whole->with_term};
  const auto& parts = in.parts;
  const auto id_of = [&](const bm25_hit& hit) { return parts[hit.source].rows().row(hit.row).id; };
  const auto before = [&](const bm25_hit& a, const bm25_hit& b) { return id_of(a) < id_of(b); };
  for (const auto& found : bm25_search(in.all, in.terms, query.limit, in.stats, before)) {
    search_hit hit;
    hit.score = text_score(found.score, found.exact);
    if (query.threshold && hit.score < *query.threshold) break;
    hit.owner = parts[found.source].part->rows;
    hit.row = hit.owner->row(found.row);
    out.hits.push_back(std::move(hit));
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
  std::uint64_t unused = 0;
  text_query query;
  query.text = text;
  const text_sources in(raw_views(shards), query, unused);
  return {in.stats.documents, in.stats.total_length, count_documents(in.all, in.terms)};
}

search_hits shard_view::search_text(const text_query& query) const {
  const shard_view* self = this;
  return search_views({&self, 1}, query);
}

}  // namespace waggle
