#include "actors/audit/audit_log.hpp"

#include <pthread.h>

#include <chrono>
#include <utility>

#include "base/limits.hpp"
#include "base/log.hpp"

namespace waggle {
namespace {
/// How long a record may wait for others.
constexpr std::chrono::milliseconds gather_time(500);
/// The least time between two syncs for journaled records. A crash loses the outcomes of that time.
constexpr std::chrono::milliseconds journaled_interval(50);
constexpr std::chrono::milliseconds retry_time(1000);
/// How often the file may have something to say about itself.
constexpr std::chrono::seconds idle_time(60);
/// So many are written without waiting for more.
constexpr std::size_t gather_records = 4096;
}  // namespace

result<std::unique_ptr<audit_log>> audit_log::open(audit_file_options options, kv_store& store, const clock& time,
                                                   metric_registry& metrics) {
  const auto directory = options.directory;
  std::unique_ptr<audit_log> log(new audit_log(std::move(options), time, metrics));
  if (auto opened = log->file_.open(); !opened) return opened.error();
  if (auto recovered = log->recover(store, directory); !recovered) return recovered.error();
  log->seq_.set(static_cast<double>(log->file_.head().seq));
  log->last_ = log->file_.last();
  log->thread_ = std::thread([log = log.get()] { log->serve(); });
  pthread_setname_np(log->thread_.native_handle(), "audit");
  return log;
}

audit_log::audit_log(audit_file_options options, const clock& time, metric_registry& metrics)
    : time_(time),
      written_(metrics.family(metric_kind::counter, "waggle_audit_records_total", "Records in the audit log", {"event"})),
      failures_(metrics.counter("waggle_audit_write_failures_total", "Failed audit log writes, and the records lost in them")),
      seq_(metrics.gauge("waggle_audit_chain_seq", "Sequence number of the last audit record")),
      file_(std::move(options)) {}

audit_log::~audit_log() {
  if (!thread_.joinable()) return;
  {
    const std::lock_guard lock(mutex_);
    stopped_ = true;
  }
  came_.notify_one();
  thread_.join();
}

boost::asio::awaitable<result<void>> audit_log::append_durably(const audit_record& record, journal_page_ptr page) {
  auto waiting = std::make_shared<answers<std::monostate>>(1);
  // The record is written when that is possible again; nobody waits for it.
  const bool known_to_fail = failing();
  if (!enqueue(record, known_to_fail ? nullptr : waiting, std::move(page)) || known_to_fail)
    co_return failure(ec::audit_unavailable);
  if (!waiting->ready()) co_await completion::wait(waiting, completion::no_deadline);
  auto done = waiting->take_one(ec::audit_unavailable);
  if (!done) co_return done.error();
  co_return result<void>();
}

void audit_log::append(const audit_record& record) { enqueue(record, nullptr, nullptr); }

chain_mark audit_log::last() const {
  const std::lock_guard lock(mutex_);
  return last_;
}

/// False when the queue is full or closed.
bool audit_log::enqueue(const audit_record& record, std::shared_ptr<answers<std::monostate>> waiting, journal_page_ptr page) {
  bool wake = false;
  {
    const std::lock_guard lock(mutex_);
    if (stopped_ || queue_.records.size() + held_.load() >= limits::audit_records_waiting_max) {
      ++lost_;
      failures_.add();
      return false;
    }
    wake = queue_.records.empty() || queue_.records.size() + 1 == gather_records || (waiting && queue_.waiting.empty());
    queue_.records.add(record);
    if (page && (queue_.pages.empty() || queue_.pages.back() != page)) {
      wake = wake || queue_.pages.empty();
      queue_.pages.push_back(std::move(page));
      ++unwritten_pages_;
    }
    if (waiting) queue_.waiting.emplace_back(std::move(waiting), 0, ec::audit_unavailable);
  }
  if (wake) came_.notify_one();
  return true;
}

void audit_log::serve() {
  for (bool last = false; !last;) {
    {
      std::unique_lock lock(mutex_);
      last_ = file_.last();
      const auto any = [this] { return stopped_ || !queue_.records.empty() || !queue_.waiting.empty(); };
      const auto pressing = [this] {
        return stopped_ || (!failing() && (!queue_.waiting.empty() || queue_.records.size() >= gather_records));
      };
      const auto journaled = [&] { return pressing() || (!failing() && !queue_.pages.empty()); };
      const auto next_sync = std::chrono::steady_clock::now() + journaled_interval;
      if (!failing()) came_.wait_for(lock, idle_time, any);
      if (failing() || any()) came_.wait_for(lock, failing() ? retry_time : gather_time, journaled);
      came_.wait_until(lock, next_sync, pressing);
      last = stopped_;
      take();
    }
    write();
  }
  if (const auto closed = file_.close(time_.unix_ms()); !closed)
    log_event(log_level::error, "audit", "the last checkpoint can't be written", {{"why", closed.error().log_text}});
}

/// Under the lock: what waits goes behind what could not be written.
void audit_log::take() {
  if (batch_.records.empty())
    std::swap(batch_.records, queue_.records);
  else
    for (const auto& record : queue_.records.all()) batch_.records.add(record);
  queue_.records.clear();
  batch_.waiting.swap(queue_.waiting);
  for (auto& page : queue_.pages) batch_.pages.push_back(std::move(page));
  queue_.pages.clear();
  if (lost_ > 0 && !batch_.records.empty()) {
    audit_record lost;
    lost.unix_ms = time_.unix_ms();
    lost.event = "chain.lost";
    lost.count = std::exchange(lost_, 0);
    batch_.records.add(lost);
  }
  held_ = batch_.records.size();
}

void audit_log::write() {
  const auto done = file_.append(batch_.records.all(), time_.unix_ms());
  if (done) {
    seq_.set(static_cast<double>(file_.head().seq));
    std::string_view event;
    for (counter_cell* cell = nullptr; const auto& record : batch_.records.all()) {
      if (!cell || record.event != event) cell = &written_.counter({event = record.event});
      cell->add();
    }
    if (failing_.exchange(false)) log_event(log_level::info, "audit", "the audit log is written again");
    for (auto& waiting : batch_.waiting) waiting.give(std::monostate());
    batch_.records.clear();
    unwritten_pages_ -= batch_.pages.size();
    batch_.pages.clear();
    held_ = 0;
  } else {
    failures_.add();
    if (!failing_.exchange(true))
      log_event(log_level::error, "audit", "the audit log can't be written", {{"why", done.error().log_text}});
    for (auto& waiting : batch_.waiting) waiting.give(failure(ec::audit_unavailable));
  }
  batch_.waiting.clear();
}

}  // namespace waggle
