#pragma once
// A tenant's past, as history.hpp keeps it, read from one snapshot of the store. Positions are those of the tenant's ledger. Blocking; any thread.
#include <optional>
#include <vector>

#include "storage/apply/collection_record.hpp"
#include "storage/apply/history.hpp"
#include "storage/kv/fwd.hpp"

namespace waggle {

class history_reader {
 public:
  /// `at`: null reads what is there now.
  static result<history_reader> open(const kv_store& kv, const kv_snapshot* at, const tenant_id& owner);

  const kept_history& kept() const { return kept_; }
  /// Of the newest state.
  std::uint64_t position() const { return position_; }
  /// The state at that position can be read.
  bool reaches(std::uint64_t position) const { return kept_.window_ms != 0 && position >= kept_.since && position <= position_; }

  /// What there was at a position, whatever became of it.
  struct collection {
    collection_record record;
    std::vector<seq_no> last;  ///< version of each of its shards
  };
  result<std::vector<collection>> collections(std::uint64_t position) const;

  struct mark {
    std::uint64_t position = 0;
    std::int64_t time_ms = 0;
    bool operator==(const mark&) const = default;
  };
  /// The last change up to a time, or to a position; where the history begins, if there was none since.
  result<mark> find_time(std::int64_t time_ms) const;
  result<mark> find_position(std::uint64_t position) const;
  /// Some changes, at equal distances; the oldest first.
  result<std::vector<mark>> marks(std::size_t count_max) const;

 private:
  history_reader(const kv_store& kv, const kv_snapshot* at, const tenant_id& owner) : kv_(&kv), at_(at), owner_(owner) {}
  result<mark> change(std::uint64_t number) const;
  /// The last change that `is_before` says yes to, as to all before it.
  template <class Before>
  result<mark> find(Before is_before) const;
  result<seq_no> last_seq(collection_id collection, shard_id shard, std::uint64_t position) const;

  const kv_store* kv_;
  const kv_snapshot* at_;
  tenant_id owner_;
  kept_history kept_;
  std::uint64_t position_ = 0;
};

}  // namespace waggle
