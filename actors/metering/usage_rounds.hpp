#pragma once
// Supervises the usage reporters and starts their rounds: every interval, after a reporter's restart, and when the node
// stops. One scan of the stored accounts serves all groups and wakes no tenant. Gauge reports run between the rounds.
#include <mutex>
#include <vector>

#include "actors/metering/gauge_reports.hpp"
#include "actors/metering/usage_writer.hpp"
#include "actors/runtime/supervised.hpp"

namespace waggle {

class usage_rounds {
 public:
  usage_rounds(reporting_services with, usage_writer& writer, node_records& records);

  /// Does nothing without `hub.paths.report_usage`.
  result<void> start();
  /// One last round, ten seconds at most. Blocking, not on a worker.
  void stop();

 private:
  /// Gives each group a reporter, also one that was added since the last call. Returns how many there are.
  std::size_t start_reporters();
  task_group::task run();
  /// False if the scan or a reporter failed, so that some tenant was not tried.
  boost::asio::awaitable<bool> round();

  reporting_services with_;
  usage_writer& writer_;
  gauge_reports gauges_;
  std::vector<supervised<usage_reporter_actor>> reporters_;  ///< by group
  std::mutex growth_lock_;                                   ///< `reporters_` grows under it, and never reallocates
  bool stopped_ = false;
  std::atomic<bool> backlog_lost_{false};
  async_event restarted_;
  const task_group tasks_;
};

}  // namespace waggle
