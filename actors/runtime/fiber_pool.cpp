#include "actors/runtime/fiber_pool.hpp"

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/this_coro.hpp>
#include <future>
#include <set>

#include "actors/runtime/fair_queue.hpp"
#include "actors/runtime/fiber_stack.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/work_limit.hpp"

namespace waggle {

/// One thread, and the fair queue of its fibers that are ready to run.
struct fiber_pool::carrier {
  static constexpr std::size_t spare_stacks_max = 16;

  carrier(runtime& rt, const std::atomic<bool>& pool_stopped)
      : stopped(pool_stopped), queue(thread, {}, [&rt](const tenant_id& tenant, std::int64_t ns, std::int64_t) {
          rt.charge(tenant, ns / 1000);
        }) {}
  ~carrier() { thread.stop(); }

  /// The queue is longer than a tenant has fibers, so it refuses a job only after `stop`.
  void post(const tenant_id& tenant, std::function<void()> step) {
    static_cast<void>(queue.submit(tenant, std::make_unique<job_of<std::function<void()>>>(std::move(step))));
  }
  std::pair<std::size_t, std::size_t> load() const { return {queue.stats().waiting + (busy ? 1 : 0), fibers}; }

  const std::atomic<bool>& stopped;
  std::atomic<bool> busy{false};
  std::size_t fibers = 0;                                  ///< under the pool's lock
  std::set<std::shared_ptr<fiber>> suspended;              ///< only for its thread
  std::vector<std::unique_ptr<fiber_stack>> spare_stacks;  ///< likewise
  thread_pool thread{"fiber", thread_rank::normal, 1};
  fair_queue queue;
};

/// Used only on its carrier's thread.
class fiber_pool::fiber : public std::enable_shared_from_this<fiber> {
 public:
  using body = job_detail::answering<std::function<result<void>()>>;
  inline static thread_local fiber* current = nullptr;

  fiber(carrier& on, const tenant_id& tenant, work_limit::time_point deadline, boost::asio::any_io_executor caller,
        body work)
      : on_(on), tenant_(tenant), deadline_(deadline), caller_(std::move(caller)), work_(std::move(work)) {}

  void start() {
    if (on_.spare_stacks.empty()) on_.spare_stacks.push_back(std::make_unique<fiber_stack>());
    stack_ = std::move(on_.spare_stacks.back());
    on_.spare_stacks.pop_back();
    stack_->assign(std::ref(work_));
    resume(nullptr);
  }

  void resume(std::exception_ptr thrown) {
    if (!stack_) return;  // `stop` has unwound it
    thrown_ = std::move(thrown);
    // The limit is thread-local, so it is set anew for each step.
    const work_limit limit(deadline_, on_.stopped);
    current = this;
    on_.busy = true;
    const bool finished = stack_->resume();
    on_.busy = false;
    current = nullptr;
    if (!finished) return;
    on_.suspended.erase(shared_from_this());
    auto stack = std::move(stack_);
    if (on_.spare_stacks.size() < carrier::spare_stacks_max) on_.spare_stacks.push_back(std::move(stack));
  }

  void await(std::function<boost::asio::awaitable<void>()> operation) {
    if (on_.stopped) throw work_stopped{};
    // The C++ runtime tracks exceptions per thread.
    if (std::current_exception() || std::uncaught_exceptions() > 0)
      throw std::logic_error("a fiber cannot wait while it handles an exception");
    on_.suspended.insert(shared_from_this());
    // The next step runs on this thread, so it cannot begin before the fiber is suspended.
    boost::asio::co_spawn(caller_, std::move(operation), [self = shared_from_this()](const std::exception_ptr& thrown) {
      self->on_.post(self->tenant_, [self, thrown] { self->resume(thrown); });
    });
    stack_->suspend();
    if (thrown_) std::rethrow_exception(thrown_);
  }

 private:
  carrier& on_;
  const tenant_id tenant_;
  const work_limit::time_point deadline_;
  const boost::asio::any_io_executor caller_;
  body work_;
  std::unique_ptr<fiber_stack> stack_;
  std::exception_ptr thrown_;
};

fiber_pool::fiber_pool(runtime& rt, std::size_t threads, std::size_t fibers_max, std::size_t fibers_per_tenant_max)
    : fibers_per_tenant_max_(fibers_per_tenant_max), capacity_(fibers_max) {
  while (carriers_.size() < threads) carriers_.push_back(std::make_unique<carrier>(rt, stopped_));
}

fiber_pool::~fiber_pool() { stop(); }

bool fiber_pool::in_fiber() { return fiber::current != nullptr; }

void fiber_pool::await(std::function<boost::asio::awaitable<void>()> operation) {
  fiber::current->await(std::move(operation));
}

boost::asio::awaitable<result<void>> fiber_pool::run(tenant_id tenant, wait_time timeout,
                                                     std::function<result<void>()> work) {
  const auto deadline = std::chrono::steady_clock::now() + timeout;
  const auto caller = co_await boost::asio::this_coro::executor;
  const auto turn = admit(tenant);
  if (turn) co_await completion::wait(turn, completion::no_deadline);
  const auto permit = co_await capacity_.acquire();
  const auto limited = [&]() -> result<void> {
    try {
      return work();
    } catch (const work_stopped&) {
      return failure(stopped_ ? ec::shutting_down : ec::deadline_exceeded);
    }
  };
  const auto ended = std::make_shared<answers<void>>(1);
  fiber::body body{limited, owed_answer<void>(ended, 0, ec::shutting_down)};
  auto& on = place(tenant);
  on.post(tenant, [made = std::make_shared<fiber>(on, tenant, deadline, caller, std::move(body))] { made->start(); });
  co_await completion::wait(ended, completion::no_deadline);
  leave(tenant, on);
  co_return ended->take_one(ec::shutting_down);
}

std::shared_ptr<answers<bool>> fiber_pool::admit(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  auto& share = tenants_[tenant];
  if (share.admitted == fibers_per_tenant_max_) return share.waiting.emplace_back(std::make_shared<answers<bool>>(1));
  ++share.admitted;
  return nullptr;
}

fiber_pool::carrier& fiber_pool::place(const tenant_id& tenant) {
  const std::lock_guard guard(lock_);
  auto& own = tenants_[tenant].fibers;
  const bool may_take_another = 2 * own.size() < carriers_.size();
  auto* best = own.empty() ? carriers_.front().get() : own.begin()->first;
  for (const auto& one : carriers_)
    if ((may_take_another || own.contains(one.get())) && one->load() < best->load()) best = one.get();
  ++own[best];
  ++best->fibers;
  return *best;
}

void fiber_pool::leave(const tenant_id& tenant, carrier& from) {
  const std::lock_guard guard(lock_);
  auto& share = tenants_[tenant];
  --from.fibers;
  if (--share.fibers[&from] == 0) {
    share.fibers.erase(&from);
    from.queue.forget(tenant);
  }
  if (!share.waiting.empty()) {
    share.waiting.front()->put(0, true);
    share.waiting.pop_front();
  } else if (--share.admitted == 0) {
    tenants_.erase(tenant);
  }
}

void fiber_pool::stop() {
  if (stopped_.exchange(true)) return;
  for (const auto& on : carriers_) {
    std::promise<void> unwound;
    const auto done = unwound.get_future();
    on->post({}, [&] {
      for (const auto& one : std::exchange(on->suspended, {})) one->resume(std::make_exception_ptr(work_stopped{}));
      unwound.set_value();
    });
    done.wait();
    on->queue.close();
    on->thread.stop();
  }
}

}  // namespace waggle
