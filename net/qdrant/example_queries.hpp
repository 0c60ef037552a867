#pragma once
// Decodes the queries that are made of examples: ids or vectors. Each fills in a step. Pure; any thread.
#include "net/qdrant/points.hpp"

namespace waggle::qdrant {

class example_reader {
 public:
  /// The step outlives the reader.
  explicit example_reader(query_step& step) : step_(step) {}

  result<void> nearest(const json_value& json, std::string_view field);
  /// After `nearest`.
  result<void> mmr(const json_value& json);
  /// {positive?, negative?, strategy?}
  result<void> recommend(const json_value& json);
  /// A pair {positive, negative}, or a list of them.
  result<void> context(const json_value& pairs);
  /// {target, context?}
  result<void> discover(const json_value& json);
  /// {target, feedback: [{example, score}], strategy: {naive: {a, b, c}}}
  result<void> relevance_feedback(const json_value& json);

 private:
  result<void> add(const json_value& json, std::string_view field, std::vector<example>& list);
  result<void> add_all(const json_value& json, std::string_view field, std::vector<example>& list);
  result<void> add_pair(const json_value& pair);

  query_step& step_;
};

}  // namespace waggle::qdrant
