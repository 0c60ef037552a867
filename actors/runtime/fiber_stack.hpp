#pragma once
// A call stack that can be suspended, and reused for one function after another. It runs on one thread only.
#include <ucontext.h>

#include <functional>

namespace waggle {

class fiber_stack {
 public:
  /// Throws std::bad_alloc.
  fiber_stack();
  /// Does not unwind: the last function must have returned.
  ~fiber_stack();
  fiber_stack(const fiber_stack&) = delete;

  /// Sets the function that the next `resume` starts. It must not throw.
  void assign(std::function<void()> function) { function_ = std::move(function); }
  /// Runs the function until it returns (true) or calls `suspend` (false).
  bool resume();
  void suspend() { jump(inside_, outside_); }

 private:
  struct context {
    ucontext_t registers{};
    void* sanitizer_state = nullptr;
  };
  static void jump(context& from, context& to);
  static void enter() noexcept;

  void* memory_;
  context inside_, outside_;
  std::function<void()> function_;
};

}  // namespace waggle
