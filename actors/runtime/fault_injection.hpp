#pragma once
// Named faults that a test can inject into its own process. waggled never enables them and has no way to trigger one;
// tests/faults links a node that does. Any thread.
#include <caf/actor_addr.hpp>
#include <functional>
#include <memory>
#include <set>
#include <string>

namespace waggle::fault_injection {

/// Keeps a fault registered.
using registration = std::shared_ptr<const std::function<void()>>;

void enable();
/// Returns null unless enabled.
[[nodiscard]] registration add(std::string name, std::function<void()> fault);
/// Adds the fault `kill <name>`, which terminates the actor.
[[nodiscard]] registration add_kill(const std::string& name, const caf::actor_addr& actor);
std::set<std::string> names();
/// Runs every fault of this name, and returns how many there were.
std::size_t inject(const std::string& name);

}  // namespace waggle::fault_injection
