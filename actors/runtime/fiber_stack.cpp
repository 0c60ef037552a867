#include "actors/runtime/fiber_stack.hpp"

#include <sys/mman.h>

#include <new>

#ifdef __SANITIZE_THREAD__
#include <sanitizer/tsan_interface.h>
#endif

namespace waggle {
namespace {
/// As large as a thread's. Only the pages that are touched take memory.
constexpr std::size_t stack_bytes = 8U << 20, stack_guard_bytes = 64U << 10;
thread_local fiber_stack* resumed_stack = nullptr;  ///< makecontext cannot pass a pointer
}  // namespace

fiber_stack::fiber_stack()
    : memory_(mmap(nullptr, stack_bytes, PROT_READ | PROT_WRITE, MAP_PRIVATE | MAP_ANONYMOUS | MAP_STACK, -1, 0)) {
  if (memory_ == MAP_FAILED) throw std::bad_alloc();
  madvise(memory_, stack_bytes, MADV_NOHUGEPAGE);
  if (mprotect(memory_, stack_guard_bytes, PROT_NONE) != 0 || getcontext(&inside_.registers) != 0) {
    munmap(memory_, stack_bytes);
    throw std::bad_alloc();
  }
  inside_.registers.uc_stack.ss_sp = memory_;
  inside_.registers.uc_stack.ss_size = stack_bytes;
  makecontext(&inside_.registers, &enter, 0);
#ifdef __SANITIZE_THREAD__
  inside_.sanitizer_state = __tsan_create_fiber(0);
  outside_.sanitizer_state = __tsan_get_current_fiber();
#endif
}

fiber_stack::~fiber_stack() {
#ifdef __SANITIZE_THREAD__
  __tsan_destroy_fiber(inside_.sanitizer_state);
#endif
  munmap(memory_, stack_bytes);
}

void fiber_stack::jump(context& from, context& to) {
#ifdef __SANITIZE_THREAD__
  __tsan_switch_to_fiber(to.sanitizer_state, 0);
#endif
  swapcontext(&from.registers, &to.registers);
}

void fiber_stack::enter() noexcept {
  for (auto& self = *resumed_stack;; self.suspend()) {
    self.function_();
    self.function_ = nullptr;
  }
}

bool fiber_stack::resume() {
  resumed_stack = this;
  jump(outside_, inside_);
  return !function_;
}

}  // namespace waggle
