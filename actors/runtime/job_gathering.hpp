#pragma once
// Whether a worker runs a session's job at once, or reads its other sockets first (ADR 0044). Requests that are read, searched and answered
// side by side find their code in the processor's caches, and their client awake. Pure; its worker's thread.
#include <cstddef>
#include <utility>

namespace waggle {

class job_gathering {
 public:
  static constexpr std::size_t jobs_max = 32;          ///< in one round
  static constexpr std::size_t lonely_rounds_max = 4;  ///< in a row; from then on jobs run at once
  static constexpr std::size_t try_every = 16;         ///< nothing else tells whether sockets are ready

  /// A session has a job. True: it waits for the end of the round.
  bool puts_off() {
    const bool worth_it = lonely_rounds_ < lonely_rounds_max || waiting_ > 0 || ++run_at_once_ % try_every == 0;
    if (!worth_it || waiting_ == jobs_max) return false;
    ++waiting_;
    return true;
  }
  /// The sockets that were ready have had their turn. How many jobs have waited for that.
  std::size_t end_round() {
    if (waiting_ > 0) lonely_rounds_ = waiting_ == 1 ? lonely_rounds_ + 1 : 0;
    return std::exchange(waiting_, 0);
  }

 private:
  std::size_t waiting_ = 0;
  std::size_t lonely_rounds_ = lonely_rounds_max;
  std::size_t run_at_once_ = 0;
};

}  // namespace waggle
