#pragma once
// The node's audit log: takes records from any thread, writes them from one of its own. One sync serves all records that
// wait for it.
//
//   append_durably ─┐                       ┌─▶ audit_file: chain.file, records, chain.checkpoint; one write, one sync
//   append ─────────┴▶ queue ─▶ its thread ─┤
//                     (bounded)             └─▶ answers to those who wait
//
// A batch that could not be written is kept and tried again every second, together with what came since; until then
// `failing` holds. Owned by the node; destroy it (it writes what waits) before the io_contexts of those who wait.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <condition_variable>
#include <memory>
#include <mutex>
#include <thread>
#include <variant>
#include <vector>

#include "actors/runtime/completion.hpp"
#include "base/clock.hpp"
#include "metrics/metrics.hpp"
#include "storage/audit/audit_batch.hpp"
#include "storage/audit/audit_file.hpp"
#include "storage/kv/write_journal.hpp"

namespace waggle {

struct journaled_intent {
  std::uint64_t number = 0;
  journal_page_ptr page;  ///< null: there is no intent
};

class audit_log {
 public:
  /// Continues the chain in the directory, and recovers the intents in the store. IO_ERROR: see audit_file::open.
  static result<std::unique_ptr<audit_log>> open(audit_file_options options, kv_store& store, const clock& time, metric_registry& metrics);
  ~audit_log();

  /// Returns when the record is on disk; AUDIT_UNAVAILABLE when that failed. Await it at once: the record owns nothing.
  boost::asio::awaitable<result<void>> append_durably(const audit_record& record, journal_page_ptr page);
  /// The record is on disk within a second.
  void append(const audit_record& record);
  /// Adds a request's intent to the store's next log write. Pass its page with the request's record.
  journaled_intent journal(audit_record record);
  /// For a record whose intent is durable; it is written within 50 ms. False when the queue is full.
  bool append_journaled(const audit_record& record, journal_page_ptr page) { return enqueue(record, nullptr, std::move(page)); }
  /// Returns when those records are in the file, or cannot be written.
  boost::asio::awaitable<void> flush_journaled();
  /// The last attempt to write failed.
  bool failing() const { return failing_.load(std::memory_order_relaxed); }
  /// The last record that is on disk.
  chain_mark last() const;

 private:
  using waiter = owed_answer<std::monostate>;
  struct batch {
    audit_batch records;
    std::vector<waiter> waiting;
    std::vector<journal_page_ptr> pages;  ///< held until the records are synced
  };

  audit_log(audit_file_options options, const clock& time, metric_registry& metrics);
  bool enqueue(const audit_record& record, std::shared_ptr<answers<std::monostate>> waiting, journal_page_ptr page);
  result<void> recover(kv_store& store, const std::filesystem::path& directory);
  void serve();
  void take();
  void write();

  const clock& time_;
  metric_family& written_;
  counter_cell& failures_;
  gauge_cell& seq_;
  std::atomic<bool> failing_{false};
  std::shared_ptr<write_journal> journal_;
  std::atomic<std::size_t> unwritten_pages_{0};  ///< in `queue_` and `batch_`

  mutable std::mutex mutex_;
  chain_mark last_;
  std::condition_variable came_;
  batch queue_;
  std::uint64_t last_intent_ = 0;
  std::uint64_t lost_ = 0;  ///< records that found the queue full
  bool stopped_ = false;
  std::atomic<std::size_t> held_{0};  ///< records in `batch_`

  // The thread's own.
  audit_file file_;
  batch batch_;
  std::thread thread_;
};

}  // namespace waggle
