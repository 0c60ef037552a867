#pragma once
// The keys of one collection, wherever its shards are: in this node's store, behind a line (ADR 0046), or in a bucket (ADR 0123).
// They are named as if all were here.
// Blocking, and with a line as that says. Any thread.
#include <memory>
#include <optional>
#include <span>
#include <vector>

#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"
#include "storage/kv/fwd.hpp"
#include "storage/kv/kv_batch.hpp"
#include "storage/shard_line.hpp"

namespace waggle {

class collection_store {
 public:
  /// `at`: of this node's store; null: as it is now. Without a `line`, reading one that is spread is an INTERNAL_ERROR.
  collection_store(const kv_store& kv, const kv_snapshot* at, const collection_record& of, std::shared_ptr<const shard_line> line = nullptr)
      : kv_(&kv), at_(at), is_spread_(of.spread.has_value()), line_(std::move(line)) {}

  /// The same store, which marks the points whose vectors are lost instead of failing (lost_vector_marks.hpp).
  collection_store marking_lost(bool on = true) const {
    auto copy = *this;
    copy.marks_lost_ = on;
    return copy;
  }

  /// As many keys are worth asking for at once.
  static constexpr std::size_t keys_at_once = 128;
  using value = std::optional<std::string>;
  /// Of the family `points`.
  result<value> get(const std::string& key) const;
  result<std::vector<value>> get(std::span<const std::string> keys) const;
  /// Of one shard. `bytes`: about how much `visit` will want, if that is known.
  result<void> scan(kv_family family, const std::string& begin, const std::string& end, kv_visitor visit, std::size_t bytes = 0) const;

  /// The other end of the line: for the shard that is `collection` of `annex`, and nothing beside it. BAD_REQUEST.
  static result<std::string> answer(const kv_store& kv, const kv_snapshot* at, const tenant_id& annex, collection_id collection, std::string_view question);

 private:
  result<value> get_stored(const std::string& key) const;
  result<std::vector<std::string>> ask(std::vector<shard_line::question> questions) const;
  const kv_store* kv_;
  const kv_snapshot* at_;
  bool is_spread_;
  bool marks_lost_ = false;
  std::shared_ptr<const shard_line> line_;
};

}  // namespace waggle
