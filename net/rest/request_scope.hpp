#pragma once
// The call context of an HTTP request: its options come from headers and query parameters. Lives in the session's
// coroutine; the handler's executor.
#include <functional>

#include "actors/protocol/call_context.hpp"
#include "net/http/types.hpp"

namespace waggle {

class request_scope : public call_context {
 public:
  request_scope(http_request& http, const tenant_context& who, std::vector<std::string> path_values, scoped_access access = {})
      : call_context(who, http.deadline_steady_us, access), http_(http), path_values_(std::move(path_values)) {}

  http_request& http() { return http_; }
  const http_request& http() const { return http_; }
  /// The value of the route's n-th `{}`, percent-decoded.
  const std::string& path_value(std::size_t n) const { return path_values_[n]; }

  /// A handler may move the request's deadline.
  std::int64_t deadline_us() const override { return http_.deadline_steady_us; }
  std::string_view request_key() const override;
  std::uint64_t fingerprint() const override {
    if (!fingerprint_) fingerprint_ = fingerprint_of(http_);
    return *fingerprint_;
  }
  static std::uint64_t fingerprint_of(const http_request& request);
  std::size_t input_bytes() const override { return http_.body.size(); }
  result<void> reserve_answer(std::size_t bytes) override { return http_.memory ? http_.memory->reserve_answer(bytes) : result<void>(); }
  boost::asio::awaitable<result<void>> reserve_input(std::size_t bytes) override {
    // Decoding a body that needs no reservation may take as much.
    if (!http_.memory || bytes <= 16 * request_memory::free_bytes) return call_context::reserve_input(bytes);
    return http_.memory->reserve_decoding(bytes);
  }
  std::string_view traceparent() const override;
  result<std::optional<std::int64_t>> max_staleness_ms() const override;
  result<write_concern> requested_write_concern() const override;
  /// VALIDATION_ERROR if the option is malformed.
  result<void> read_allow_partial();
  void before_write() override {
    if (write_observer_) write_observer_();
  }
  void observe_writes(std::function<void()> observer) { write_observer_ = std::move(observer); }

 private:
  http_request& http_;
  std::vector<std::string> path_values_;
  mutable std::optional<std::uint64_t> fingerprint_;
  std::function<void()> write_observer_;
};

}  // namespace waggle
