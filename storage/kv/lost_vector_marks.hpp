#pragma once
// Reading the points whose vectors are lost. The store returns such a value behind a mark, with zeros for what is lost.
// No point record begins with the mark, so code that does not expect it fails to decode the value.
#include <string_view>
#include <utility>

namespace waggle {

/// While it lives, this thread's reads mark such values instead of failing. A fiber must not wait meanwhile.
class lost_vector_marks {
 public:
  static constexpr char mark = '\xfe';

  explicit lost_vector_marks(bool on = true) : before_(std::exchange(wanted_, on)) {}
  ~lost_vector_marks() { wanted_ = before_; }
  lost_vector_marks(const lost_vector_marks&) = delete;
  lost_vector_marks& operator=(const lost_vector_marks&) = delete;

  static bool wanted() { return wanted_; }
  /// False if the point's value has no mark.
  static bool remove(std::string_view& value) {
    if (!value.starts_with(mark)) return false;
    value.remove_prefix(1);
    return true;
  }

 private:
  static inline thread_local bool wanted_ = false;
  bool before_;
};

}  // namespace waggle
