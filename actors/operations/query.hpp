#pragma once
// The plan of every search (ADR 0105): a tree of steps that find points, then stages that reorder, group and page them.
// Ids and texts in it become vectors before it runs (execution.hpp). Pure; any thread.
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/document.hpp"
#include "actors/operations/formula.hpp"
#include "actors/operations/ordering.hpp"
#include "actors/operations/payload_parts.hpp"
#include "actors/operations/query_dialect.hpp"
#include "actors/operations/vector_catalog.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

constexpr std::size_t points_max = 1U << 31;  ///< of a limit or an offset, so that their sums cannot overflow
constexpr std::size_t answer_bytes_max = 128u << 20;
constexpr std::size_t query_steps_max = 64;     ///< of one request
constexpr std::size_t query_examples_max = 1000;
constexpr std::size_t mmr_candidates_max = 16384;
constexpr std::size_t held_floats_max = 16u << 20;

/// A request may ask for any number of points: memory bounds what it gets (point_budget.hpp).
constexpr std::size_t limit_to_run(std::uint64_t asked) { return std::min<std::uint64_t>(asked, points_max); }

/// For a request that keeps the vectors of `count` points in memory at once.
inline result<void> check_vectors_held(std::string_view field, std::size_t count, std::size_t dimension) {
  if (count * dimension <= held_floats_max) return {};
  return failure::validation(field, "needs more than 64 MiB of vectors; this collection allows " + std::to_string(held_floats_max / dimension));
}

/// Which parts of a point an answer shows.
struct selection {
  payload_selection payload;
  bool vector = false;
  std::optional<std::vector<std::string>> vector_names;  ///< of a list
};

/// How the collection's default vector is called; "" = it has no name.
using vector_name = std::string;
inline id_place place_of(const row_fields& row) { return {row.id, row.integer_id}; }

/// What to look near: a vector, or the vector of a point.
struct example {
  std::optional<point_id> id;
  named_vector vector;  ///< its name, if it has one, stands for the step's `using_name`
  std::optional<document> text = {};  ///< what `vector` is to be made from
};

/// Maximal marginal relevance among the nearest points.
struct mmr_options {
  double diversity = 0.5;
  std::optional<std::size_t> candidates;  ///< none: the step's limit
};

/// A step as a client of Qdrant stated it, which is what strict mode judges.
struct asked_step {
  filter own;  ///< without those of the steps around it
  std::uint64_t limit = 10, ef = 0;
  double oversampling = 0;
};

struct query_step {
  /// The numbers travel between nodes.
  enum class kind {
    by_id, nearest, average, best_score, rrf, dbsf, order, sample, formula, weighted_sum, discover, context,
    text,      ///< BM25 of `text`
    sparse,    ///< the product of one positive with each point's unnamed sparse vector
    min_max,   ///< a fusion of scaled scores
    centroid,  ///< near the mean of the points that match `averaged`
  };
  /// As the limit of a fusion's prefetch: as deep as the page needs.
  static constexpr std::size_t follows_page = 0;

  kind what = kind::by_id;
  /// `nearest` has one positive, and `weighted_sum` no negatives. In `context` and `discover` those at the same place form a pair,
  /// and `discover` has its target as one more positive.
  std::vector<example> positive, negative;
  std::vector<double> weights;  ///< `weighted_sum`: of each example; a fusion: of each prefetch, or none
  std::optional<mmr_options> mmr;  ///< `nearest` only
  double rrf_k = 2;
  std::optional<ordering> order;
  std::optional<formula> score;
  std::optional<point_id> from;  ///< the least id, for `by_id`
  std::string text;              ///< also what a `nearest` without example embeds, and the file of a `centroid`
  filter averaged;
  bool requires_phrases = false;  ///< of a fusion of `nearest` and `text`: the text's phrases bind both

  std::vector<query_step> prefetch;
  filter accept;  ///< together with those of the steps around it
  std::size_t limit = 10;
  std::size_t ef = 0;
  bool exact = false;
  std::optional<float> threshold;
  std::string using_name;                  ///< the vector's; "" = not said
  std::optional<std::string> lookup_from;  ///< the collection that ids are of, when it is another one
  std::string lookup_name;                 ///< its vector's name
  vector_target target;                    ///< what `using_name` means; set before the step runs
  bool asks_idf = false;
  filter idf_corpus;
  asked_step asked;

  /// It scores a point against each of its examples.
  bool compares_examples() const { return what == kind::best_score || what == kind::weighted_sum || what == kind::discover || what == kind::context; }
  bool needs_vectors() const { return what == kind::nearest || what == kind::average || compares_examples(); }
  /// Then the least score is the best.
  bool shows_distances(query_dialect dialect) const {
    const bool near = what == kind::nearest || what == kind::average;
    return dialect == query_dialect::qdrant && near && is_distance(target.space.layout.measure);
  }
  bool awaits_embedding() const { return what == kind::nearest && positive.empty(); }
  bool fuses() const { return what == kind::rrf || what == kind::dbsf || what == kind::min_max; }
  bool deepens_prefetches() const { return std::ranges::count(prefetch, follows_page, &query_step::limit) != 0; }
  /// Ids that the query itself names are no answers, unless they are of another collection.
  bool is_example(std::string_view id) const {
    const auto named = [id](const example& e) { return e.id && e.id->str() == id; };
    return !lookup_from && (std::ranges::any_of(positive, named) || std::ranges::any_of(negative, named));
  }
};

struct grouping {
  payload_path key;
  std::string key_text;
  std::size_t size = 3;    ///< points of one group
  bool or_own_id = false;  ///< a point without a value is grouped by its id, instead of being left out
};

struct rerank_options {
  std::string provider;  ///< "": the only reranker
  std::string query;
  std::string field = "content";  ///< the payload member that has the text
  std::optional<float> threshold = {};  ///< on its scores
};

struct diversity_stage {
  double weight = 0;
  vector_target target;  ///< dense
};

struct query_request {
  query_step root;
  std::size_t offset = 0;
  selection show;
  query_dialect dialect = query_dialect::qdrant;
  bool explain = false;

  std::size_t candidates = 0;  ///< how many points the root finds for the next two stages
  std::optional<rerank_options> rerank;
  std::optional<diversity_stage> diversity;
  std::optional<grouping> groups;  ///< with them, the root's limit and the offset count groups
  std::size_t window = 0;          ///< chunks to bring along on each side of a point

  bool reorders() const { return rerank || diversity; }
  bool reads_vectors() const { return show.vector || diversity; }
};

/// Calls `f` with each step, the innermost first.
inline void each_step(query_step& step, const std::function<void(query_step&)>& f) {
  for (auto& inner : step.prefetch) each_step(inner, f);
  f(step);
}

}  // namespace waggle::ops
