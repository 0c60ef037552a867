#pragma once
// Tool calls of sessions that are being answered, so that their clients can have them stopped. Any thread.
#include <mutex>
#include <string>
#include <unordered_map>

#include "net/rest/request_scope.hpp"

namespace waggle::mcp {

class running_calls {
 public:
  static std::string name_of(std::string_view session, std::string_view request_id) {
    return std::string(session).append(" ").append(request_id);
  }

  /// As long as it lives, the call can be stopped.
  class entry {
   public:
    entry(running_calls& all, std::string name, work_watcher& call) : all_(all), name_(std::move(name)), call_(call) {
      const std::lock_guard lock(all_.mutex_);
      all_.calls_[name_] = &call_;
    }
    ~entry() {
      const std::lock_guard lock(all_.mutex_);
      // A client that used an id twice can stop the later one.
      if (const auto found = all_.calls_.find(name_); found != all_.calls_.end() && found->second == &call_) all_.calls_.erase(found);
    }
    entry(const entry&) = delete;
    entry& operator=(const entry&) = delete;

   private:
    running_calls& all_;
    const std::string name_;
    work_watcher& call_;
  };

  void stop(const std::string& name) {
    const std::lock_guard lock(mutex_);
    if (const auto found = calls_.find(name); found != calls_.end()) found->second->stop();
  }

 private:
  std::mutex mutex_;
  std::unordered_map<std::string, work_watcher*> calls_;
};

}  // namespace waggle::mcp
