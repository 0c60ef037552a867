#pragma once
// One replica of the model: the product's Raft core, the model's state, and the upkeep of its files.
#include <functional>

#include "cluster/raft/raft_core.hpp"
#include "oracle.hpp"
#include "run.hpp"
#include "tests/sim/timeline.hpp"
#include "tests/unit/raft/memory_storage.hpp"

namespace waggle::sim::manifests {

class node;

/// What the nodes of a run share.
struct cluster {
  timeline time;
  mutant with;
  tally& events;
  oracle truth = {};
  std::map<std::uint64_t, std::unique_ptr<node>> nodes = {};
  std::set<std::pair<std::uint64_t, std::uint64_t>> cuts = {};
  int loss_percent = 0;
  int flip_percent = 0;  ///< of the files that are built or fetched

  /// Delivers late, or never.
  void send(std::uint64_t from, std::uint64_t to, std::function<void(node&)> what);
  node& any();
};

class node final : private raft_transport, private clock {
 public:
  /// Without `first_voters` it waits to be added.
  node(cluster& in, std::uint64_t id, std::vector<raft_member> first_voters);

  void start();
  void die(bool without_power);
  bool alive() const { return core_ != nullptr; }
  /// It applies entries meanwhile, but neither builds nor fetches a file.
  void stall_upkeep(std::int64_t us) { stalled_until_us_ = in_.time.now_us() + us; }

  std::uint64_t id() const { return id_; }
  raft_core& core() { return *core_; }
  const state& applied() const { return state_; }
  part_store& parts() { return parts_; }
  /// It has lost a file, or came by a snapshot transfer whose sender had. Until it is repaired, its reads may fail.
  void mark_degraded() { degraded_ = synced_degraded_ = true; }
  /// Throws a violation unless every read gives what the oracle has at this replica's index.
  void check();

 private:
  struct snapshot {
    std::uint64_t sender;
    raft_snapshot_descriptor descriptor;
    state copy;
    recipes pending;
  };
  struct incoming {
    std::shared_ptr<const snapshot> what;
    std::int64_t until_us;
    std::set<part> lost;  ///< on the sender
  };

  std::int64_t unix_ms() const override { return in_.time.now_us() / 1000; }
  std::int64_t steady_us() const override { return 1'000'000 + in_.time.now_us(); }
  void send(std::uint64_t peer, std::string message) override;

  /// Never after a crash.
  void later(std::int64_t us, std::function<void()> what);
  void every(std::int64_t low_us, std::int64_t high_us, void (node::*step)());
  void tick();
  void write_log();
  void apply_entry(std::uint64_t index, std::string_view bytes);
  void sync_store();

  // upkeep.cpp
  void keep_up();
  void scrub();
  void obtain_part();
  void fetch(const part& wanted, std::uint64_t from);
  void write_file(const part& which, column rows);
  void collect_garbage();

  // transfer.cpp
  void offer_snapshot(std::uint64_t peer);
  void receive_snapshot(std::shared_ptr<const snapshot> offered);
  std::set<part> incoming_parts() const;
  void continue_transfer();
  void install_snapshot();

  cluster& in_;
  const std::uint64_t id_;
  const std::vector<raft_member> first_voters_;
  test::memory_storage log_;
  std::unique_ptr<raft_core> core_;
  std::uint64_t life_ = 0;
  std::int64_t stalled_until_us_ = 0;
  state state_, synced_state_;
  part_store parts_;
  recipes synced_recipes_;
  bool store_is_synced_ = true, degraded_ = false, synced_degraded_ = false;
  std::map<part, std::int64_t> pinned_until_us_;  ///< for the snapshots that it has sent
  std::map<std::uint64_t, std::int64_t> offered_us_;
  std::optional<incoming> incoming_;
};

}  // namespace waggle::sim::manifests
