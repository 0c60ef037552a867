#include "actors/documents/model_calls.hpp"

#include <algorithm>

#include "actors/runtime/lanes.hpp"
#include "base/log.hpp"

namespace waggle::documents {
namespace {

/// A crash loses about so much of the model's work.
constexpr std::int64_t round_us = 4'000'000;
constexpr std::size_t round_texts_min = 64, round_texts_max = 2048;

std::int64_t steady_now() { return system_clock().steady_us(); }

void log_text_fault(const tenant_context& who, const failure& why) {
  log_event(log_level::warn, "embeddings", "the provider fails on one text",
            {{"tenant", to_string(who.tenant())}, {"why", why.log_text}});
}

}  // namespace

struct model_calls::round {
  const model& by;
  const waiting_texts& waiting;
  model_results& results;
  embedder::call_plan plan;
  std::int64_t began_us = steady_now();
  std::size_t next = 0;
  std::int64_t slowest_ms = 0;
  std::optional<failure> failed = {};
};

database::reply<void> model_calls::embed(const model& by, const waiting_texts& waiting, model_results& results) {
  round now{by, waiting, results, db_.providers().plan(by.provider, {})};
  const auto lane = [this, &now] { return run_lane(now); };
  co_await run_lanes(lanes_, lane);
  adapt(now);
  if (now.failed) co_return *now.failed;
  co_return result<void>();
}

/// At a provider that only queues calls, more of them take longer each, and must stay below the timeout.
void model_calls::adapt(const round& done) {
  const auto limit_ms = std::min<std::int64_t>(done.plan.timeout_ms / 3, round_us / 1000);
  // The other half is left to searches.
  const auto lanes_max = std::max<std::size_t>(done.plan.concurrency / 2, 1);
  if (done.failed || done.slowest_ms > limit_ms * 3 / 2) {
    if (lanes_ == 1) texts_per_call_ = std::max<std::size_t>(texts_per_call_ / 2, 1);
    lanes_ = std::max<std::size_t>(lanes_ / 2, 1);
  } else if (done.slowest_ms < limit_ms / 2) {
    const auto offered = std::span(done.waiting.texts).first(std::min(texts_per_call_, done.waiting.texts.size()));
    const bool calls_are_full = db_.providers().plan(done.by.provider, offered).batches.size() > 1;
    if (calls_are_full) lanes_ = std::min(2 * lanes_, lanes_max);
    if (!calls_are_full) texts_per_call_ = std::min(4 * texts_per_call_, round_texts_max);
  }
  appetite_ = std::clamp(2 * done.next, round_texts_min, round_texts_max);
}

boost::asio::awaitable<void> model_calls::run_lane(round& now) {
  const std::span texts(now.waiting.texts);
  while (now.next < texts.size() && !now.failed && !stop_ && steady_now() - now.began_us < round_us) {
    const auto offered = texts.subspan(now.next, std::min(texts_per_call_, texts.size() - now.next));
    const auto count = db_.providers().plan(now.by.provider, offered).batches.front().size();
    const auto first = std::exchange(now.next, now.next + count);
    const auto done = co_await embed_batch(now, first, count);
    if (!done && !now.failed) now.failed = done.error();
  }
}

database::reply<embedder::vectors> model_calls::send(const model& by, std::span<const std::string> texts) {
  if (stop_) co_return failure(ec::shutting_down);
  constexpr std::int64_t turn_ms = 60'000;  // behind other tenants' calls
  call_context scope(who_, steady_now() + 1000 * (db_.providers().plan(by.provider, {}).timeout_ms + turn_ms));
  co_return co_await db_.embed_remotely(scope, by.provider, texts, by.use, false);
}

database::reply<embedder::vectors> model_calls::call(round& now, std::span<const std::string> texts) {
  const auto began_us = steady_now();
  auto vectors = co_await send(now.by, texts);
  now.slowest_ms = std::max(now.slowest_ms, (steady_now() - began_us) / 1000);
  co_return vectors;
}

database::reply<void> model_calls::probe(const model& by) {
  const std::vector<std::string> texts(1, std::string(harmless_text));
  const auto vectors = co_await send(by, texts);
  if (!vectors) co_return vectors.error();
  co_return result<void>();
}

database::reply<void> model_calls::embed_batch(round& now, std::size_t first, std::size_t count) {
  const auto texts = std::span(now.waiting.texts).subspan(first, count);
  auto vectors = co_await call(now, texts);
  const auto has_fault = [&vectors] { return !vectors && vectors.error().reason == failure_reason::provider_fault; };
  if (has_fault()) {
    if (const auto works = co_await probe(now.by); !works) co_return works;
    // An outage may just have ended, so a text is at fault only if it fails again, between two probes.
    if (count == 1) vectors = co_await call(now, texts);
  }
  if (vectors) {
    for (std::size_t i = 0; i < count; ++i)
      now.results.vectors[now.waiting.hashes[first + i]] = {std::move((*vectors)[i]), texts[i].size()};
    co_return result<void>();
  }
  if (!has_fault() && !is_provider_rejection(vectors.error())) co_return vectors.error();
  if (count > 1) {
    if (const auto done = co_await embed_batch(now, first, count / 2); !done) co_return done;
    co_return co_await embed_batch(now, first + count / 2, count - count / 2);
  }
  if (has_fault()) {
    // Or an outage has just begun.
    if (const auto works = co_await probe(now.by); !works) co_return works;
    log_text_fault(who_, vectors.error());
  }
  now.results.refused.insert(now.waiting.hashes[first]);
  co_return result<void>();
}

}  // namespace waggle::documents
