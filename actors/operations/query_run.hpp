#pragma once
// Runs a query over a collection's views: scores and order are Qdrant's. CPU work, for a job of the tenant.
#include <vector>

#include "actors/operations/query.hpp"
#include "storage/shard/shard_view.hpp"

namespace waggle::ops {

struct scored_point : found_row {
  float score = 0;
  std::optional<std::string> order_value;  ///< JSON, of points in the order of a payload's value
};

/// What to reserve for the JSON of these points. A large response grows as it is written.
std::size_t expected_bytes(const std::vector<scored_point>& points, const selection& show);

class query_run {
 public:
  /// `vectors`: somebody will read those of the points.
  query_run(shard_view::views shards, bool vectors) : shards_(shards), vectors_(vectors) {}
  /// Best first: the greatest score, or the least distance. Every step has its target, and every example its vector.
  result<std::vector<scored_point>> run(const query_step& step);
  /// The `step.limit` points after the first `offset`. The pages of one query do not overlap.
  result<std::vector<scored_point>> page(const query_step& step, std::size_t offset);
  /// Like `run`, for a query that no later page has to continue.
  result<std::vector<scored_point>> unpaged(const query_step& step);

  std::uint64_t visited_nodes() const { return visited_nodes_; }

 private:
  using list = std::vector<scored_point>;
  struct candidate;

  result<list> nearest(const query_step& step, std::size_t offset);
  result<list> rescored(const query_step& step, const std::function<result<std::optional<float>>(const candidate&)>& score, bool distances);
  result<list> fused(const query_step& step);
  result<list> diverse(const query_step& step);
  result<list> by_examples(const query_step& step, std::size_t offset);
  list in_order(const query_step& step);
  /// Every matching row; of shards in other groups those that may be among the step's.
  void look_at_rows(const query_step& step, const std::function<void(const std::shared_ptr<const row_run>&, const row_fields&)>& look) const;
  /// What the prefetches have found, each point once, with its score in each.
  result<std::vector<candidate>> candidates(const query_step& step);
  void cut(list& found, const query_step& step, bool distances) const;

  shard_view::views shards_;
  bool vectors_;
  bool paged_ = true;
  std::uint64_t visited_nodes_ = 0;
};

}  // namespace waggle::ops
