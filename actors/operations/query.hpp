#pragma once
// What search, recommend and query ask for, in one form: steps that find points, each perhaps among those that earlier steps have found.
// Read once from a body; ids in it become vectors before it runs (query_run.hpp). Pure; any thread.
#include <algorithm>
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/formula.hpp"
#include "actors/operations/ordering.hpp"
#include "actors/operations/payload_parts.hpp"
#include "actors/operations/vector_catalog.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

constexpr std::size_t points_max = 10000;       ///< of one answer
constexpr std::size_t answer_bytes_max = 128u << 20;
constexpr std::size_t query_steps_max = 64;     ///< of one request
constexpr std::size_t query_examples_max = 1000;
constexpr std::size_t mmr_candidates_max = 16384;
constexpr std::size_t held_floats_max = 16u << 20;

/// A request may ask for any number of points. It runs with one more than an answer holds, and fails if it finds as many.
constexpr std::size_t limit_to_run(std::uint64_t asked) { return asked > points_max ? points_max + 1 : asked; }
inline result<void> check_points_found(std::string_view field, std::size_t count) {
  if (count <= points_max) return {};
  return failure::validation(field, "selects more than 10000 results; lower it");
}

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
  enum class kind { by_id, nearest, average, best_score, rrf, dbsf, order, sample, formula, weighted_sum, discover, context };
  kind what = kind::by_id;
  /// `nearest` has one positive, and `weighted_sum` no negatives. In `context` and `discover` those at the same place form a pair,
  /// and `discover` has its target as one more positive.
  std::vector<example> positive, negative;
  std::vector<double> weights;  ///< `weighted_sum`: of each example; `rrf`: of each prefetch, or none
  std::optional<mmr_options> mmr;  ///< `nearest` only
  double rrf_k = 2;
  std::optional<ordering> order;
  std::optional<formula> score;
  std::optional<point_id> from;  ///< the least id, for `by_id`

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
  bool shows_distances() const { return (what == kind::nearest || what == kind::average) && is_distance(target.space.layout.measure); }
  /// Ids that the query itself names are no answers, unless they are of another collection.
  bool is_example(std::string_view id) const {
    const auto named = [id](const example& e) { return e.id && e.id->str() == id; };
    return !lookup_from && (std::ranges::any_of(positive, named) || std::ranges::any_of(negative, named));
  }
};

struct query_request {
  query_step root;
  std::size_t offset = 0;
  selection show;
};

/// Calls `f` with each step, the innermost first.
inline void each_step(query_step& step, const std::function<void(query_step&)>& f) {
  for (auto& inner : step.prefetch) each_step(inner, f);
  f(step);
}

}  // namespace waggle::ops
