#include "actors/runtime/tenant_strand.hpp"

#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/execution.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <exception>
#include <list>
#include <memory>
#include <mutex>
#include <utility>

#include "actors/runtime/runtime.hpp"

namespace waggle {
namespace {

thread_local const strand_options* t_running_strand = nullptr;

/// Asio's own strand must not outlive its io_context, but a `completion` that an actor holds keeps its executor longer.
class tenant_strand : public std::enable_shared_from_this<tenant_strand> {
 public:
  tenant_strand(runtime& rt, const strand_options& options, boost::asio::any_io_executor home)
      : rt_(rt), options_(options), home_(std::move(home)) {}

  boost::asio::execution_context& context() const { return boost::asio::query(home_, boost::asio::execution::context); }

  void push(std::unique_ptr<job> step) {
    {
      const std::lock_guard guard(lock_);
      steps_.push_back(std::move(step));
      if (std::exchange(scheduled_, true)) return;
    }
    schedule();
  }

 private:
  /// The right to run the strand; there is one while `scheduled_` is set. If a queue refuses or drops it, it moves to
  /// the home context, so that the handler still ends. If that context drops it too, the coroutines are destroyed.
  class turn {
   public:
    turn(std::shared_ptr<tenant_strand> strand, bool at_home) : strand_(std::move(strand)), at_home_(at_home) {}
    turn(turn&&) noexcept = default;
    turn& operator=(turn&&) = delete;
    ~turn() {
      if (strand_) strand_->dropped(at_home_);
    }
    void operator()() { std::exchange(strand_, nullptr)->run(); }

   private:
    std::shared_ptr<tenant_strand> strand_;
    bool at_home_;
  };

  void schedule() {
    turn next(shared_from_this(), false);
    if (options_.in_bulk) {
      static_cast<void>(rt_.submit(work_class::bulk, options_.tenant, std::move(next)));
      return;
    }
    std::unique_ptr<job> queued = std::make_unique<job_of<turn>>(std::move(next));
    queued->metered = false;
    static_cast<void>(rt_.internal_scheduler().submit(options_.tenant, queued));
  }

  void dropped(bool at_home) {
    if (!at_home) {
      boost::asio::post(home_, turn(shared_from_this(), true));
      return;
    }
    // Destroying a step may push another, which unwinds its coroutine.
    for (bool more = true; more; more = keep_turn()) pop().reset();
  }

  void run() {
    const auto* outer = std::exchange(t_running_strand, &options_);
    std::exception_ptr thrown;
    try {
      pop()->resume(nullptr, 1);
    } catch (...) {
      thrown = std::current_exception();
    }
    t_running_strand = outer;
    if (keep_turn()) schedule();
    if (thrown) std::rethrow_exception(thrown);
  }

  std::unique_ptr<job> pop() {
    const std::lock_guard guard(lock_);
    auto step = std::move(steps_.front());
    steps_.pop_front();
    return step;
  }

  bool keep_turn() {
    const std::lock_guard guard(lock_);
    scheduled_ = !steps_.empty();
    return scheduled_;
  }

  runtime& rt_;
  const strand_options options_;
  const boost::asio::any_io_executor home_;
  std::mutex lock_;
  std::list<std::unique_ptr<job>> steps_;
  bool scheduled_ = false;
};

struct tenant_executor {
  std::shared_ptr<tenant_strand> strand;

  bool operator==(const tenant_executor& other) const noexcept { return strand == other.strand; }
  bool operator!=(const tenant_executor& other) const noexcept { return strand != other.strand; }
  boost::asio::execution_context& query(boost::asio::execution::context_t) const noexcept { return strand->context(); }
  static constexpr boost::asio::execution::blocking_t::never_t query(boost::asio::execution::blocking_t) noexcept {
    return {};
  }
  template <class F>
  void execute(F step) const {
    // The step may own this executor, and may have run on another thread before `push` returns.
    strand->shared_from_this()->push(std::make_unique<job_of<F>>(std::move(step)));
  }
};

}  // namespace

const strand_options* running_strand() { return t_running_strand; }

boost::asio::awaitable<void> run_on_strand(runtime& rt, strand_options options, boost::asio::awaitable<void> work) {
  const boost::asio::any_io_executor home = co_await boost::asio::this_coro::executor;
  const tenant_executor queued{std::make_shared<tenant_strand>(rt, options, home)};
  const boost::asio::any_io_executor executor(queued);
  std::exception_ptr thrown;
  try {
    auto running = boost::asio::co_spawn(executor, std::move(work), boost::asio::use_awaitable);
    co_await std::move(running);
  } catch (...) {
    thrown = std::current_exception();
  }
  // If the last turn ran on the caller's own worker, Asio has resumed the caller inside of that turn.
  if (running_strand() != nullptr) co_await boost::asio::post(home, boost::asio::use_awaitable);
  if (thrown) std::rethrow_exception(thrown);
}

}  // namespace waggle
