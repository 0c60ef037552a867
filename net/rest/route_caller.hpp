#pragma once
// What the pipeline offers to handlers whose request has several parts, or goes on for long.
#include <string>
#include <string_view>
#include <vector>

#include "net/rest/operation_call.hpp"
#include "net/rest/routes.hpp"

namespace waggle::rest {

class front_metrics;
struct tenant_services;

/// Implemented by the pipeline; on the handler's executor.
class route_caller {
 public:
  /// Implements `run_operation`.
  virtual boost::asio::awaitable<result<void>> run_part(handler_context& outer, const operation_call& call,
                                                        const operation_body& body) = 0;
  /// Writes down that `to` was refused before it was called.
  virtual boost::asio::awaitable<void> refused(handler_context& outer, const route& to, ec why, std::string_view collection) = 0;
  /// Lets one more of several requests in that came as one: its rates, and the month's.
  virtual boost::asio::awaitable<result<void>> count_another(handler_context& outer) = 0;
  /// Who sent the request, and may still do so: for answers that go on for long.
  virtual boost::asio::awaitable<result<principal_ptr>> who_now(handler_context& outer) = 0;
  /// For what outlives the request: a function that tells whether its credential has been revoked since.
  virtual std::function<boost::asio::awaitable<bool>()> revocation_check(handler_context& outer) = 0;
  /// Adds what every answer tells a tenant.
  virtual void tell_tenant(const handler_context& outer, http_response& head) const = 0;
  /// Whether `who` may call the route at all: class, list of functions, tenant.
  virtual result<void> admit(const principal& who, const route& to) const = 0;
  /// For a route whose class depends on its input: checks the request again with that class, under which it is then recorded.
  virtual result<void> raise_class(handler_context& c, char permission_class) const = 0;

  virtual const route_table& table() const = 0;
  virtual front_metrics& counted() = 0;

 protected:
  virtual ~route_caller() = default;

 private:
  friend class open_stream;
  virtual tenant_services& accounting() = 0;
};

}  // namespace waggle::rest
