#pragma once
// Runs a plan's tree of steps over a collection's views. CPU work, for a job of the tenant.
#include <vector>

#include "actors/operations/retriever.hpp"

namespace waggle::ops {

/// What to reserve for the JSON of these points. A large response grows as it is written.
std::size_t expected_bytes(const std::vector<scored_point>& points, const selection& show);

class query_run {
 public:
  query_run(shard_view::views shards, const run_options& options)
      : shards_(shards), options_(options), indexes_(shards, options_), budget_(shards, options.reserve) {}
  query_run(const query_run&) = delete;
  /// Best first: the greatest score, or the least distance. Every step has its target, and every example its vector.
  result<std::vector<scored_point>> run(const query_step& step) { return page(step, 0); }
  /// The `step.limit` points after the first `offset`. The pages of one query do not overlap.
  result<std::vector<scored_point>> page(const query_step& step, std::size_t offset);
  /// Like `run`, for a query that no later page has to continue.
  result<std::vector<scored_point>> unpaged(const query_step& step);

  search_explain& explain() { return indexes_.explain(); }

 private:
  using list = std::vector<scored_point>;
  struct candidate;

  result<list> reserved_page(const query_step& step, std::size_t offset);
  result<list> first_page(const query_step& step);
  result<list> rescored(const query_step& step, const std::function<result<std::optional<float>>(const candidate&)>& score, bool distances);
  result<list> fused(const query_step& step, std::size_t offset);
  result<list> diverse(const query_step& step);
  result<list> by_examples(const query_step& step, std::size_t offset);
  list in_order(const query_step& step);
  /// Every matching row; of shards in other groups those that may be among the step's.
  void look_at_rows(const query_step& step, const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& look) const;
  /// What the prefetches have found, each point once, with its score in each.
  result<std::vector<candidate>> candidates(const query_step& step);
  void cut(list& found, const query_step& step, bool distances) const;

  shard_view::views shards_;
  run_options options_;
  retriever indexes_;
  point_budget budget_;
};

}  // namespace waggle::ops
