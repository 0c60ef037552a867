#pragma once
// Facts about the running node that routes report. Set up by `waggled` before the server starts; any thread reads.
#include <unistd.h>

#include <atomic>
#include <cstdint>
#include <fstream>
#include <functional>
#include <string>
#include <string_view>

#include "base/clock.hpp"

namespace waggle {
class archive_access;
class membership;
}

namespace waggle::rest {

class node_state {
 public:
  std::string version;
  std::string node_id;
  std::int64_t started_steady_us = 0;
  std::atomic<bool> ready{false};      ///< recovered, and not removed from its cluster
  std::atomic<bool> draining{false};
  std::function<bool()> has_leader = [] { return true; };
  /// False while a replication group is stalled.
  std::function<bool()> applies_writes = [] { return true; };
  /// What the readiness probes answer.
  bool takes_requests() const { return ready && !draining && has_leader() && applies_writes(); }
  /// "" when the store is fine, else why it is degraded (a full disk, a failed write).
  std::function<std::string()> store_fault = [] { return std::string(); };
  /// True while uploads to the S3 bucket of backups, or deletes from it, fail.
  std::function<bool()> bucket_failing = [] { return false; };

  /// connected, disconnected, or disabled in standalone mode.
  std::function<std::string()> hub_connection = [] { return std::string("disabled"); };
  /// paths, sdk, or unknown.
  std::function<std::string()> hub_protocol_name = [] { return std::string("unknown"); };
  /// "" unless HiveHub seems to speak another protocol, or rejects the service key.
  std::function<std::string()> hub_fault = [] { return std::string(); };
  /// "" unless usage is rejected or overdue. It names tenants, so it is for operators only.
  std::function<std::string()> usage_fault = [] { return std::string(); };
  /// "" unless the OAuth issuer's keys cannot be fetched.
  std::function<std::string()> oauth_fault = [] { return std::string(); };

  /// "" unless the archive is behind or belongs to another cluster, or a tenant could not be restored from it.
  std::function<std::string()> archive_fault = [] { return std::string(); };

  archive_access* archive = nullptr;
  const membership* members = nullptr;  ///< none on a single node

  /// Resident memory of the process, from the kernel; 0 when it doesn't say.
  std::uint64_t resident_bytes() const {
    std::ifstream in("/proc/self/statm");
    std::uint64_t pages = 0, resident = 0;
    in >> pages >> resident;
    return resident * static_cast<std::uint64_t>(sysconf(_SC_PAGESIZE));
  }
  std::uint64_t uptime_seconds() const {
    return static_cast<std::uint64_t>((system_clock().steady_us() - started_steady_us) / 1'000'000);
  }
};

/// leader, follower, or standalone.
std::string_view role_of(const node_state& node);

}  // namespace waggle::rest
