#pragma once
// The scheduling classes of all work that does not run on a worker (ADR 0120). Values.
#include <cstddef>
#include <cstdint>

namespace waggle {

enum class work_class : std::uint8_t {
  // In the foreground, with the workers' share of a core:
  log,    ///< writes and syncs of Raft logs
  apply,  ///< the state machines
  read,   ///< short calls that may block
  query,  ///< computations of a request that are too long for a worker
  // With a third of that share:
  bulk,  ///< large requests and responses, rehearsals, loads and segment transfers
  // With a tenth:
  maintenance,  ///< bounded steps of jobs and services
  build,
  backup,  ///< whole files, and whatever else sleeps to keep its pace
};
inline constexpr std::size_t work_class_count = 8;

/// So many backups run at once, beside a few of tenants that have none running.
inline constexpr std::size_t backup_slots = 4;

}  // namespace waggle
