#pragma once
// The embeddings of one write. A replayed request gets none, and the tenant is metered for those that the write has
// stored (ADR 0087). Lives in the operation's coroutine.
#include <optional>
#include <string>
#include <vector>

#include "actors/operations/context.hpp"

namespace waggle::ops {

class text_write {
 public:
  explicit text_write(context& c) : c_(c) {}

  /// One vector per text. A replay gets placeholders, so the write must use `command`.
  reply<embedder::vectors> embed(const collection_record& record, const std::vector<std::string>& texts);
  reply<embedder::vectors> embed(const std::string& provider, std::size_t dimension, embedding_use use,
                                 const std::vector<std::string>& texts);
  /// The write's item at `place` has the embedding of a text of so many bytes.
  void meter(std::size_t place, std::size_t text_bytes);
  /// Call it after the last `embed` and `meter`.
  std::shared_ptr<write_command> command();
  void settle(const result<write_outcome>& done);

  /// A provider has embedded texts for this write, which is no replay.
  bool is_payable() const { return !is_replay_.value_or(true); }
  /// Instead of `meter`, for a write with a request id whose entries cannot carry that id. An empty entry pays for all
  /// texts, once for the id.
  reply<void> pay_ahead(const std::string& collection, embedded_sizes sizes);

 private:
  bool is_metered_by_apply() const;

  context& c_;
  std::optional<bool> is_replay_;  ///< known once a remote provider is needed
  embedded_sizes embedded_;        ///< until the command takes them
};

}  // namespace waggle::ops
