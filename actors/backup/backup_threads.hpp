#pragma once
// Threads of their own for what reads or writes whole files of backups: others' long work finds a thread, also while a backup waits for its pace.
// Of the large ones a tenant has one at a time, and they leave a thread to the small ones. Coroutines; any worker's.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <list>
#include <memory>
#include <mutex>

#include "actors/runtime/async_event.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/ids.hpp"

namespace waggle {

/// All workers have something to do.
bool has_no_core_left(runtime& rt);

class backup_threads {
 public:
  explicit backup_threads(runtime& rt) : rt_(rt) {}

  /// Runs `fn()` as `run_in` does. `bytes`: of the files that it reads or writes. SHUTTING_DOWN when `stop` says so before its turn has come.
  template <class F>
  boost::asio::awaitable<typename job_detail::outcome<F>::type> run(tenant_id whose, std::uint64_t bytes, F fn, const std::atomic<bool>& stop) {
    const auto mine = co_await take_turn(whose, bytes, stop);
    if (stop) co_return failure(ec::shutting_down);
    co_return co_await run_in(rt_, work_class::backup, whose, std::move(fn));
  }

 private:
  /// A large one, from when it begins to wait until it is done.
  struct place {
    tenant_id whose;
    bool at_work = false;
  };
  struct line {
    std::mutex lock;
    async_event moved;
    std::list<place*> places;  ///< who came first stands first
    /// Whoever stands before it has to wait for its tenant's other one.
    bool lets_in(place& one);
  };
  /// Null for small ones.
  boost::asio::awaitable<std::shared_ptr<void>> take_turn(tenant_id whose, std::uint64_t bytes, const std::atomic<bool>& stop);

  /// Coroutines that a stop has cut off leave it when this is gone.
  const std::shared_ptr<line> line_ = std::make_shared<line>();
  runtime& rt_;
};

}  // namespace waggle
