#include "actors/runtime/fault_injection.hpp"

#include <atomic>
#include <caf/send.hpp>
#include <map>
#include <mutex>
#include <vector>

namespace waggle::fault_injection {
namespace {

struct registry {
  std::atomic<bool> enabled{false};
  std::mutex lock;
  std::multimap<std::string, registration::weak_type> faults;
};

registry& shared_registry() {
  static registry one;
  return one;
}

auto registered_faults() {
  const std::lock_guard guard(shared_registry().lock);
  std::erase_if(shared_registry().faults, [](const auto& entry) { return entry.second.expired(); });
  return shared_registry().faults;
}

}  // namespace

void enable() { shared_registry().enabled = true; }

registration add(std::string name, std::function<void()> fault) {
  if (!shared_registry().enabled) return nullptr;
  auto added = std::make_shared<const std::function<void()>>(std::move(fault));
  const std::lock_guard guard(shared_registry().lock);
  shared_registry().faults.emplace(std::move(name), added);
  return added;
}

registration add_kill(const std::string& name, const caf::actor_addr& actor) {
  return add("kill " + name, [actor] { caf::anon_send_exit(actor, caf::exit_reason::kill); });
}

std::set<std::string> names() {
  std::set<std::string> all;
  for (const auto& entry : registered_faults()) all.insert(entry.first);
  return all;
}

std::size_t inject(const std::string& name) {
  std::size_t count = 0;
  for (const auto& [its_name, entry] : registered_faults())
    if (const auto fault = entry.lock(); fault && its_name == name) {
      (*fault)();
      ++count;
    }
  return count;
}

}  // namespace waggle::fault_injection
