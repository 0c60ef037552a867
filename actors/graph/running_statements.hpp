#pragma once
// One tenant's statements in progress, so that another request can stop one. Any thread.
#include <atomic>
#include <list>
#include <mutex>
#include <string_view>

namespace waggle {

class running_statements {
  struct entry {
    std::string_view id, key_id;
    std::atomic<bool>* stopped;
  };

 public:
  /// Lists a statement for as long as it lives. Its arguments outlive it.
  class listing {
   public:
    listing(running_statements& all, std::string_view id, std::string_view key_id, std::atomic<bool>& stopped);
    ~listing();
    listing(const listing&) = delete;
    listing& operator=(const listing&) = delete;

   private:
    running_statements& all_;
    std::list<entry>::iterator place_;
  };

  /// Sets the flag of those that have this id and were sent with this key. False if there is none.
  bool stop(std::string_view id, std::string_view key_id);

 private:
  std::mutex lock_;
  std::list<entry> entries_;
};

}  // namespace waggle
