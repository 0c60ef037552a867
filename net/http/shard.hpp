#pragma once
// What the connections of one io_context share. Everything here is used on that context's thread only, except the
// counters, which other threads may read, and `gate`, which is the server's.
#include <array>
#include <atomic>
#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/steady_timer.hpp>
#include <limits>
#include <memory>
#include <vector>

#include "base/clock.hpp"
#include "net/http/body_coding.hpp"
#include "net/http/response_writer.hpp"
#include "net/http/server.hpp"

namespace waggle {

/// Counted over all shards.
struct connection_gate {
  std::atomic<std::uint64_t> open{0};
  std::atomic<std::uint64_t> accepted{0};
  std::atomic<std::uint64_t> refused{0};
  std::atomic<std::uint64_t> buffered_body_bytes{0};
  std::atomic<std::uint64_t> streams{0};  ///< answers that are sent while they are made
  std::atomic<std::uint64_t> unproven_body_bytes{0};  ///< the part of it that came from nobody known, and is not whole
};

/// A number that one thread writes and any thread reads.
class own_counter {
 public:
  void add(std::uint64_t n) { value_.store(value_.load(std::memory_order_relaxed) + n, std::memory_order_relaxed); }
  void subtract(std::uint64_t n) {
    value_.store(value_.load(std::memory_order_relaxed) - n, std::memory_order_relaxed);
  }
  std::uint64_t value() const { return value_.load(std::memory_order_relaxed); }

 private:
  std::atomic<std::uint64_t> value_{0};
};

inline constexpr std::int64_t no_deadline = std::numeric_limits<std::int64_t>::max();

/// A connection as its shard sees it. One deadline per connection, looked at by the shard's ticker: no timer is armed
/// or cancelled per request.
class connection {
 public:
  virtual ~connection() = default;
  virtual void expire() = 0;       ///< its deadline has passed
  virtual void begin_drain() = 0;  ///< close if idle
  virtual void abort() = 0;        ///< close now
  /// Its client is slow and holds memory that another request needs: it expires before its deadline.
  virtual bool must_yield(std::int64_t now_us) = 0;
  /// Since when it waits for a request and holds nothing of its client's, so that `begin_drain` closes it; else `no_deadline`.
  virtual std::int64_t idle_since_us() const { return no_deadline; }
  std::int64_t deadline_us = no_deadline;
  std::size_t slot = 0;  ///< where it stands in its shard's list
};

struct shard {
  shard(boost::asio::io_context& c, http_handler& h, const http_options& o, std::shared_ptr<connection_gate> g)
      : context(c),
        handler(h),
        options(o),
        gate(std::move(g)),
        site(std::make_shared<const site_policy>(o.site)),
        ticker(c) {}

  boost::asio::io_context& context;
  http_handler& handler;
  const http_options options;
  std::shared_ptr<connection_gate> gate;
  std::shared_ptr<const site_policy> site;
  response_writer writer;
  body_deflater deflater;
  boost::asio::basic_waitable_timer<std::chrono::steady_clock, boost::asio::wait_traits<std::chrono::steady_clock>,
                                    boost::asio::io_context::executor_type>
      ticker;
  std::vector<connection*> connections;
  std::array<char, 16 * 1024> thrown_away;  ///< where connections read what nobody wants; never looked at
  bool draining = false;
  bool stopped = false;
  own_counter requests, in_flight, ip_denied, bytes_in, bytes_out;

  void add(connection& c) {
    c.slot = connections.size();
    connections.push_back(&c);
  }
  void remove(connection& c) {
    connections[c.slot] = connections.back();
    connections[c.slot]->slot = c.slot;
    connections.pop_back();
  }
};

/// Keeps a connection in its shard's list.
class shard_registration {
 public:
  shard_registration(shard& home, connection& member) : home_(home), member_(member) { home_.add(member_); }
  ~shard_registration() { home_.remove(member_); }
  shard_registration(const shard_registration&) = delete;
  shard_registration& operator=(const shard_registration&) = delete;

 private:
  shard& home_;
  connection& member_;
};

inline std::int64_t steady_now_us() { return system_clock().steady_us(); }

}  // namespace waggle
