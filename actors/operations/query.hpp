#pragma once
// What search, recommend and query ask for, in one form: steps that find points, each perhaps among those that earlier steps have found.
// Read once from a body; ids in it become vectors before it runs (query_run.hpp). Pure; any thread.
#include <functional>
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/formula.hpp"
#include "net/qdrant/members.hpp"
#include "actors/operations/ordering.hpp"
#include "net/qdrant/points.hpp"
#include "storage/payload/filter.hpp"

namespace waggle::qdrant {

constexpr std::size_t points_max = 10000;       ///< of one answer
constexpr std::size_t answer_bytes_max = 128u << 20;
constexpr std::size_t query_steps_max = 64;     ///< of one request
constexpr std::size_t query_examples_max = 1000;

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

/// Bodies of `…/search`, `…/recommend` and `…/query`.
enum class query_form { search, recommend, query };
request_kind kind_of(query_form form);
result<query_request> read_query(const json_value& body, query_form form, const filter_context& collection);

/// Calls `f` with each step, the innermost first.
void each_step(query_step& step, const std::function<void(query_step&)>& f);

}  // namespace waggle::qdrant
