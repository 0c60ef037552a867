#pragma once
// Whether a tenant's embedding job is writing. The store has an entry a moment before searches do, so a reader that
// tells "ready" from the store waits for the write's answer. One writer; readers on any thread.
#include <atomic>
#include <cstdint>

namespace waggle::documents {

class step_marks {
 public:
  class writing {
   public:
    explicit writing(step_marks& marks) : marks_(marks) { ++marks_.count_; }
    ~writing() { ++marks_.count_; }
    writing(const writing&) = delete;
    writing& operator=(const writing&) = delete;

   private:
    step_marks& marks_;
  };

  std::uint64_t now() const { return count_; }
  /// Whether a write was under way at `mark`, and still is.
  bool is_open(std::uint64_t mark) const { return mark % 2 == 1 && count_ == mark; }

 private:
  std::atomic<std::uint64_t> count_ = 0;
};

}  // namespace waggle::documents
