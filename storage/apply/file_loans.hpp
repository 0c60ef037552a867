#pragma once
// Lets an apply batch write references to the vectors in linked files instead of the vectors (ADR 0084). The files stay
// while it lives, so it must outlive the write of the batch. Private to storage/apply; one thread.
#include <cstdint>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "storage/apply/write_overlay.hpp"
#include "storage/kv/value_reference.hpp"
#include "storage/types.hpp"

namespace waggle {

class file_loans {
 public:
  /// What can stand at `to_key` for `whole`, whose vectors are those of the reference at `from_key`. None if their file
  /// cannot be lent.
  std::optional<std::string> refer(kv_store& kv, std::string_view from_key, const value_reference& stored,
                                   std::string_view to_key, std::string_view whole);

  /// Last before the batch is written: its versions of these points get the references of those that they replace, if
  /// the vectors are the same. After a failure, they stay whole.
  void keep_references(kv_store& kv, write_overlay& batch, const shard_key& shard, std::vector<std::string> ids);

 private:
  /// By the borrowing shard and the lender's number.
  std::map<std::pair<std::string, std::uint64_t>, std::shared_ptr<const std::uint64_t>> loans_;
};

}  // namespace waggle
