#include "actors/versions/open_steps.hpp"

#include <chrono>
#include <mutex>
#include <set>
#include <utility>

#include "actors/runtime/async_event.hpp"

namespace waggle::documents {
namespace {

class step_registry {
 public:
  static step_registry& instance() {
    static step_registry registry;
    return registry;
  }

  std::uint64_t open(const tenant_id& tenant) {
    const std::lock_guard guard(lock_);
    open_.emplace(tenant, ++last_);
    return last_;
  }
  void close(const tenant_id& tenant, std::uint64_t number) {
    const std::lock_guard guard(lock_);
    open_.erase({tenant, number});
  }
  std::uint64_t last() {
    const std::lock_guard guard(lock_);
    return last_;
  }
  bool has_open(const tenant_id& tenant, std::uint64_t up_to) {
    const std::lock_guard guard(lock_);
    const auto oldest = open_.lower_bound({tenant, 0});
    return oldest != open_.end() && oldest->first == tenant && oldest->second <= up_to;
  }

 private:
  std::mutex lock_;
  std::set<std::pair<tenant_id, std::uint64_t>> open_;
  std::uint64_t last_ = 0;
};

}  // namespace

open_step::open_step(const tenant_id& tenant) : tenant_(tenant), number_(step_registry::instance().open(tenant)) {}
open_step::~open_step() { step_registry::instance().close(tenant_, number_); }

boost::asio::awaitable<void> await_searchable(tenant_id tenant) {
  auto& steps = step_registry::instance();
  for (const auto last = steps.last(); steps.has_open(tenant, last);) co_await sleep_for(std::chrono::milliseconds(1));
}

}  // namespace waggle::documents
