#include "net/http/name_lookup.hpp"

#include <algorithm>
#include <boost/asio/io_context.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <charconv>
#include <future>
#include <map>
#include <mutex>
#include <system_error>
#include <thread>

namespace waggle {
namespace {
using lookup_clock = std::chrono::steady_clock;
using endpoint_list = std::vector<boost::asio::ip::tcp::endpoint>;

/// How long a lookup may take before the previous result is used instead.
constexpr lookup_clock::duration refresh_wait_max = std::chrono::milliseconds(250);
constexpr lookup_clock::duration first_poll = std::chrono::microseconds(250), last_poll = std::chrono::milliseconds(8);

struct host_lookup {
  std::shared_future<resolved_host> pending;
  lookup_clock::time_point started;
  endpoint_list previous;

  bool finished() const { return pending.wait_for(std::chrono::seconds(0)) == std::future_status::ready; }
};

resolved_host resolve_blocking(const std::string& host, const std::string& port, const endpoint_list& previous) {
  boost::asio::io_context context;
  boost::asio::ip::tcp::resolver resolver(context);
  resolved_host out;
  for (const auto& entry : resolver.resolve(host, port, out.error)) out.endpoints.push_back(entry.endpoint());
  // The address of a name that no longer exists may belong to somebody else by now.
  if (out.error && out.error != boost::asio::error::host_not_found && !previous.empty()) return {{}, previous};
  return out;
}

/// Throws std::system_error if no thread can be started.
host_lookup start_or_join_lookup(const std::string& host, const std::string& port) {
  static std::mutex mutex;
  static std::map<std::pair<std::string, std::string>, host_lookup> lookups;
  const std::lock_guard lock(mutex);
  auto& lookup = lookups[{host, port}];
  if (lookup.pending.valid()) {
    if (!lookup.finished()) return lookup;
    lookup.previous = std::exchange(lookup.pending, {}).get().endpoints;
  }
  std::packaged_task<resolved_host()> task(
      [host, port, previous = lookup.previous] { return resolve_blocking(host, port, previous); });
  auto pending = task.get_future();
  // getaddrinfo cannot be interrupted, so joining the thread would delay the end of the process.
  std::thread(std::move(task)).detach();
  lookup.pending = std::move(pending);
  lookup.started = lookup_clock::now();
  return lookup;
}

/// No endpoint and no error if `host` is a name.
resolved_host resolve_numeric(const std::string& host, const std::string& port) {
  std::uint16_t number = 0;
  if (std::from_chars(port.data(), port.data() + port.size(), number).ec != std::errc())
    return {boost::asio::error::service_not_found, {}};
  boost::system::error_code is_name;
  const auto address = boost::asio::ip::make_address(host, is_name);
  resolved_host out;
  if (!is_name) out.endpoints.emplace_back(address, number);
  return out;
}
}  // namespace

boost::asio::awaitable<resolved_host> resolve_host(const std::string& host, const std::string& port,
                                                   lookup_clock::time_point deadline) {
  auto out = resolve_numeric(host, port);
  if (out.error || !out.endpoints.empty()) co_return out;
  host_lookup lookup;
  try {
    lookup = start_or_join_lookup(host, port);
  } catch (const std::system_error&) {
    out.error = boost::asio::error::try_again;
    co_return out;
  }
  if (const auto now = lookup_clock::now(); !lookup.previous.empty())
    deadline = std::min(lookup.started + refresh_wait_max, now + (deadline - now) / 2);
  // The thread may outlive this io_context, so it cannot post to it: the caller polls.
  boost::asio::steady_timer timer(co_await boost::asio::this_coro::executor);
  for (auto pause = first_poll; !lookup.finished() && lookup_clock::now() < deadline;
       pause = std::min(2 * pause, last_poll)) {
    timer.expires_at(std::min(lookup_clock::now() + pause, deadline));
    co_await timer.async_wait(boost::asio::use_awaitable);
  }
  if (lookup.finished()) co_return lookup.pending.get();
  out.endpoints = std::move(lookup.previous);
  if (out.endpoints.empty()) out.error = boost::asio::error::timed_out;
  co_return out;
}

}  // namespace waggle
