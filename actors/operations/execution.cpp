#include "actors/operations/execution.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/chunk_windows.hpp"
#include "actors/operations/empty_results.hpp"
#include "actors/operations/hidden_members.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/marked_hashes.hpp"
#include "actors/operations/query_stages.hpp"
#include "actors/operations/retriever.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/schema/collection_schema.hpp"

namespace waggle::ops {
namespace {

/// A search counts last, because an interrupted job runs again.
result<void> deliver(call_context& scope, query_result& found, const result_sink& sink) {
  const auto results = found.size(), visited_nodes = found.explain.visited_nodes;
  hide_document_sources(found);
  auto taken = sink(found);
  scope.saw_results(results, visited_nodes);
  return taken;
}

void note_limit(call_context& scope, const query_request& plan) {
  if (plan.dialect == query_dialect::native) scope.asked_for(plan.rerank ? plan.candidates : plan.root.limit);
}

result<void> find_and_deliver(call_context& scope, const collection_reader& reader, const query_request& plan,
                              const result_sink& sink) {
  // A search by words needs neither a graph nor intact vectors.
  const bool by_words = plan.root.what == query_step::kind::text;
  const auto views = by_words ? reader.views() : reader.views_to_search();
  if (auto usable = check_lost_vectors(scope, views, !by_words || plan.reads_vectors(), &plan.root.accept); !usable)
    return usable;
  const memory_request reserve = [&scope](std::size_t bytes) { return scope.reserve_answer(bytes); };
  auto found = find_points(views, plan, reserve);
  if (!found) return found.error();
  if (found->size() == 0 && plan.dialect == query_dialect::native)
    if (auto searchable = check_texts_exist(views, plan.root, reader.record().schema()->analysis()); !searchable)
      return searchable;
  if (plan.window != 0)
    if (auto near = find_neighbours(views, plan, reader.schema()->filters(), *found); !near) return near;
  return deliver(scope, *found, sink);
}

reply<void> find_in_job(context& c, const collection_reader& reader, const query_request& plan,
                        const result_sink& sink) {
  return c.db.compute(c.scope, [&] { return find_and_deliver(c.scope, reader, plan, sink); });
}

query_step* step_to_embed(query_step& step) {
  if (step.awaits_embedding()) return &step;
  for (auto& inner : step.prefetch)
    if (auto* found = step_to_embed(inner)) return found;
  return nullptr;
}

reply<std::vector<float>> rerank_scores(context& c, const rerank_options& options, const scored_points& candidates) {
  const auto reranker = c.db.providers().reranker(options.provider);
  if (!reranker) co_return reranker.error();
  std::size_t payload_bytes = 0;
  for (const auto& point : candidates) payload_bytes += point.row.payload.size();
  if (const auto room = co_await c.scope.reserve_input(payload_bytes); !room) co_return room.error();
  auto reading = c.db.compute(c.scope, [&] { return texts_to_rerank(candidates, options.field); });
  const auto texts = co_await std::move(reading);
  if (!texts) co_return texts.error();
  co_return co_await c.db.rerank(c.scope, *reranker, options.query, *texts);
}

failure with_keyword_advice(failure why) {
  if (why.code == ec::unsupported_provider || why.code == ec::unsupported_model)
    why.message += R"(. A query with "mode": "keyword" needs no model)";
  return why;
}

reply<void> execute_in_stages(context& c, const collection_reader& reader, query_request& plan,
                              const result_sink& sink) {
  if (may_have_marked_hashes(reader.record()))
    if (auto skipped = skip_marked_hashes(reader.record(), plan.root); !skipped) co_return skipped;
  for (auto* step = step_to_embed(plan.root); step != nullptr; step = step_to_embed(plan.root)) {
    const auto source = co_await find_vector_source(c, reader);
    if (!source) co_return source.error();
    if (!embeds_texts(*source)) {  // word hashes would rank at random among a client's vectors
      step->what = query_step::kind::text;
      continue;
    }
    auto embedding = embed_one(c, reader.record(), step->text);
    auto values = co_await std::move(embedding);
    if (!values) co_return with_keyword_advice(values.error());
    auto& vector = step->positive.emplace_back().vector;
    vector.layout = step->target.space.layout;
    vector.values = std::move(*values);
  }
  if (!plan.rerank) co_return co_await find_in_job(c, reader, plan, sink);

  query_result candidates;
  const result_sink keep = [&](query_result& found) {
    candidates = std::move(found);
    const std::size_t floats = plan.diversity ? reader.record().config.dimension * candidates.size() : 0;
    return c.scope.reserve_answer(floats * sizeof(float));
  };
  if (const auto found = co_await find_in_job(c, reader, plan, keep); !found) co_return found;
  const auto scores = co_await rerank_scores(c, *plan.rerank, candidates.points);
  if (!scores) co_return scores.error();
  auto finishing = c.db.compute(c.scope, [&] {
    auto found = reorder(candidates, *scores, plan);
    return sink(found);
  });
  co_return co_await std::move(finishing);
}

}  // namespace

reply<void> execute(context& c, const collection_reader& reader, query_request& plan, const result_sink& sink) {
  note_limit(c.scope, plan);
  if (may_have_marked_hashes(reader.record())) return execute_in_stages(c, reader, plan, sink);
  if (plan.rerank || step_to_embed(plan.root) != nullptr) return execute_in_stages(c, reader, plan, sink);
  return find_in_job(c, reader, plan, sink);
}

reply<void> batch_execution::execute(std::size_t index, const result_sink& sink) {
  if (plans_.size() > 1 && may_share_scan(*plans_[index]) && !may_have_marked_hashes(reader_.record()))
    return execute_shared(index, sink);
  return ops::execute(c_, reader_, *plans_[index], sink);
}

std::optional<query_result> batch_execution::take_finished(std::size_t index) {
  const auto points = scanned_.find(index);
  if (points == scanned_.end() || c_.scope.segments().met_damage()) return std::nullopt;
  const bool needs_disk = reader_.record().config.quantization != "none" ||
                          std::ranges::any_of(points->second, [](const auto& one) { return one.row.vectors_unread; });
  if (plans_[index]->show.vector && needs_disk) return std::nullopt;
  query_result found{std::move(points->second)};
  hide_document_sources(found);
  scanned_.erase(points);
  note_limit(c_.scope, *plans_[index]);
  c_.scope.saw_results(found.size(), 0);
  return found;
}

reply<void> batch_execution::execute_shared(std::size_t index, const result_sink& sink) {
  note_limit(c_.scope, *plans_[index]);
  return c_.db.compute(c_.scope, [this, index, &sink] {
    if (!scanned_.contains(index)) scan_from(index);
    const auto points = scanned_.find(index);
    if (points == scanned_.end()) return find_and_deliver(c_.scope, reader_, *plans_[index], sink);
    query_result found{points->second};
    auto taken = deliver(c_.scope, found, sink);
    scanned_.erase(points);
    return taken;
  });
}

/// If the shared pass fails, each plan runs alone and gets its own error.
void batch_execution::scan_from(std::size_t first) {
  const auto views = reader_.views_to_search();
  const auto most = shard_view::together_max(views);
  std::vector<std::size_t> indexes;
  std::vector<const query_request*> sharing;
  for (auto index = first; index < plans_.size() && sharing.size() < most; ++index) {
    if (plans_[index] == nullptr || !may_share_scan(*plans_[index])) continue;
    indexes.push_back(index);
    sharing.push_back(plans_[index]);
  }
  if (sharing.size() < 2 || !check_lost_vectors(c_.scope, views)) return;
  auto found = scan_together(views, sharing);
  for (std::size_t i = 0; found && i < indexes.size(); ++i) scanned_[indexes[i]] = std::move((*found)[i]);
}

}  // namespace waggle::ops
