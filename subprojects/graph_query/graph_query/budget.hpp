#pragma once
// Bounds the memory and the work of the statement that this thread compiles or runs. Its deadline is the thread's
// `work_limit`, which the budget polls. Per thread; without a budget nothing is counted.
#include <cstddef>
#include <cstdint>
#include <functional>

namespace waggle::graph_query {

struct budget_limits {
  std::size_t memory_bytes = std::size_t{256} << 20;
  /// A step is about one row, one list element or 64 bytes of text. Unlike a deadline, this limit is repeatable.
  std::uint64_t steps = UINT64_MAX;
  /// Called every so many steps, for limits of the caller's own. It may throw, and outlives the budget.
  const std::function<void()>* watch = nullptr;
};

class budget {
 public:
  explicit budget(const budget_limits& limits);
  ~budget();
  budget(const budget&) = delete;
  budget& operator=(const budget&) = delete;

  /// Every loop whose length depends on data calls this. Throws `work_stopped` past the deadline.
  static void spend(std::uint64_t steps = 1) {
    if (!active) return;
    active->steps_ += steps;
    if (active->steps_ >= active->next_poll_) active->poll();
  }
  static void spend_on_bytes(std::size_t bytes) { spend(1 + bytes / 64); }

  /// Fails unless so many more bytes fit. Call it before an allocation whose size the user chooses.
  static void require(std::size_t bytes);
  static bool fits(std::size_t bytes) { return !active || bytes <= active->limits_.memory_bytes - active->bytes_; }
  static void charge(std::size_t bytes);
  static void release(std::size_t bytes) noexcept;
  /// Fails if a value would not fit once the parts that it shares are written out.
  static void check_weight(std::size_t bytes);

  /// What the thread's statement holds now.
  static std::size_t bytes_in_use() { return active ? active->bytes_ : 0; }

  std::uint64_t steps() const { return steps_; }
  std::size_t peak_bytes() const { return peak_bytes_; }

 private:
  void poll();

  inline static thread_local constinit budget* active = nullptr;
  budget* outer_;
  budget_limits limits_;
  std::uint64_t steps_ = 0;
  std::uint64_t next_poll_ = 0;
  std::size_t bytes_ = 0;
  std::size_t peak_bytes_ = 0;
};

/// The memory of a buffer, charged to the budget until the buffer is gone.
class reservation {
 public:
  reservation() = default;
  ~reservation() { clear(); }
  reservation(const reservation&) = delete;
  reservation& operator=(const reservation&) = delete;

  void add(std::size_t bytes) {
    budget::charge(bytes);
    bytes_ += bytes;
  }
  void grow_to(std::size_t bytes) {
    if (bytes > bytes_) add(bytes - bytes_);
  }
  void clear() noexcept {
    budget::release(bytes_);
    bytes_ = 0;
  }

 private:
  std::size_t bytes_ = 0;
};

}  // namespace waggle::graph_query
