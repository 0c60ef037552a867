#pragma once
// Node-local bytes that become durable with the store's next log write, without a sync of their own (ADR 0088).
// Bytes that travel together form a page, which stays in the store for as long as anyone holds it.
// Shared by the store and the pages; any thread.
#include <atomic>
#include <chrono>
#include <condition_variable>
#include <cstdint>
#include <memory>
#include <mutex>
#include <set>
#include <string>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "storage/kv/kv_batch.hpp"

namespace waggle {

class kv_store;
class write_journal;

class journal_page {
 public:
  journal_page() = default;
  journal_page(const journal_page&) = delete;
  journal_page& operator=(const journal_page&) = delete;
  ~journal_page();

  /// A page may never become durable: the next log write can fail, or happen on another node.
  bool durable() const { return durable_.load(std::memory_order_acquire); }
  /// Only of a durable page.
  std::string_view bytes() const { return bytes_; }

 private:
  friend class write_journal;
  std::string bytes_;
  std::shared_ptr<write_journal> stored_by_;  ///< null until it has a number
  std::uint64_t number_ = 0;
  std::atomic<bool> durable_{false};
};
using journal_page_ptr = std::shared_ptr<const journal_page>;

class write_journal : public std::enable_shared_from_this<write_journal> {
 public:
  /// The pages that the previous process left, oldest first. Call it once, before the first `add`. Blocks.
  result<std::vector<journal_page_ptr>> load(const kv_store& store);
  /// Does not block.
  journal_page_ptr add(std::string_view bytes);
  /// Writes and syncs the batch, together with the open page and the deletion of released pages. Blocks.
  result<void> commit(kv_store& store, kv_batch& batch, std::uint64_t life);
  /// Deletes the pages that are stored now, except those that are still held after `timeout`. Blocks.
  result<void> drain(kv_store& store, std::chrono::milliseconds timeout);
  /// From now on, releasing a page leaves it in the store for the next process.
  void keep_pages() { keeps_pages_ = true; }

 private:
  friend class journal_page;
  void register_page(journal_page& page, std::uint64_t number);
  void release(std::uint64_t number);

  std::atomic<bool> keeps_pages_{false};
  std::mutex mutex_;
  std::condition_variable page_released_;
  std::weak_ptr<journal_page> open_;
  std::uint64_t last_number_ = 0;
  std::set<std::uint64_t> held_;
  std::vector<std::uint64_t> released_;
};

}  // namespace waggle
