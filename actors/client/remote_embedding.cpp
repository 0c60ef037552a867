// One request's calls to an embedding provider. They run side by side, as coroutines on the request's executor.
#include <optional>
#include <span>

#include "actors/client/database.hpp"
#include "actors/data/collection_state.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/checksum.hpp"
#include "base/codec.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {

class embedding_calls {
 public:
  /// `cache` may be null.
  embedding_calls(database& db, embedder& providers, embedding_cache* cache, call_context& scope,
                  const std::string& provider, std::span<const std::string> texts, const embedding_use& use)
      : db_(db),
        providers_(providers),
        cache_(cache),
        scope_(scope),
        provider_(provider),
        texts_(texts),
        use_(use),
        plan_(providers.plan(provider, texts)),
        vectors_(texts.size()) {}

  database::reply<embedder::vectors> run() {
    const auto lane = [this] { return run_lane(); };
    auto running =
        plan_.batches.size() == 1 ? run_lane() : run_lanes(std::min(plan_.concurrency, plan_.batches.size()), lane);
    co_await std::move(running);
    if (failed_) co_return *failed_;
    if (embedded_ != texts_.size()) co_return failure::internal("an embedding call has thrown");
    co_return std::move(vectors_);
  }

 private:
  bool is_over() const { return failed_ || next_ == plan_.batches.size(); }

  boost::asio::awaitable<void> run_lane() {
    while (!is_over()) {
      auto waiting = changed_.wait([this] { return is_over() || in_flight_ < window_; },
                                   std::chrono::milliseconds(scope_.deadline_ms()));
      const bool in_time = co_await std::move(waiting);
      if (is_over()) break;
      result<void> done = failure(ec::deadline_exceeded);
      ++in_flight_;
      if (in_time) done = co_await embed_next();
      --in_flight_;
      if (!done && !failed_) failed_ = done.error();
      changed_.notify();
    }
  }

  database::reply<void> embed_next() {
    const auto batch = plan_.batches[next_++];
    const auto first = batch.data() - texts_.data();
    if (auto go_on = scope_.reached(embedded_, texts_.size()); !go_on) co_return go_on;
    const embedder::caller who{scope_.who().tenant(), scope_.deadline_ms(), scope_.traceparent(), use_};
    const auto digest = cache_ != nullptr ? digest_of(batch) : embedding_cache::digest();
    auto vectors = cache_ != nullptr ? cache_->find(who.tenant, scope_.request_key(), digest) : nullptr;
    if (!vectors) {
      const auto began_us = system_clock().steady_us();
      auto answer = co_await providers_.fetch(provider_, batch, who);
      if (!answer) co_return answer.error();
      const auto took_ms = (system_clock().steady_us() - began_us) / 1000;
      // In a context of its own, because the request's serves one job at a time.
      call_context decoding(scope_.who(), scope_.deadline_us());
      auto work = db_.compute(decoding, std::move(*answer));
      auto decoded = co_await std::move(work);
      if (!decoded) co_return decoded.error();
      adapt_window(took_ms);
      vectors = std::make_shared<const embedder::vectors>(std::move(*decoded));
      if (cache_ != nullptr) cache_->put(who.tenant, scope_.request_key(), digest, vectors);
    }
    std::ranges::copy(*vectors, vectors_.begin() + first);
    embedded_ += batch.size();
    co_return result<void>();
  }

  /// Slow start: the window doubles with each round of calls. At a provider that only queues them, so does the
  /// latency, and it has to stay below the timeout.
  void adapt_window(std::int64_t took_ms) {
    if (took_ms < plan_.timeout_ms / 3 && window_ < plan_.concurrency) ++window_;
    if (took_ms > plan_.timeout_ms / 2 && window_ > 1) --window_;
  }

  embedding_cache::digest digest_of(std::span<const std::string> batch) const {
    std::string bytes;
    byte_writer w(bytes);
    w.text(provider_);
    w.text(use_.prefix);
    w.fixed(static_cast<std::uint8_t>(use_.members));
    for (const auto& text : batch) w.text(text);
    return sha256(bytes);
  }

  database& db_;
  embedder& providers_;
  embedding_cache* const cache_;
  call_context& scope_;
  const std::string& provider_;
  const std::span<const std::string> texts_;
  const embedding_use& use_;
  const embedder::call_plan plan_;
  embedder::vectors vectors_;
  std::size_t next_ = 0, in_flight_ = 0, window_ = 1;  ///< in batches
  std::size_t embedded_ = 0;                           ///< texts
  std::optional<failure> failed_;
  async_event changed_;
};

}  // namespace

database::reply<embedder::vectors> database::embed_remotely(call_context& scope, const std::string& provider,
                                                            std::span<const std::string> texts,
                                                            const embedding_use& use, bool keep) {
  embedding_calls calls(*this, embeddings_, keep ? &kept_embeddings_ : nullptr, scope, provider, texts, use);
  co_return co_await calls.run();
}

database::reply<bool> database::has_outcome(call_context& scope) {
  if (scope.request_key().empty()) co_return false;
  const auto key =
      tenant_keyspace(scope.who()).request_record(request_id_of(scope.who().tenant(), scope.request_key()));
  const auto read = [this, &key] {
    std::string outcome;
    return node_.kv.get(kv_family::meta, key, outcome);
  };
  co_return co_await run_blocking(rt_, read);
}

}  // namespace waggle
