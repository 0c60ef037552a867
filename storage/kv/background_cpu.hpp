#pragma once
// Measures the CPU time of the flushes and compactions of the process's databases. Any thread.
#include <cstdint>
#include <memory>

namespace rocksdb {
class EventListener;
}

namespace waggle {

std::shared_ptr<rocksdb::EventListener> background_cpu_listener();
/// Of those that have ended since the last call.
std::int64_t take_store_cpu_ns();

}  // namespace waggle
