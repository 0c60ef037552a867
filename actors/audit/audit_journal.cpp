// The audit log's use of the store's journal (ADR 0088).
#include <algorithm>

#include "actors/audit/audit_log.hpp"
#include "base/log.hpp"
#include "storage/audit/audit_intent.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {

/// Before the thread starts. It only queues records, so that a node also starts on a full disk.
result<void> audit_log::recover(kv_store& store, const std::filesystem::path& directory) {
  journal_ = store.journal().shared_from_this();
  auto pages = journal_->load(store);
  if (!pages) return pages.error();
  const auto fail = [this](const failure& why) {
    journal_->keep_pages();
    return why;
  };
  std::vector<audit_intent> intents;
  for (const auto& page : *pages) {
    const auto decoded = decode_audit_intents(page->bytes());
    if (!decoded) return fail(decoded.error());
    intents.insert(intents.end(), decoded->begin(), decoded->end());
  }
  const auto recorded = find_recorded_intents(directory, intents);
  if (!recorded) return fail(recorded.error());
  // After another crash these lines are read again, and must not be taken for the records of new intents.
  for (const auto number : *recorded) last_intent_ = std::max(last_intent_, number);
  for (const auto& intent : intents) {
    last_intent_ = std::max(last_intent_, intent.record.intent);
    if (!recorded->contains(intent.record.intent)) queue_.records.add(intent.record);
  }
  if (queue_.records.empty()) return {};
  log_event(log_level::warn, "audit", "records recovered without their outcome", {{"records", queue_.records.size()}});
  queue_.pages = std::move(*pages);
  unwritten_pages_ = queue_.pages.size();
  return {};
}

journaled_intent audit_log::journal(audit_record record) {
  thread_local std::string bytes;
  bytes.clear();
  {
    const std::lock_guard lock(mutex_);
    record.intent = ++last_intent_;
    encode_audit_intent(bytes, {record, last_.file, last_.end});
  }
  return {record.intent, journal_->add(bytes)};
}

boost::asio::awaitable<void> audit_log::flush_journaled() {
  if (unwritten_pages_ == 0 || failing()) co_return;
  const auto waiting = std::make_shared<answers<std::monostate>>(1);
  {
    const std::lock_guard lock(mutex_);
    if (stopped_) co_return;
    queue_.waiting.emplace_back(waiting, 0, ec::audit_unavailable);
  }
  came_.notify_one();
  if (!waiting->ready()) co_await completion::wait(waiting, completion::no_deadline);
}

}  // namespace waggle
