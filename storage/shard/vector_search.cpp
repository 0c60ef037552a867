// Dense vector search over the runs of one or more views.
//
//   run ── graph? ──no─────────────────────────────► scan ─┐
//            │ yes                                          ├─► ranking
//            └─ cheaper than a scan of what matches? ─no─► scan
//                 │ yes (search_plan)                         │
//                 └─► walk ── finds too few, takes long, or ─► scan
//                       │     is among rows that don't match    │
//                       └──── enough ───────────────────────┘
//
// Which rows match is known where their values are collected: a walk then looks for those alone, and a scan computes no other distance.
// Elsewhere the filter reads JSON at a random place, which costs more than a distance. Where a fair share of the rows matches, a
// scan therefore puts the rows in order of distance first and asks the filter nearest first until enough match:
// limit/share times instead of once a row. Where hardly any matches, every row is asked anyway: then in the order of
// memory, and only those that match get a distance. Both are exact.
#include <algorithm>
#include <cmath>
#include <limits>
#include <list>
#include <numeric>
#include <optional>

#include "base/limits.hpp"
#include "storage/index/checked_graph.hpp"
#include "storage/index/row_sketch.hpp"
#include "storage/shard/candidate_pool.hpp"
#include "storage/shard/duplicate_scan.hpp"
#include "storage/shard/ef_choice.hpp"
#include "storage/shard/match_scan.hpp"
#include "storage/shard/paging.hpp"
#include "storage/shard/ranking.hpp"
#include "storage/shard/search_plan.hpp"
#include "storage/text/row_set.hpp"

namespace waggle {
namespace {

constexpr std::size_t batch_rows = 256;
// Codes leave out no row until the floats of these have given a bound.
constexpr std::size_t first_batch_rows = 48;
// Rows asked to learn what part of a run matches.
constexpr std::uint32_t sample_rows = 64;
constexpr std::uint32_t golden_ratio = 0x9e3779b9;  // of 2^32
// Fewer matches in the sample say nothing about how many there are.
constexpr std::size_t sample_matches_min = 3;
// A walk whose beam is wider than this part of the rows costs more than scanning them.
constexpr std::size_t beam_share = 16;
// Fewer rows are scanned by their floats. 4-bit codes are of long vectors, and pay off sooner.
constexpr std::size_t coded_rows_min = 2048, four_bit_rows_min = 512;
// Of those that are the nearest by codes, exact distances of so many more than twice the limit are computed; where that doesn't tell, of so many times as many.
constexpr std::size_t coded_rows_more = 32, coded_rows_again = 32;
// Rows past the limit whose scores may equal the last one's.
constexpr std::size_t ties_seen = 8;
// A walk whose filter is asked afterwards looks for this many times the rows it needs, for the same recall as without one.
constexpr double filtered_reach = 3;

/// Nearest last while it is a heap built with this.
bool farther(const neighbor& a, const neighbor& b) { return b < a; }

class stopwatch {
 public:
  explicit stopwatch(const clock* time) : time_(time), start_(now()) {}
  std::int64_t us() const { return now() - start_; }

 private:
  std::int64_t now() const { return time_ ? time_->steady_us() : 0; }
  const clock* time_;
  std::int64_t start_;
};

class vector_search {
 public:
  vector_search(std::span<const shard_view* const> shards, const vector_query& query)
      : query_(query),
        parts_(parts_of(shards, query.accept)),
        prepared_(shards.front()->measure(), query.vector),
        accept_(query.accept, explain_.filter_evaluations),
        ranking_(shards.front()->measure(), query.limit, query.threshold, parts_),
        pool_(parts_, prepared_, query.limit, ranking_),
        asked_ef_(std::min(query.ef != 0 ? query.ef : shards.front()->ef_search(), limits::ef_search_max)),
        tuned_(query.ef != 0 || shards.front()->choice() || asked_ef_ < hnsw_params{}.ef_search),
        exact_(query.exact || (!is_distance(prepared_.measure()) && std::ranges::all_of(query.vector, [](float v) { return v == 0; }))) {}

  search_hits run() {
    const stopwatch total(query_.time);
    if (query_.time && query_.limit != 0) explain_.runs.resize(parts_.size());
    // The pool's results come first, because they spare other paged parts most of their reads.
    for (const bool pooled : {true, false}) {
      for (std::uint32_t p = 0; p < parts_.size() && query_.limit != 0; ++p)
        if (is_pooled(parts_[p]) == pooled) search_part(p);
      explain_.distances += pool_.rescore();
    }
    explain_.total_us = total.us();
    return finish();
  }

  /// All of `searches`, which are of the same views and have no filter, by a scan of all rows. Each is read from memory once.
  static void scan_together(std::list<vector_search>& searches) {
    std::vector<neighbor> none;  // to be asked about: there is no filter
    for (std::uint32_t p = 0; p < searches.front().parts_.size(); ++p) {
      const auto& part = searches.front().parts_[p];
      for_each_stretch(part.rows(), part.count(), [&](const row_run::stretch& s, std::size_t rows) {
        for (std::size_t first = 0; first < rows; first += batch_rows)
          for (auto& one : searches) one.scan_batch(p, s, first, std::min(batch_rows, rows - first), none);
      });
      for (auto& one : searches) ++one.explain_.runs_scanned;
    }
  }

  search_hits finish() {
    search_hits out;
    out.hits = ranking_.take(query_.vectors);
    explain_.ef = asked_ef_;
    for (std::size_t p = 0; p < explain_.runs.size(); ++p) explain_.runs[p].matches = count_matches(parts_[p]);
    out.explain = explain_;
    return out;
  }

 private:
  /// What a sample of a part's visible rows says about the filter.
  struct matching_sample {
    std::size_t asked = 0;
    std::size_t matched = 0;
    double share() const { return static_cast<double>(matched) / static_cast<double>(asked); }
  };

  void search_part(std::uint32_t p) {
    const stopwatch sampling(query_.time);
    const auto sample = accept_.accepts_all() ? matching_sample{1, 1} : take_sample(parts_[p]);
    explain_.filter_us += sampling.us();
    const auto* file = parts_[p].rows().file();
    const auto* graph = file && !exact_ ? file->checked() : nullptr;
    ef_ = graph ? graph->ef_for(asked_ef_, tuned_) : 0;
    if (ef_ == checked_graph::must_scan) ef_ = 0;
    excerpt_ = graph && matches_known(parts_[p]) ? parts_[p].rows().excerpts()->find(parts_[p].selected) : nullptr;
    const bool is_mostly_identical = graph && graph->duplicates().few_others();
    const auto bounds = ef_ != 0 && !is_mostly_identical ? bounds_for(parts_[p], sample) : walk_bounds(0);
    bool walked = false;
    if (bounds.ef != 0) {
      const stopwatch walking(query_.time);
      walked = walk(p, *graph, bounds);
      explain_.graph_us += walking.us();
    } else {
      ++explain_.runs_scanned;
    }
    if (!walked) {
      const stopwatch scanning(query_.time);
      if (is_mostly_identical)
        explain_.distances += duplicate_scan{parts_[p], p, prepared_, query_.limit, accept_, ranking_}.offer_all(graph->duplicates());
      else if (is_pooled(parts_[p]))
        explain_.distances += ef_ != 0 && (bounds.ef == 0 || parts_[p].selected) ? pool_.scan(p, ef_) : pool_.scan_thoroughly(p);
      else if ((parts_[p].selected || is_thinned(parts_[p])) && !scans_all_codes(parts_[p]))
        scan_selected(p);
      else if (accept_.accepts_all() || sample.matched != 0)
        scan(p);
      else
        scan_matching(p);
      explain_.scan_us += scanning.us();
    }
    if (query_.time) explain_run(p, bounds, walked);
  }

  void explain_run(std::uint32_t p, const walk_bounds& bounds, bool walked) {
    const std::string_view plan = bounds.ef == 0 ? "scan" : !walked ? "walk_then_scan" : bounds.through_refused ? "walk_matches" : "walk";
    explain_.runs[p] = {parts_[p].live(), {}, plan};
  }

  /// Null where the values don't tell: asking the filter about every row may take much longer than the search.
  std::optional<std::size_t> count_matches(const searched_part& part) const {
    if (accept_.accepts_all()) return part.live();
    if (!matches_known(part)) return std::nullopt;
    return live_selected(part);
  }

  static bool matches_known(const searched_part& part) { return part.selected && part.selected->exact; }
  bool is_pooled(const searched_part& part) const { return !exact_ && (accept_.accepts_all() || matches_known(part)) && candidate_pool::suits(part); }
  /// No filter, but so many of a file's rows are dead that it is searched as with one, until it is written again.
  bool is_thinned(const searched_part& part) const { return accept_.accepts_all() && part.rows().file() && 3 * part.live() < 2 * part.count(); }
  /// Whether the codes of all rows are read sooner than the floats of the matches.
  static bool scans_all_codes(const searched_part& part) {
    return matches_known(part) && 2 * part.selected->count >= part.count() && coded_bounds_of(part, part.rows().stretch_at(0));
  }
  /// Dead rows are taken to be as many of the matches as of the others.
  static std::size_t live_matches(const searched_part& part) { return part.selected ? part.selected->count * part.live() / part.count() : part.live(); }

  /// Spread by the golden ratio: even steps would fall in with a pattern of the rows.
  matching_sample take_sample(const searched_part& part) const {
    if (matches_known(part)) return {part.count(), part.selected->count};
    matching_sample sample;
    if (!part.rows().file() && part.count() <= sample_rows) return sample;  // it would cost more than the scan
    for (std::uint32_t i = 1; i <= sample_rows; ++i) {
      const auto row = static_cast<std::uint32_t>((std::uint64_t{i * golden_ratio} * part.count()) >> 32);
      if (!part.visible(row)) continue;
      ++sample.asked;
      if (accept_(part, row)) ++sample.matched;
    }
    return sample;
  }

  /// `ef` 0: better to scan.
  walk_bounds bounds_for(const searched_part& part, const matching_sample& sample) const {
    const auto need = std::min(query_.limit, part.live());
    if (matches_known(part) || is_thinned(part)) return bounds_among_matches(part, need);
    auto beam = static_cast<double>(std::max(ef_, need));
    if (!accept_.accepts_all()) {
      if (sample.matched < sample_matches_min) return {0};
      beam = std::max(beam, filtered_reach * static_cast<double>(need) / sample.share());
    }
    const auto most = std::max(ef_, std::min(limits::ef_search_max, part.live() / beam_share));
    const bool worth = beam <= static_cast<double>(most) && beam < static_cast<double>(part.live() / 2);
    return {worth ? static_cast<std::size_t>(beam) : 0};
  }

  /// As many rows are looked for as without a filter; between them lie others.
  matches_to_search matches_in(const searched_part& part) const {
    const auto block = part.rows().stretch_at(0).block;
    const auto wanted = std::max({ef_, asked_ef_, std::min(query_.limit, part.live())});
    if (!block.codes) return {part.count(), live_matches(part), wanted, block.dimension * sizeof(float)};
    return {part.count(), live_matches(part), block.codes->reach() * wanted, block.codes->row_bytes(), block.codes->sketch_row_bytes(), excerpt_ != nullptr,
            has_four_bits(*block.codes)};
  }

  walk_bounds bounds_among_matches(const searched_part& part, std::size_t need) const {
    const auto planned = plan_search(matches_in(part));
    if (planned.plan == search_plan::scan) return {0};
    walk_bounds bounds{std::max(ef_, need), planned.distances_max};
    bounds.least_share = planned.least_share;
    bounds.through_refused = planned.plan == search_plan::walk_matches;
    return bounds;
  }

  /// False: the part must be scanned. Nothing was offered then.
  bool walk(std::uint32_t p, const checked_graph& graph, walk_bounds bounds) {
    const auto& part = parts_[p];
    const auto s = part.rows().stretch_at(0);
    const auto visible = [&](std::uint32_t row) { return s.visible(row, part.as_of); };
    const row_predicate living = part.live() == part.count() ? row_predicate() : row_predicate(visible);
    const bool matches_only = matches_known(part);
    const row_filter accept = matches_only ? row_filter(part.selected->bits(), living) : row_filter(living);
    static thread_local search_scratch scratch;
    // A filter that is asked afterwards may refuse most.
    bounds.wanted = accept_.accepts_all() || matches_only ? std::min(bounds.ef, query_.limit) : bounds.ef;
    if (!tuned_) bounds.cutoff = ranking_.bound();
    if (part.rows().file()->paged()) bounds.read_within = ranking_.bound();
    bounds.estimates_only = is_pooled(part);
    static thread_local std::vector<neighbor> nearest;
    const auto stats = graph.search(prepared_, bounds, tuned_, accept, std::min(bounds.ef, bounds.wanted + ties_seen), nearest, scratch);
    explain_.visited_nodes += stats.visited_nodes;
    explain_.distances += stats.distances;
    ++explain_.graphs_walked;
    if (stats.gave_up || !(bounds.estimates_only ? pool_walked(p, scratch.nearest) : offer_walked(p, nearest))) {
      ++explain_.walks_abandoned;
      return false;
    }
    explain_.distances += duplicate_scan{part, p, prepared_, query_.limit, accept_, ranking_}.offer_groups(graph.duplicates());
    return true;
  }

  /// False when the walk found fewer rows than the part owes.
  bool offer_walked(std::uint32_t p, std::span<const neighbor> nearest) {
    const auto& part = parts_[p];
    const auto need = std::min(query_.limit, part.live());
    std::vector<neighbor> matched;
    bool rest_unwanted = false;
    for (const auto& n : nearest) {
      rest_unwanted = !ranking_.wants(n.distance);
      // Past the last one needed only rows of the same score can still matter.
      if (rest_unwanted || (matched.size() >= need && score(n) != score(matched.back()))) break;
      if (accept_(part, n.row)) matched.push_back(n);
    }
    if (matched.size() < need && !rest_unwanted) return false;
    for (const auto& n : matched) ranking_.offer(p, n.row, n.distance);
    return true;
  }

  /// The same for candidates with estimated distances.
  bool pool_walked(std::uint32_t p, std::span<const neighbor> candidates) {
    if (candidates.size() < std::min(query_.limit, parts_[p].live())) return false;
    pool_.add(p, candidates);
    return true;
  }

  float score(const neighbor& n) const { return ranking::score(prepared_.measure(), n.distance); }

  /// Distance first, filter nearest first.
  void scan(std::uint32_t p) {
    const auto& part = parts_[p];
    std::vector<neighbor> candidates;
    for_each_stretch(part.rows(), part.count(), [&](const row_run::stretch& s, std::size_t rows) {
      for (std::size_t first = 0; first < rows; first += batch_rows)
        scan_batch(p, s, first, std::min(batch_rows, rows - first), candidates);
    });
    if (accept_.accepts_all()) return;
    std::make_heap(candidates.begin(), candidates.end(), farther);
    while (!candidates.empty() && ranking_.wants(candidates.front().distance)) {
      const auto n = candidates.front();
      std::pop_heap(candidates.begin(), candidates.end(), farther);
      candidates.pop_back();
      if (accept_(part, n.row)) ranking_.offer(p, n.row, n.distance);
    }
  }

  /// Only rows that may match.
  void scan_selected(std::uint32_t p) {
    const auto& part = parts_[p];
    const auto block = part.rows().stretch_at(0).block;
    // Rough codes may be the reason why a graph finds too little.
    const bool usable = !exact_ && block.codes && (ef_ != 0 || block.codes->reach() == 1);
    const auto rows_min = usable && has_four_bits(*block.codes) ? four_bit_rows_min : coded_rows_min;
    if (usable && (matches_known(part) || is_thinned(part)) && live_matches(part) >= std::max(rows_min, 4 * query_.limit))
      if (scan_by_codes(p, block)) return;
    const auto offer = [&](std::span<const std::uint32_t> rows, const float* distances) {
      for (std::size_t i = 0; i < rows.size(); ++i)
        if (ranking_.wants(distances[i]) && accept_(part, rows[i])) ranking_.offer(p, rows[i], distances[i]);
    };
    explain_.distances += scan_matches(part, prepared_, offer);
  }

  /// The nearest of the rows that match by codes, and of those the nearest. False: codes can't tell, and nothing was offered.
  bool scan_by_codes(std::uint32_t p, const vector_block& block) {
    const auto coded = block.codes->distances_from(prepared_);
    const auto sketch = scans_sketch(matches_in(parts_[p])) ? coded->sketched() : nullptr;
    const auto reach = block.codes->reach();
    const auto first = (reach == 1 ? 2 * query_.limit : reach * std::max(ef_, query_.limit)) + coded_rows_more;
    scan_shortcut shortcut{sketch.get(), query_.limit, excerpt_.get()};
    if (!excerpt_ && parts_[p].selected && block.codes->sketch_row_bytes() != 0) parts_[p].rows().excerpts()->count_scan(parts_[p].selected, *coded);
    for (auto kept = first; kept <= coded_rows_again * first;) {
      top_k nearest(query_.limit + ties_seen);
      std::vector<neighbor> candidates;
      if (!shortcut.sketch && kept == first) explain_.distances += scan_four_bits(parts_[p], *coded, query_.limit, kept, candidates);
      if (candidates.empty()) explain_.distances += scan_codes(parts_[p], *coded, shortcut, kept, candidates);
      const auto telling = query_.limit + ties_seen;
      if (shortcut.sketch && (candidates.size() < query_.limit || sketch->misjudges(std::span(candidates).first(std::min(telling, candidates.size()))))) {
        shortcut.sketch = nullptr;
        continue;
      }
      if (candidates.size() < query_.limit) return false;
      explain_.distances += rescore(block, prepared_, *coded, candidates, nearest);
      const bool are_all = candidates.size() < kept;
      kept *= coded_rows_again;
      if (!are_all && too_coarse(*block.codes, *coded, candidates, nearest)) continue;
      const auto& graph = *parts_[p].rows().file()->checked();
      const auto is_duplicate = [&](const neighbor& n) { return graph.duplicates().contains(n.row); };
      if (reach > 1 && (std::ranges::any_of(candidates, is_duplicate) || graph.is_crowded(prepared_, candidates))) return false;
      const auto sorted = nearest.sorted();
      std::vector<neighbor> best(sorted.begin(), sorted.end());
      explain_.distances += complete_ties(block, prepared_, candidates, query_.limit, best);
      for (const auto& n : best) ranking_.offer(p, n.row, n.distance);
      return true;
    }
    return false;
  }

  /// Filter first, in the order of memory.
  void scan_matching(std::uint32_t p) {
    const auto& part = parts_[p];
    for_each_stretch(part.rows(), part.count(), [&](const row_run::stretch& s, std::size_t rows) {
      for (std::size_t i = 0; i < rows; ++i) {
        const auto row = static_cast<std::uint32_t>(s.first + i);
        if (!s.visible(i, part.as_of) || !accept_(part, row)) continue;
        const auto offset = static_cast<std::uint32_t>(i);
        float distance = 0;
        distances_to(s.block, prepared_, &offset, 1, &distance);
        ++explain_.distances;
        ranking_.offer(p, row, distance);
      }
    });
  }

  /// Distances of all rows that may be wanted; those go to the ranking or, if the filter has a say, to `candidates`.
  void scan_batch(std::uint32_t p, const row_run::stretch& s, std::size_t first, std::size_t rows,
                  std::vector<neighbor>& candidates) {
    if (s.first + first == 0 && rows > first_batch_rows) {
      scan_batch(p, s, 0, first_batch_rows, candidates);
      first = first_batch_rows, rows -= first_batch_rows;
    }
    work_limit::check();
    std::uint32_t offsets[batch_rows];
    float distances[batch_rows];
    const auto near = rows_in_reach(p, s, first, rows, offsets);
    if (near == rows) {  // next to each other: those on disk are read at once
      vector_block batch = s.block;
      batch.data += first * batch.dimension;
      if (batch.inverse_norms) batch.inverse_norms += first;
      batch.count = rows;
      distances_to(batch, prepared_, nullptr, rows, distances);
    } else {
      distances_to(s.block, prepared_, offsets, near, distances);
    }
    explain_.distances += near;
    const auto as_of = parts_[p].as_of;
    const bool all_visible = parts_[p].live() == parts_[p].count();
    for (std::size_t i = 0; i < near; ++i) {
      if (distances[i] > ranking_.bound() || (!all_visible && !s.visible(offsets[i], as_of))) continue;
      const auto row = static_cast<std::uint32_t>(s.first + offsets[i]);
      if (!accept_.accepts_all() && !matches_known(parts_[p]))
        candidates.push_back({distances[i], row});
      else if (accept_(parts_[p], row))
        ranking_.offer(p, row, distances[i]);
    }
  }

  /// Of `rows` rows from `first` on those that are not known to be too far: how many, and which.
  std::size_t rows_in_reach(std::uint32_t p, const row_run::stretch& s, std::size_t first, std::size_t rows, std::uint32_t* offsets) {
    const auto bound = ranking_.bound();
    const auto begin = static_cast<std::uint32_t>(first);
    const auto* codes = coded_bounds_of(parts_[p], s);
    if (!codes || bound == std::numeric_limits<float>::infinity()) {
      std::iota(offsets, offsets + rows, begin);
      return rows;
    }
    if (!bounding_) bounding_.emplace(prepared_);
    float least[batch_rows];
    bounding_->least_distances(*codes, first, rows, least);
    explain_.distances += rows;
    std::size_t near = 0;
    for (std::uint32_t i = 0; i < rows; ++i) {
      offsets[near] = begin + i;
      near += least[i] <= bound;
    }
    return near;
  }

  const vector_query& query_;
  std::vector<searched_part> parts_;
  prepared_query prepared_;
  std::optional<bounding_query> bounding_;
  search_explain explain_;
  row_acceptor accept_;
  ranking ranking_;
  candidate_pool pool_;
  const std::size_t asked_ef_;
  const bool tuned_;    ///< the user or the recall sampler has chosen `asked_ef_`
  const bool exact_;    ///< also for a zero query, with which all rows tie
  std::size_t ef_ = 0;  ///< for the current part; 0: no graph is used
  std::shared_ptr<const sketch_excerpt> excerpt_;  ///< of its matches, or null
};

result<void> check(std::span<const shard_view* const> shards, const vector_query& query) {
  for (const auto* view : shards) {
    if (view->dimension() != query.vector.size()) return failure(ec::dimension_mismatch);
    if (view->measure() != shards.front()->measure())
      return failure::internal("shards of one collection differ in metric");
  }
  return {};
}

result<search_hits> search_views(std::span<const shard_view* const> shards, const vector_query& query) {
  if (shards.empty()) return search_hits{};
  if (auto fine = check(shards, query); !fine) return fine.error();
  return vector_search(shards, query).run();
}

std::vector<const shard_view*> plain(shard_view::views shards) {
  std::vector<const shard_view*> out;
  for (const auto& view : shards) out.push_back(view.get());
  return out;
}

}  // namespace

std::size_t shard_view::ef_search() const { return lessons_.choice ? lessons_.choice->ef() : ef_search_; }

result<search_hits> shard_view::search(views shards, const vector_query& query) { return search_page(shards, query); }

result<search_hits> shard_view::search_alone(views shards, const vector_query& query) {
  return search_views(plain(shards), query);
}

result<std::vector<search_hits>> shard_view::search_each(views shards, std::span<const vector_query> queries) {
  std::vector<search_hits> out(queries.size());
  if (shards.empty() || queries.empty()) return out;
  const auto all = plain(shards);
  std::list<vector_search> searches;
  for (const auto& query : queries) {
    if (auto fine = check(all, query); !fine) return fine.error();
    searches.emplace_back(all, query);
  }
  vector_search::scan_together(searches);
  std::transform(searches.begin(), searches.end(), out.begin(), [](vector_search& one) { return one.finish(); });
  return out;
}

result<search_hits> shard_view::search(const vector_query& query) const {
  const shard_view* self = this;
  return search_views({&self, 1}, query);
}

}  // namespace waggle
