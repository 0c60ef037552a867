#pragma once
// How much of the log stays: it is trimmed by bytes, and never past what the state machine holds. Pure; owned by one
// core.
#include <cstdint>
#include <optional>

#include "cluster/raft/raft_core.hpp"
#include "cluster/raft/raft_log.hpp"

namespace waggle {

class raft_retention {
 public:
  /// Both outlive it.
  raft_retention(const raft_options& options, const raft_log& log) : options_(options), log_(log) {}

  /// The log on disk begins after this command.
  void restore(std::uint64_t command) { restored_ = last_command_ = command; }
  void note_delivered(std::uint64_t command) { last_command_ = command; }
  void note_applied(std::uint64_t index);
  void forget(std::uint64_t index);

  /// corrupt_data when the log begins after what the state machine holds.
  result<void> check_applied() const;
  std::optional<std::uint64_t> applied() const { return applied_; }
  std::uint64_t last_command() const { return last_command_; }
  /// The state machine holds everything up to the result, given the last entry delivered.
  std::uint64_t held(std::uint64_t delivered) const;
  /// The last entry that a trim should drop; 0: none is due.
  std::uint64_t trim_index(std::uint64_t delivered) const;
  /// The log may take no more entries.
  bool is_full() const { return log_.window().bytes() > 2 * options_.log_memory_bytes_max; }

 private:
  const raft_options& options_;
  const raft_log& log_;
  std::optional<std::uint64_t> applied_;  ///< unknown until the owner says; nothing is trimmed before
  std::uint64_t restored_ = 0;
  std::uint64_t last_command_ = 0;
  std::uint64_t forget_to_ = 0;
};

}  // namespace waggle
