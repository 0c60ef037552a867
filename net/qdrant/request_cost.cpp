#include "net/qdrant/request_cost.hpp"

#include <algorithm>

#include "net/qdrant/index_needs.hpp"

namespace waggle::qdrant {
namespace {

/// `json` is a list, or one item in its place.
template <class Cost>
std::uint64_t summed(const json_value& json, const Cost& cost) {
  if (!json.is_array()) return json.missing() ? 0 : cost(json);
  std::uint64_t sum = 0;
  for (const auto element : json.as_array()) sum += cost(json_value(element));
  return sum;
}

/// An id or a vector. A multivector counts each of its vectors.
std::uint64_t example_cost(const json_value& json) {
  if (json.missing()) return 0;
  const bool multi = json.is_array() && json.size() > 0 && json_value(*json.as_array().begin()).is_array();
  return multi ? json.size() : 1;
}

/// The examples that stand directly in a body, a query, or one of the objects that a query names.
std::uint64_t examples_cost(const json_value& json) {
  const auto pair = [](const json_value& one) { return example_cost(one["positive"]) + example_cost(one["negative"]); };
  const auto rated = [](const json_value& one) { return example_cost(one["example"]); };
  return example_cost(json["vector"]) + example_cost(json["nearest"]) + example_cost(json["target"]) +
         summed(json["positive"], example_cost) + summed(json["negative"], example_cost) +
         summed(json["context"], pair) + summed(json["feedback"], rated);
}

std::uint64_t step_cost(const json_value& step) {
  const auto query = step["query"];
  std::uint64_t examples = query.is_array() ? example_cost(query) : 0;
  for (const auto& part : {step, query, query["recommend"], query["discover"], query["relevance_feedback"]})
    examples += examples_cost(part);
  return std::max<std::uint64_t>(examples, 1) + profile_filter(step["filter"]).conditions +
         summed(step["prefetch"], step_cost);
}

}  // namespace

std::uint64_t request_cost(request_kind kind, const json_value& body) {
  if (kind == request_kind::nested) return std::max<std::uint64_t>(summed(body["searches"], step_cost), 1);
  if (kind != request_kind::retrieve && !changes_points(kind)) return step_cost(body);
  const auto named = body["ids"].size() + body["points"].size() + body["batch"]["ids"].size();
  return std::max<std::uint64_t>(named, 1) + profile_filter(body["filter"]).conditions;
}

}  // namespace waggle::qdrant
