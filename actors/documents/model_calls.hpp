#pragma once
// A job's calls to one collection's provider. They adapt to its speed, and single out the texts that it refuses or
// fails on. Lives in the job's coroutine.
#include <optional>
#include <span>
#include <string>
#include <vector>

#include "actors/client/database.hpp"
#include "actors/versions/version_plans.hpp"

namespace waggle::documents {

struct waiting_texts {
  std::vector<std::string> hashes, texts;
};

class model_calls {
 public:
  struct model {
    std::string provider;
    embedding_use use;
  };

  model_calls(database& db, const tenant_context& who, const std::atomic<bool>& stop)
      : db_(db), who_(who), stop_(stop) {}

  /// How many texts the next round is likely to get through.
  std::size_t appetite() const { return appetite_; }
  /// One round: embeds texts in their order for some seconds, or until the provider fails. `results` keeps what was
  /// done before a failure.
  database::reply<void> embed(const model& by, const waiting_texts& waiting, model_results& results);

  /// Whether the provider works, asked with a harmless text.
  database::reply<void> probe(const model& by);

 private:
  struct round;
  boost::asio::awaitable<void> run_lane(round& now);
  /// Halves a batch that fails while the provider works.
  database::reply<void> embed_batch(round& now, std::size_t first, std::size_t count);
  database::reply<embedder::vectors> call(round& now, std::span<const std::string> texts);
  database::reply<embedder::vectors> send(const model& by, std::span<const std::string> texts);
  void adapt(const round& done);

  database& db_;
  const tenant_context who_;
  const std::atomic<bool>& stop_;
  std::size_t lanes_ = 1, texts_per_call_ = 8, appetite_ = 64;
};

}  // namespace waggle::documents
