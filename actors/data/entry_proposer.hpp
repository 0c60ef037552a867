#pragma once
// Takes a collection's log entries to its group: at once, after encoding on a pool, or in stages (ADR 0119).
// Owned by the collection actor, and called only from its handlers. So are the callbacks.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/services.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/staged_writer.hpp"

namespace waggle {

class entry_proposer {
 public:
  /// `record` is the actor's own, which follows the catalog.
  entry_proposer(collection_actor::pointer self, node_services& node, replication_group_actor group,
                 const std::shared_ptr<const collection_record>& record)
      : self_(self), node_(node), group_(std::move(group)), record_(record) {}

  /// Sets `replaced_chunks` where it could matter, for which it reads the store. Otherwise `then` runs at once.
  void count_replaced_chunks(const tenant_context& who, const std::shared_ptr<write_command>& command,
                             const std::function<void()>& then);
  bool needs_staging(const write_command& command) const;
  /// While this node's staged write runs, other writes of points wait.
  bool is_staging() const { return is_staging_; }
  /// Whether an entry is being encoded, which a later one would overtake.
  bool is_encoding() const { return encoding_ > 0; }

  /// `entry` is empty if it could not be encoded.
  void send(std::string entry, bool grows, const write_answer& then);
  void encode_and_send(log_entry entry, bool grows, write_answer then);
  void stage(log_entry entry, bool grows, write_answer then);
  /// Takes the remaining steps of the collection's committed task.
  void finish_task(write_answer then);
  /// Finishes a staged write whose node has failed, or ends its lock. It looks again while `is_awaited`.
  void watch_lock(std::function<bool()> is_awaited);

 private:
  bool has_staged_write() const;
  /// False if neither will be called.
  bool run_in(work_class where, std::function<void()> work, std::function<void()> done);
  staging_host host();

  collection_actor::pointer self_;
  node_services& node_;
  replication_group_actor group_;
  const std::shared_ptr<const collection_record>& record_;
  bool is_staging_ = false;
  bool watches_lock_ = false;
  std::uint64_t staged_answers_ = 0;  ///< while it grows, this node is at work on the lock
  std::size_t encoding_ = 0;
};

}  // namespace waggle
