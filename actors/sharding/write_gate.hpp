#pragma once
// Pauses this node's writes to a distributed collection for a cutover, so that none is half in the old shards and half
// in the new ones (ADR 0073), or its snapshot requests for a restore (ADR 0092). Owned by `spread_writer`; any thread.
#include <map>
#include <memory>
#include <mutex>

#include "actors/runtime/async_event.hpp"
#include "base/ids.hpp"
#include "storage/apply/collection_record.hpp"
#include "storage/apply/fwd.hpp"

namespace waggle {

class write_gate {
 public:
  /// Takes effect until it is destroyed.
  using token = std::shared_ptr<void>;

  /// For one write. Null while the gate is closed.
  token try_enter(const collection_record& of) { return take(of, &users::writes); }
  /// Null if it is closed already.
  token close(const collection_record& of) { return take(of, &users::cutovers); }
  /// Waits until it is open. Null after the timeout.
  boost::asio::awaitable<token> enter(const collection_record& of, wait_time timeout);
  /// Closes it and waits until it is drained. Null after the timeout.
  boost::asio::awaitable<token> enter_alone(const collection_record& of, wait_time timeout);
  bool is_drained(const collection_record& of) {
    const std::lock_guard guard(lock_);
    const auto it = users_.find({of.owner, of.id});
    return it == users_.end() || it->second.writes == 0;
  }

  async_event released;

 private:
  struct users {
    int writes = 0, cutovers = 0;
  };

  token take(const collection_record& of, int users::* count) {
    std::unique_lock guard(lock_);
    const auto it = users_.try_emplace(std::pair(of.owner, of.id)).first;
    if (it->second.cutovers > 0) return nullptr;
    ++(it->second.*count);
    guard.unlock();
    return token(this, [it, count](write_gate* gate) {
      std::unique_lock leaving(gate->lock_);
      const bool awaited = it->second.cutovers > 0;
      --(it->second.*count);
      if (it->second.writes + it->second.cutovers == 0) gate->users_.erase(it);
      leaving.unlock();
      if (awaited) gate->released.notify();
    });
  }

  std::mutex lock_;
  std::map<std::pair<tenant_id, collection_id>, users> users_;
};

}  // namespace waggle
