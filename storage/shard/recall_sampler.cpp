#include "storage/shard/recall_sampler.hpp"

#include <algorithm>

#include "base/work_limit.hpp"
#include "storage/shard/ef_choice.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {
namespace {

constexpr int rest = 100;  // times what the last one took
constexpr std::chrono::seconds longest{2};
// The first search after a rest would mostly be the first of a batch, or of whatever a client asks in one go.
constexpr std::size_t passed_max = 128;

/// How many hits are as near as the last of the `wanted` nearest: of rows that are equally near any will do.
std::size_t count_found(const std::vector<float>& scores, float last) {
  return static_cast<std::size_t>(std::count_if(scores.begin(), scores.end(), [last](float s) { return s >= last; }));
}

std::vector<float> scores_of(const search_hits& hits) {
  std::vector<float> scores;
  scores.reserve(hits.hits.size());
  for (const auto& hit : hits.hits) scores.push_back(hit.score);
  return scores;
}

/// An exact search would read all of its vectors from the disk.
bool is_on_disk(const shard_view::view_ptr& view) {
  return std::ranges::any_of(view->parts(), [](const auto& part) { return part.rows->file() && part.rows->file()->paged(); });
}

}  // namespace

void recall_sampler::saw(shard_view::views shards, const vector_query& query, const search_hits& hits) {
  if (with_.target == 0 || hits.explain.graphs_walked == 0 || hits.hits.empty()) return;
  // With a filter or a threshold the answer says too little.
  if (query.exact || query.accept || query.threshold) return;
  const auto now = clock::now();
  if (now.time_since_epoch().count() < rests_until_.load(std::memory_order_relaxed)) return;
  if (std::ranges::any_of(shards, is_on_disk)) return;
  if (to_pass_.fetch_sub(1, std::memory_order_relaxed) > 0 || at_work_.exchange(true)) return;
  auto what = std::make_shared<const sample>(sample{{shards.begin(), shards.end()}, {query.vector.begin(), query.vector.end()}, scores_of(hits),
                                                    query.limit, query.ef == 0 && shards.front()->choice()});
  const bool queued = with_.run([this, what] {
    const auto begun = clock::now();
    try {
      const work_limit limit(begun + longest, with_.stop);
      look_again(*what);
    } catch (...) {
      // It took too long, or the disk failed: another one will do.
    }
    const auto done = clock::now();
    rests_until_.store((done + rest * (done - begun)).time_since_epoch().count(), std::memory_order_relaxed);
    to_pass_.store(static_cast<std::int64_t>(chance_() % passed_max), std::memory_order_relaxed);
    at_work_.store(false);
  });
  if (!queued) at_work_.store(false);
}

void recall_sampler::look_again(const sample& s) const {
  vector_query query{.vector = s.vector, .limit = s.limit, .exact = true, .vectors = false};
  const auto exact = shard_view::search_alone(s.shards, query);
  if (!exact || exact->hits.empty()) return;
  const auto wanted = exact->hits.size();
  const auto last = exact->hits.back().score;
  with_.tell(static_cast<double>(std::min(count_found(s.scores, last), wanted)) / static_cast<double>(wanted));
  if (!s.learns) return;
  query.exact = false;
  ef_choice::counts found;
  std::size_t most = 0;
  for (std::size_t i = 0; i < found.size(); ++i) {
    query.ef = ef_choice::steps[i];
    // Wider ones find the rest, too.
    if (most < wanted)
      if (const auto hits = shard_view::search_alone(s.shards, query)) most = std::max(most, std::min(count_found(scores_of(*hits), last), wanted));
    found[i] = most;
  }
  s.shards.front()->choice()->learn(wanted, found);
}

}  // namespace waggle
