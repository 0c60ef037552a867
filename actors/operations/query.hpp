#pragma once
// What search, recommend and query ask for, in one form: steps that find points, each perhaps among those that earlier steps have found.
// Read once from a body; ids in it become vectors before it runs (query_run.hpp). Pure; any thread.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/formula.hpp"
#include "actors/operations/ordering.hpp"
#include "actors/operations/payload_parts.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::ops {

constexpr std::size_t points_max = 10000;       ///< of one answer
constexpr std::size_t answer_bytes_max = 128u << 20;
constexpr std::size_t query_steps_max = 64;     ///< of one request
constexpr std::size_t query_examples_max = 1000;

/// Which parts of a point an answer shows.
struct selection {
  payload_selection payload;
  bool vector = false;
  std::optional<std::vector<std::string>> vector_names;  ///< of a list; the collection has one at most
};

/// How the collection's vector is called; "" = it has no name.
using vector_name = std::string;
/// The collection's vector is called `name`, and `field` asks for another one.
inline failure unknown_vector(std::string_view field, std::string_view asked, const vector_name& name) {
  const auto known = name.empty() ? std::string("has no name") : "is named `" + name + "`";
  return failure::validation(field, "Not existing vector name error: " + std::string(asked) + "; the collection's vector " + known);
}

inline id_place place_of(const row_fields& row) { return {row.id, row.integer_id}; }

/// What to look near: a vector, or the vector of a point.
struct example {
  std::optional<point_id> id;
  std::vector<float> vector;
};

struct query_step {
  enum class kind { by_id, nearest, average, best_score, rrf, dbsf, order, sample, formula };
  kind what = kind::by_id;
  std::vector<example> positive, negative;  ///< `nearest` has one positive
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

  bool needs_vectors() const { return what == kind::nearest || what == kind::average || what == kind::best_score; }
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
