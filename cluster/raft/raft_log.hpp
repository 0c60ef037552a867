#pragma once
// The entries that a core holds in memory, and the configurations among and before them. C-raft tracks only their
// terms. Pure; owned by one raft_engine.
#include <cstdint>
#include <deque>
#include <map>
#include <vector>

#include "base/error.hpp"
#include "cluster/raft/log_window.hpp"
#include "cluster/raft/types.hpp"

namespace waggle {

/// corrupt_data unless the log is consistent. C-raft relies on that without checking it.
result<void> check_log(const raft_loaded_state& state);

class raft_log {
 public:
  struct configuration {
    std::uint64_t index = 0;  ///< of the entry that made it; 0: there is none
    std::vector<raft_member> members;
  };

  void load(raft_loaded_state state);
  void push(raft_record entry);
  void truncate_from(std::uint64_t index);
  /// Drops the entries up to and including `index`.
  void trim_to(std::uint64_t index);

  const log_window& window() const { return window_; }
  std::uint64_t first_index() const { return window_.first_index(); }
  std::uint64_t last_index() const { return window_.last_index(); }
  /// 0 when the entry is not held.
  std::uint64_t term_of(std::uint64_t index) const { return window_.term_of(index); }
  const raft_record& at(std::uint64_t index) const { return entries_[index - first_index()]; }

  const configuration& configuration_at(std::uint64_t index) const;
  /// The newest one counts, committed or not.
  const configuration& newest() const { return configurations_.rbegin()->second; }
  const raft_member* member(std::uint64_t id) const;
  bool is_voter(std::uint64_t id) const;
  std::vector<std::uint64_t> voters() const;

 private:
  log_window window_;
  std::deque<raft_record> entries_;
  std::map<std::uint64_t, configuration> configurations_{{0, {}}};
};

}  // namespace waggle
