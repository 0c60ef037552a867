#pragma once
// Runs a typed operation as one part of a request: an MCP tool call, a GraphQL field, a step of a batch (ADR 0109). The
// request was authenticated and rate-limited once. Each part gets its own permission check, audit record, idempotency
// key, write concern and usage. On the handler's executor.
#include <functional>
#include <optional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "net/rest/handler.hpp"

namespace waggle::rest {

/// The views are of static storage.
struct operation_call {
  std::string_view protocol;  ///< for the audit log
  /// The row of the route table that gives it its permission class and its name in records. Its handler is not run.
  std::string_view method, path;
  std::vector<std::string> names = {};  ///< for the `{}` of `path`; the operation finds them in `scope.path_value`
  std::string_view function = {};       ///< if the protocol has its own name for it, rights and records go by that
  /// The text that tells two writes with one idempotency key apart. It is only hashed, and only made if there is a
  /// key. The hash is stored, so the text of a released operation must never change.
  std::function<std::string()> identity = nullptr;
  std::optional<std::size_t> input_bytes = {};  ///< its share of the request; all of it by default
};

using operation_body = std::function<boost::asio::awaitable<result<void>>(handler_context& admitted)>;

/// `body` gets a context of its own. Whatever reads segments, as encoding hits does, belongs inside it. The call can
/// fail after `body` has succeeded: for its write concern, its audit record or damaged data.
boost::asio::awaitable<result<void>> run_operation(handler_context& outer, const operation_call& call,
                                                   const operation_body& body);

template <class T>
using typed_body = std::function<boost::asio::awaitable<result<T>>(handler_context& admitted)>;

namespace detail {
template <class T>
boost::asio::awaitable<result<void>> keep_result(const typed_body<T>& body, handler_context& admitted,
                                                 std::optional<T>& kept) {
  auto done = co_await body(admitted);
  if (!done) co_return done.error();
  kept.emplace(std::move(*done));
  co_return result<void>();
}
}  // namespace detail

/// The same for an operation that has a result.
template <class T>
boost::asio::awaitable<result<T>> run_operation(handler_context& outer, const operation_call& call,
                                                const typed_body<T>& body) {
  std::optional<T> kept;
  const operation_body keeping = [&](handler_context& admitted) { return detail::keep_result(body, admitted, kept); };
  if (const auto done = co_await run_operation(outer, call, keeping); !done) co_return done.error();
  co_return std::move(kept).value();
}

/// COLLECTION_NOT_FOUND for a name that would select another route, as `cleanup` does. No collection has one.
result<const route*> route_of(const handler_context& c, const operation_call& call);

}  // namespace waggle::rest
