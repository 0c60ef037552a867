#include "actors/operations/searches.hpp"

#include "actors/operations/execution.hpp"
#include "actors/operations/query_stages.hpp"
#include "actors/operations/search_planner.hpp"
#include "actors/operations/text_similarity.hpp"

namespace waggle::ops {
namespace {

search_result result_of_search(query_result& found, const search_plan& plan, const reader_ptr& collection) {
  const bool distances = plan.mode == search_mode::semantic && is_distance(plan.root.target.space.layout.measure);
  return {std::move(found), collection, plan.mode, distances};
}

/// A small body can ask for hundreds of megabytes, before anything says that its handler is costly.
bool is_costly_to_encode(const search_result& found, const selection& show, std::size_t queries) {
  constexpr std::size_t floats_on_worker_max = 1U << 16, floats_per_job_min = 1U << 12;
  if (!show.vector) return false;
  std::size_t floats = 0;
  for (const auto& point : found.points)
    floats += found.config().dimension + point.row.vectors.named_bytes() / sizeof(float);
  return floats >= floats_per_job_min && floats * queries > floats_on_worker_max;
}

struct batch_plans {
  std::vector<search_plan> plans;
  std::vector<result<void>> checks;
  std::vector<query_request*> runnable;  ///< null where the check has failed

  batch_plans(const search_batch& batch, const collection_reader& collection) : plans(batch.size()) {
    for (std::size_t i = 0; i < batch.size(); ++i) {
      checks.push_back(batch[i] ? plan_search(*batch[i], collection, plans[i]) : batch[i].error());
      runnable.push_back(checks.back() ? &plans[i] : nullptr);
    }
  }
};

/// Returns finish(search_result), which runs in the tenant's job.
template <class Answer, class Finish>
reply<Answer> search_and_finish(context& c, const std::string& name, const search_request& request, Finish finish) {
  const auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  search_plan plan;
  if (const auto planned = plan_search(request, **reader, plan); !planned) co_return planned.error();
  if (may_find_only_bare_texts((*reader)->record(), plan))
    if (const auto adapted = co_await adapt_to_bare_texts(c, **reader, request, plan); !adapted)
      co_return adapted.error();
  Answer answer;
  const auto take = [&](query_result& found) -> result<void> {
    read_shown_vectors(found, plan.show);
    result<Answer> finished = finish(result_of_search(found, plan, *reader));
    if (!finished) return finished.error();
    answer = std::move(*finished);
    return {};
  };
  const result_sink sink = std::cref(take);
  if (const auto done = co_await execute(c, **reader, plan, sink); !done) co_return done.error();
  co_return std::move(answer);
}

}  // namespace

reply<std::string> search(context& c, const std::string& name, const search_request& request,
                          const encoder<search_result>& encode) {
  return search_and_finish<std::string>(c, name, request, std::cref(encode));
}

reply<search_result> search(context& c, const std::string& name, const search_request& request) {
  return search_and_finish<search_result>(c, name, request, std::identity());
}

reply<void> search_each(context& c, const std::string& name, const search_batch& batch, const batch_sink& sink) {
  const auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  batch_plans planned(batch, **reader);
  for (std::size_t index = 0; index < batch.size(); ++index) {
    auto& plan = planned.plans[index];
    if (!planned.checks[index] || !may_find_only_bare_texts((*reader)->record(), plan)) continue;
    if (const auto adapted = co_await adapt_to_bare_texts(c, **reader, *batch[index], plan); !adapted)
      co_return adapted;
  }
  batch_execution execution(c, **reader, planned.runnable);
  for (std::size_t index = 0; index < batch.size(); ++index) {
    if (auto go_on = c.scope.reached(index, batch.size()); !go_on) co_return go_on;
    const auto& plan = planned.plans[index];
    auto found = execution.take_finished(index);
    auto done = planned.checks[index];
    const result_sink keep = [&found, &plan](query_result& points) {
      read_shown_vectors(found.emplace(std::move(points)), plan.show);
      return result<void>();
    };
    if (done && !found) done = co_await execution.execute(index, keep);
    const auto outcome = done ? result<search_result>(result_of_search(*found, plan, *reader)) : done.error();
    c.scope.saw_batch_item(done ? ec::ok : done.error().code);
    auto write = [&] { return sink(index, outcome); };
    if (outcome && is_costly_to_encode(*outcome, plan.show, batch.size())) {
      auto writing = run_in(c.db.rt(), work_class::bulk, c.scope.who().tenant(), write);
      done = co_await std::move(writing);
    } else {
      done = write();
    }
    if (!done) co_return done;
  }
  co_return result<void>();
}

}  // namespace waggle::ops
