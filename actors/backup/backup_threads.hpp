#pragma once
// Threads of their own for what reads or writes whole files of backups: others' long work finds a thread, also while a backup waits for its pace.
// Of the large ones a tenant has one at a time, and they leave a thread to the small ones. Coroutines; any worker's.
#include <atomic>
#include <boost/asio/awaitable.hpp>
#include <list>
#include <memory>
#include <mutex>

#include "actors/runtime/jobs.hpp"
#include "base/ids.hpp"

namespace waggle {

/// All workers have something to do.
bool has_no_core_left(runtime& rt);

class backup_threads {
 public:
  backup_threads() : pool_("backups", threads, queue_max, blocking_pool::rank::background) {}

  /// Runs `fn()` as `run_on` does. `bytes`: of the files that it reads or writes. SHUTTING_DOWN when `stop` says so before its turn has come.
  template <class F>
  boost::asio::awaitable<typename job_detail::outcome<F>::type> run(tenant_id whose, std::uint64_t bytes, F fn, const std::atomic<bool>& stop) {
    using value = typename job_detail::outcome<F>::value;
    const auto mine = co_await take_turn(whose, bytes, stop);
    if (stop) co_return failure(ec::shutting_down);
    auto set = std::make_shared<answers<value>>(1);
    job_detail::answering what{std::move(fn), owed_answer<value>(set, 0, ec::shutting_down)};
    auto queued = pool_.submit(std::make_unique<task_of<decltype(what)>>(std::move(what)));
    if (!queued) co_return queued.error();
    co_await completion::wait(set, completion::no_deadline);
    co_return set->take_one(ec::shutting_down);
  }
  /// Drops what waits, finishes what runs. Not from a worker.
  void stop() { pool_.stop(); }

 private:
  static constexpr std::size_t threads = 4, queue_max = 10'000;

  template <class F>
  class task_of final : public blocking_pool::task {
   public:
    explicit task_of(F fn) : fn_(std::move(fn)) {}
    void run() override { fn_(); }

   private:
    F fn_;
  };

  /// A large one, from when it begins to wait until it is done.
  struct place {
    tenant_id whose;
    bool at_work = false;
  };
  struct line {
    std::mutex lock;
    std::list<place*> places;  ///< who came first stands first
    /// Whoever stands before it has to wait for its tenant's other one.
    bool lets_in(place& one);
  };
  /// Null for small ones.
  boost::asio::awaitable<std::shared_ptr<void>> take_turn(tenant_id whose, std::uint64_t bytes, const std::atomic<bool>& stop);

  /// Coroutines that a stop has cut off leave it when this is gone.
  const std::shared_ptr<line> line_ = std::make_shared<line>();
  blocking_pool pool_;
};

}  // namespace waggle
