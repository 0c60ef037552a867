#pragma once
// Writes the records of a graph import in batches, one at a time, and keeps in a state file how far it has come.
// One thread at a time.
#include <chrono>
#include <cstdint>
#include <optional>
#include <string>

#include "tools/wagglectl/graph/graph_batch.hpp"
#include "tools/wagglectl/graph/graph_client.hpp"

namespace waggle::ctl {

/// Records are identified by a running digest, so a file may be repaired behind them, or come from a pipe.
struct graph_import_state {
  std::string run_id;  ///< part of every request id
  graph_counts done;
  std::string done_digest;
  std::uint64_t pending = 0;  ///< records of the request whose outcome is unknown
  std::string pending_digest;
  std::uint64_t count_before = 0;  ///< the graph's nodes or relationships before that request

  std::string to_json() const;
  /// None if the file does not exist.
  static outcome<std::optional<graph_import_state>> load(const std::string& path);
};

class graph_writer {
 public:
  graph_writer(console& io, graph_client& graph, std::string state_file, graph_import_state state,
               std::uint32_t batch_records, std::uint64_t total);

  /// The records that follow go into batches like this one. Sends what is left of those before.
  outcome<void> begin(graph_batch batch);
  /// Skips a record that an earlier run has written.
  outcome<void> add(const graph_record& record);
  /// Sends the last batch.
  outcome<void> finish();
  /// Ends the progress line, and saves or removes the state file.
  void close(bool finished);

  const graph_import_state& state() const { return state_; }
  std::uint64_t requests() const { return requests_; }
  std::uint64_t retries() const { return retries_; }
  const std::vector<std::string>& warnings() const { return warnings_; }

 private:
  outcome<void> flush();
  outcome<void> send(bool was_pending);
  outcome<void> resend(std::uint64_t count);
  outcome<void> ensure_id_constraint();
  outcome<std::uint64_t> count_in_graph();
  void show_progress();

  console& io_;
  graph_client& graph_;
  std::string state_file_;
  graph_import_state state_;
  std::uint32_t batch_records_;
  std::uint64_t total_;
  std::optional<graph_batch> batch_;
  std::uint64_t seen_ = 0;
  std::string digest_;  ///< of the records seen
  std::uint64_t requests_ = 0;
  std::uint64_t retries_ = 0;
  bool has_id_constraint_ = false;
  std::vector<std::string> warnings_;
  std::chrono::steady_clock::time_point progress_shown_ = std::chrono::steady_clock::now();
  bool line_open_ = false;
};

}  // namespace waggle::ctl
