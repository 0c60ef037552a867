#include "actors/sharding/write_gate.hpp"

namespace waggle {

boost::asio::awaitable<write_gate::token> write_gate::enter(const collection_record& of, wait_time timeout) {
  token entered;
  auto waiting = released.wait([&] { return entered || (entered = try_enter(of)) != nullptr; }, timeout);
  co_await std::move(waiting);
  co_return entered;
}

boost::asio::awaitable<write_gate::token> write_gate::enter_alone(const collection_record& of, wait_time timeout) {
  token closed;
  auto waiting = released.wait([&] { return (closed || (closed = close(of)) != nullptr) && is_drained(of); }, timeout);
  const bool alone = co_await std::move(waiting);
  if (!alone) closed.reset();
  co_return closed;
}

}  // namespace waggle
