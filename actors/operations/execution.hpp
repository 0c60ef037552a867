#pragma once
// Executes the plan of any search (ADR 0105): embed, find, rerank, diversify, group, page. It meters each plan as one
// search.
#include <map>
#include <vector>

#include "actors/operations/context.hpp"
#include "actors/operations/query.hpp"
#include "actors/operations/query_result.hpp"

namespace waggle::ops {

/// Takes the result inside the tenant's job, so it may run twice. It calls `read_shown_vectors` once it knows that the
/// answer fits.
using result_sink = std::function<result<void>(query_result&)>;

/// The reader has its views. Every step has its target, and every example its vector.
reply<void> execute(context& c, const collection_reader& reader, query_request& plan, const result_sink& sink);

/// Executes the plans of a batch. Those that scan all rows share passes over them.
class batch_execution {
 public:
  /// A null plan is never executed. All arguments outlive it.
  batch_execution(context& c, const collection_reader& reader, std::vector<query_request*> plans)
      : c_(c), reader_(reader), plans_(std::move(plans)) {}

  /// Call it in ascending order.
  reply<void> execute(std::size_t index, const result_sink& sink);
  /// The result, if an earlier call has found it on its way and no vectors remain to be read. That saves a job.
  std::optional<query_result> take_finished(std::size_t index);

 private:
  reply<void> execute_shared(std::size_t index, const result_sink& sink);
  void scan_from(std::size_t first);

  context& c_;
  const collection_reader& reader_;
  std::vector<query_request*> plans_;
  std::map<std::size_t, scored_points> scanned_;
};

}  // namespace waggle::ops
