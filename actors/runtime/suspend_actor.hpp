#pragma once
// Lets an actor do a step on a pool that is too long for a worker and needs the actor's own state.
#include <caf/fwd.hpp>
#include <functional>

#include "actors/runtime/work_class.hpp"
#include "base/ids.hpp"

namespace waggle {

class runtime;

/// Call it last in a handler of `self`, which then takes no message until `work` has returned or thrown. `then` runs in
/// `self`. So does `work`, if the pool has refused or dropped it.
void suspend_for(caf::scheduled_actor& self, runtime& rt, work_class where, const tenant_id& owner,
                 std::function<void()> work, std::function<void()> then);

}  // namespace waggle
