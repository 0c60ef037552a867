#pragma once
// The way to the shards of a collection that is spread over several replication groups (ADR 0046), for code that reads it as if it were here.
// Suspends the calling fiber, or blocks, until all have answered: never on a worker or the blocking pool, and never with a lock or
// thread-local scratch data in use (ADR 0064). Any thread.
#include <string>
#include <vector>

#include "base/error.hpp"
#include "base/ids.hpp"
#include "storage/types.hpp"

namespace waggle {

/// Who reads a question, and its answer.
enum class shard_topic : std::uint8_t {
  keys,     ///< storage/apply/collection_store
  rows,     ///< storage/shard/scatter
  summary,  ///< actors/data/collection_reader
  qdrant,   ///< actors/operations/shard_questions
  /// For a shard that has refused `rows` or `qdrant` with PRECONDITION_FAILED, because it has lost vectors. The question
  /// begins with that topic, and the answer with the number of such points.
  partial,
};

class shard_line {
 public:
  struct question {
    shard_id shard;
    std::string text;
  };
  explicit shard_line(std::uint32_t shards) : shards_(shards) {}
  virtual ~shard_line() = default;

  /// The collection, with shard 0, if the line serves searches.
  virtual shard_key collection() const { return {}; }
  /// All at once; the answers in their order, or the first failure. NO_QUORUM: nobody answers for a shard.
  virtual result<std::vector<std::string>> ask(shard_topic topic, std::vector<question> questions) const = 0;
  /// Each shard the same.
  result<std::vector<std::string>> ask_all(shard_topic topic, const std::string& text) const {
    std::vector<question> all;
    for (std::uint32_t s = 0; s < shards_; ++s) all.push_back({shard_id(s), text});
    return ask(topic, std::move(all));
  }

 private:
  const std::uint32_t shards_;
};

/// Thrown where a function that asks has no `result` to give; `database` catches it.
struct shards_failed {
  failure why;
};

}  // namespace waggle
