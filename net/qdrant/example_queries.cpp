#include "net/qdrant/example_queries.hpp"

#include <algorithm>
#include <cmath>
#include <limits>

#include "actors/operations/known_members.hpp"
#include "net/qdrant/documents.hpp"
#include "net/qdrant/read_request.hpp"

namespace waggle::qdrant {
namespace {

using step_kind = query_step::kind;

/// Their weights take quadratic time.
constexpr std::size_t feedback_items_max = 100;

/// Relevance feedback scores a * s(target) + the sum of c * (score(x) - score(y))^b * (s(x) - s(y)) over all pairs in
/// which x has the higher score. That is linear in the similarities s, so each example has one weight.
std::vector<double> feedback_weights(const std::vector<double>& scores, double b, double c) {
  std::vector<double> weights(scores.size());
  for (std::size_t x = 0; x < scores.size(); ++x)
    for (std::size_t y = 0; y < scores.size(); ++y) {
      if (scores[x] <= scores[y]) continue;
      const double pair = c * std::pow(scores[x] - scores[y], b);
      weights[x] += pair;
      weights[y] -= pair;
    }
  return weights;
}

}  // namespace

result<void> example_reader::nearest(const json_value& json, std::string_view field) {
  step_.what = step_kind::nearest;
  return add(json, field, step_.positive);
}

result<void> example_reader::mmr(const json_value& json) {
  if (!json.is_object()) return failure::validation("query.mmr", "must be an object");
  if (auto known = only_members(json, "query.mmr", {"diversity", "candidates_limit"}); !known) return known;
  rest::decoder d(json);
  auto& options = step_.mmr.emplace();
  options.diversity = d.optional_number({"diversity"}).value_or(options.diversity);
  options.candidates = d.optional_integer({"candidates_limit"}, 0, mmr_candidates_max);
  if (options.diversity < 0 || options.diversity > 1) d.refuse("diversity", "must be between 0 and 1");
  return d.failed() ? result<void>(d.fault()) : result<void>();
}

result<void> example_reader::recommend(const json_value& json) {
  rest::decoder d(json);
  const auto strategy = d.optional_text({"strategy"});
  if (d.failed()) return d.fault();
  if (auto chosen = choose_strategy(strategy, step_); !chosen) return chosen;
  if (auto added = add_all(json["positive"], "positive", step_.positive); !added) return added;
  if (auto added = add_all(json["negative"], "negative", step_.negative); !added) return added;
  return finish_recommendation(step_);
}

result<void> example_reader::context(const json_value& pairs) {
  step_.what = step_kind::context;
  if (pairs.missing()) return {};
  if (pairs.is_object()) return add_pair(pairs);
  if (!pairs.is_array() || pairs.size() > query_examples_max)
    return failure::validation("context", "must be a pair of examples, or an array of at most 1000 pairs");
  for (const auto pair : pairs.as_array())
    if (auto added = add_pair(json_value(pair)); !added) return added;
  return {};
}

result<void> example_reader::discover(const json_value& json) {
  if (auto read = context(json["context"]); !read) return read;
  step_.what = step_kind::discover;
  return add(json["target"], "target", step_.positive);
}

result<void> example_reader::relevance_feedback(const json_value& json) {
  step_.what = step_kind::weighted_sum;
  if (auto known = only_members(json, "query.relevance_feedback", {"target", "feedback", "strategy"}); !known)
    return known;
  const auto items = json["feedback"], naive = json["strategy"]["naive"];
  if (!items.is_array() || items.size() == 0 || items.size() > feedback_items_max)
    return failure::validation("feedback", "must be an array of 1 to 100 examples with their scores");
  if (!naive["a"].is_number() || !naive["b"].is_number() || !naive["c"].is_number() || naive["b"].as_double() < 0)
    return failure::validation("strategy", R"(must be {"naive": {"a": …, "b": …, "c": …}}, and b not negative)");
  std::vector<double> scores;
  for (const auto element : items.as_array()) {
    const json_value item(element);
    if (!item["score"].is_number()) return failure::validation("feedback.score", "must be a number");
    scores.push_back(item["score"].as_double());
    if (auto added = add(item["example"], "feedback.example", step_.positive); !added) return added;
  }
  step_.weights = feedback_weights(scores, naive["b"].as_double(), naive["c"].as_double());
  step_.weights.push_back(naive["a"].as_double());
  if (!std::ranges::all_of(step_.weights, [](double w) { return std::abs(w) <= std::numeric_limits<float>::max(); }))
    return failure::validation("strategy", "gives weights beyond the range of float32; lower a, b or c");
  return add(json["target"], "target", step_.positive);
}

result<void> example_reader::add(const json_value& json, std::string_view field, std::vector<example>& list) {
  example e;
  if (json.is_string() || json.is_integer()) {
    auto id = rest::read_id(json, field);
    if (!id) return id.error();
    e.id = std::move(*id);
  } else if (asks_inference(json)) {
    auto text = read_document(json, field);
    if (!text) return text.error();
    e.text = std::move(*text);
  } else {
    auto vector = read_vector(json, field);
    if (!vector) return vector.error();
    e.vector = std::move(*vector);
  }
  list.push_back(std::move(e));
  return {};
}

result<void> example_reader::add_all(const json_value& json, std::string_view field, std::vector<example>& list) {
  if (json.missing()) return {};
  if (!json.is_array() || json.size() > query_examples_max)
    return failure::validation(field, "must be an array of at most 1000 examples");
  for (const auto element : json.as_array())
    if (auto added = add(json_value(element), field, list); !added) return added;
  return {};
}

result<void> example_reader::add_pair(const json_value& pair) {
  if (auto added = add(pair["positive"], "context.positive", step_.positive); !added) return added;
  return add(pair["negative"], "context.negative", step_.negative);
}

}  // namespace waggle::qdrant
