#pragma once
// The shard actors of one collection: loads them when the memory budget has room, makes their readers, and unloads them
// when no reader is left (ADR 0066). Owned by the collection actor, and called only from its handlers.
//
//   unloaded ─▶ estimating ─▶ awaiting_memory ─▶ loading ─▶ loaded ◀─▶ unloading ─▶ unloaded
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "actors/data/collection_reader.hpp"
#include "actors/data/shard_memory.hpp"
#include "actors/protocol/interfaces.hpp"
#include "actors/protocol/services.hpp"

namespace waggle {

class collection_shards {
 public:
  /// Called once, with null on success, unless the actor ends first.
  using continuation = std::function<void(const failure*)>;
  using verdict = std::function<void(const result<bool>&)>;

  collection_shards(collection_actor::pointer self, node_services& node, replication_group_actor group,
                    std::shared_ptr<const collection_record> record);

  /// With views if the shards are loaded. They stay loaded while it exists.
  std::shared_ptr<const collection_reader> make_reader() const;
  /// The same, but without views while an unload waits for the readers to end.
  std::shared_ptr<const collection_reader> make_yielding_reader() const;
  /// Calls `then` when `make_reader` has complete and current views. Where memory is what it waits for, QUEUE_FULL
  /// comes before `left_us` have passed.
  void load(const tenant_context& who, std::int64_t left_us, continuation then);
  /// For a write: segments are then built while data comes in, and the first search finds them.
  void preload(const tenant_context& who);
  void flush(const tenant_context& who, verdict then);
  void ask_at_rest(verdict then);

  shard_memory::usage memory_held() const;
  /// Counts as a use when the least recently used collections are chosen.
  void touch();
  /// Samples the number of points for the readers' history.
  void note_count();
  /// Has `recheck_memory` sent to the actor soon, unless one is on its way.
  void recheck_later();

  // The actor passes these messages on.
  void recheck();
  void estimated(std::uint64_t bytes);
  void reclaim(reclaim_memory::action what);
  void changed(std::shared_ptr<const collection_record> record, const std::shared_ptr<const catalog_change>& change);
  void on_exit();

 private:
  enum class residency : std::uint8_t { unloaded, estimating, awaiting_memory, loading, loaded, unloading, dropped };
  struct waiter {
    continuation then;
    std::int64_t refuse_at_us;
  };

  std::vector<shard_actor> spawn_all();
  void wake_all(continuation then);
  void tell_all(reclaim_memory::action what);
  void estimate();
  void try_load();
  void begin_load();
  /// Enters a state in which nobody waits.
  void settle(residency next, const failure* why);
  void expire_waiters();
  void try_unload();
  failure refusal() const;

  const collection_actor::pointer self_;
  node_services& node_;
  const replication_group_actor group_;
  std::shared_ptr<const collection_record> record_;
  std::optional<tenant_context> who_;  ///< set by the first load
  std::vector<std::optional<shard_actor>> actors_;
  std::vector<std::shared_ptr<const view_cell>> cells_;
  const std::shared_ptr<history_cell> history_ = std::make_shared<history_cell>();
  residency state_;
  std::int64_t state_until_us_ = 0;  ///< when a wait for memory, or for readers to end, is given up
  std::int64_t preload_from_us_ = 0;
  std::size_t asking_ = 0;  ///< wakes and flushes that the shards have not answered
  std::uint64_t load_bytes_ = 0;
  memory_charge reserved_;
  std::vector<waiter> waiters_;
  bool constrained_ = false;  ///< the budget has unloaded it, or has held up its load
  bool recheck_due_ = false;
};

}  // namespace waggle
