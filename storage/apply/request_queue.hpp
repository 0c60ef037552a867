#pragma once
// One tenant's request ids in the order of their writes, so that they expire by time and within the tenant's own bound
// (ADR 0087). An object serves one log entry, on the state machine's thread. It uses point reads only, and writes
// nothing before `push` or `save`.
#include <cstdint>
#include <string>
#include <vector>

#include "storage/apply/fwd.hpp"
#include "storage/log/operation.hpp"

namespace waggle {

/// The key of the outcome that `group` keeps of a request.
std::string outcome_key(group_id group, const tenant_id& owner, const request_id& id);

class request_queue {
 public:
  request_queue(write_overlay& store, group_id group, const log_entry& entry, log_index index);

  /// Reads the queue, moves its clock to the entry's time and finds the ids that have expired.
  result<void> load();
  bool is_full() const { return bytes_ >= entry_.retention.bytes_max; }
  /// Whether this is every `n`-th id of a queue that is older than the retention.
  bool is_mature_at_every(std::uint64_t n) const { return clock_ms_ >= entry_.retention.ms() && next_ % n == 0; }
  /// Stores the entry's encoded outcome, and saves.
  void push(std::string outcome);
  void save();

 private:
  result<void> expire();
  bool may_expire_first() const;
  std::string item_key(std::uint64_t number) const;

  write_overlay& store_;
  const group_id group_;
  const log_entry& entry_;
  const log_index index_;
  const std::string key_;
  std::vector<std::string> expired_keys_;

  // The stored record.
  std::uint64_t first_ = 0, next_ = 0, bytes_ = 0;
  std::int64_t clock_ms_ = 0;  ///< begins at 0, and follows the entries' times in bounded steps
  std::int64_t last_time_ms_ = 0;
  std::int64_t first_clock_ms_ = 0;  ///< of the item that was read last, which spares most entries that read
  std::uint64_t first_index_ = 0;    ///< likewise
};

}  // namespace waggle
