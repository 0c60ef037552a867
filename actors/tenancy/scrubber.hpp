#pragma once
// Reads this node's data in the background, on a schedule or on request, and starts the repair of what fails its
// checksums (ADR 0091). Owned by the node; any thread.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <cstdint>
#include <mutex>
#include <string>
#include <vector>

#include "actors/client/tenant_grants.hpp"
#include "actors/protocol/groups.hpp"
#include "actors/protocol/services.hpp"
#include "actors/runtime/task_group.hpp"
#include "actors/tenancy/scrub_pacer.hpp"
#include "storage/kv/store_scrub.hpp"

namespace waggle {

class metric_registry;
class peer_rpc;

class scrubber {
 public:
  /// Its requests are those of the peer call `segments` that begin with this byte.
  static constexpr char call = 'S';

  struct parts {
    node_services& node;
    const group_set& groups;
    const tenant_grants& grants;
    tenant_directory_actor directory;
    metric_registry& metrics;
    peer_rpc* peers;                 ///< null on a single node
    std::int64_t interval_seconds;   ///< from the end of a pass to the next one; 0: only on request
    std::uint64_t bytes_per_second;  ///< of scheduled passes; 0: no limit
  };
  explicit scrubber(parts with);

  void start();
  void stop();
  /// The status of a member as JSON; 0 is this node. With `begin` it starts an unpaced pass, which replaces a scheduled
  /// one and follows a requested one.
  boost::asio::awaitable<result<std::string>> ask_member(std::uint64_t member, bool begin);
  boost::asio::awaitable<result<std::string>> answer(std::string request);

 private:
  enum class activity : std::uint8_t { idle, scheduled, requested };
  struct pass_result {
    std::uint64_t files = 0, bytes = 0, damaged = 0;
    std::vector<scrub_finding> findings;  ///< the first ones
    std::string error;
  };

  std::string status(bool begin);
  bool begin_if_due();
  task_group::task step();
  task_group::task scrub_tenant(tenant_id owner);
  result<void> scrub_database(std::optional<tenant_id> owner);
  store_scrub::observer observer();
  void note_finding(scrub_finding found);
  void note_error(const result<void>& outcome);
  /// So that a shard does not wait for its next request to replace a file that a read has found damaged.
  task_group::task reload_damaged();
  /// A load takes the rows of a damaged file from the store, and has it rebuilt. False if it fails.
  boost::asio::awaitable<bool> load_collection(tenant_id owner, collection_id id);

  const parts with_;
  scrub_pacer pacer_;
  pass_result current_;             ///< only the running pass uses it
  std::uint64_t damage_epoch_ = 0;  ///< only `reload_damaged` uses it
  std::atomic<std::uint64_t> bytes_total_{0}, damaged_total_{0}, finished_{0};
  std::atomic<std::int64_t> last_finished_s_{0};  ///< Unix time

  std::mutex mutex_;
  activity activity_ = activity::idle;
  std::int64_t due_us_ = 0;
  std::uint64_t awaited_ = 0;  ///< `finished_` after the last requested pass
  pass_result last_;
  const task_group tasks_{with_.node.rt, "scrub"};
};

}  // namespace waggle
