#pragma once
// Makes room at a listener's connection limit, by closing the connection that has been idle longest.
#include <functional>
#include <memory>
#include <vector>

namespace waggle {

struct shard;

/// Visits each of the listener's workers on its own thread. `done` is called on the first one's, with false if all
/// connections are busy or were used within the last second: their next request may be on its way.
void close_longest_idle(std::vector<std::shared_ptr<shard>> workers, std::function<void(bool closed)> done);

}  // namespace waggle
