#pragma once
// Starts a node's children in order and stops them in reverse. Both block, so it runs on the main thread. Failed tasks
// and actors are restarted one by one, by their `task_group` or `supervised` (ADR 0057).
#include <functional>
#include <string_view>
#include <vector>

#include "base/error.hpp"
#include "base/log.hpp"

namespace waggle {

class node_supervisor {
 public:
  struct child {
    std::string_view name;
    std::function<result<void>()> start;
    std::function<void()> stop = nullptr;  ///< also called when `start` has failed
  };

  /// The service in `slot` when its turn comes. An empty slot means that the configuration leaves it out.
  template <class Slot>
  static child service(std::string_view name, Slot& slot) {
    const auto start = [&slot]() -> result<void> {
      if (!slot) return {};
      if constexpr (std::is_void_v<decltype(slot->start())>)
        return slot->start(), result<void>();
      else
        return slot->start();
    };
    const auto stop = [&slot] {
      if constexpr (requires { slot->stop(); })
        if (slot) slot->stop();
    };
    return {name, start, stop};
  }

  /// Ends at the first child that fails.
  result<void> start(const std::vector<child>& children) {
    for (const auto& next : children) {
      log_event(log_level::debug, "supervisor", "starting", {{"child", next.name}});
      if (auto started = started_.emplace_back(next).start(); !started) return started;
    }
    return {};
  }

  void stop() {
    for (; !started_.empty(); started_.pop_back()) {
      log_event(log_level::debug, "supervisor", "stopping", {{"child", started_.back().name}});
      if (started_.back().stop) started_.back().stop();
    }
  }

 private:
  std::vector<child> started_;
};

}  // namespace waggle
