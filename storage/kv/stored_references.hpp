#pragma once
// Reading point records as they are stored, without their vectors (ADR 0142).
#include <utility>

namespace waggle {

/// While it lives, this thread's reads return a reference (value_reference.hpp) instead of resolving it. A fiber must
/// not wait meanwhile.
class stored_references {
 public:
  stored_references() : before_(std::exchange(wanted_, true)) {}
  ~stored_references() { wanted_ = before_; }
  stored_references(const stored_references&) = delete;
  stored_references& operator=(const stored_references&) = delete;

  static bool wanted() { return wanted_; }

 private:
  static inline thread_local bool wanted_ = false;
  bool before_;
};

}  // namespace waggle
