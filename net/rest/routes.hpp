#pragma once
// The route table. Each folder lists its routes in groups, and the node adds each group with the services that its handlers
// use. A route that is not added does not exist. The pipeline then owns it, unchanged; any thread.
#include <functional>
#include <map>
#include <span>
#include <stdexcept>
#include <string>
#include <string_view>
#include <vector>

#include "actors/operations/admission.hpp"
#include "net/rest/handler.hpp"

namespace waggle::rest {

struct route_shape;

/// The permission class of a route. The values are the letters of the manual and of the audit log.
enum class needs : char { nothing = 'P', identity = 'A', read = 'R', write = 'W', erase = 'D', manage = 'C', tenant_admin = 'T', node_operator = 'O' };

struct route {
  std::string_view method;    ///< GET, POST, PUT, PATCH, DELETE
  std::string_view path;      ///< bare form; `{name}` matches one segment
  char permission;            ///< a value of `needs`
  std::string_view function;
  std::function<answer(handler_context&)> handler;  ///< empty: 501
  std::string_view summary;
  std::string_view example;   ///< a request body that works, "" = none; of a GET, its query as JSON
  std::shared_ptr<const route_shape> shape = nullptr;  ///< null for other protocols, which have their own rules
};

/// In place of a handler.
inline constexpr std::nullptr_t not_implemented = nullptr;

/// A route as its folder lists it. No argument can be left out, and the handler must take the group's context.
template <class Context>
struct route_row {
  consteval route_row(std::string_view method, std::string_view path, needs permission, std::string_view function,
                      answer (*handler)(Context&), std::string_view summary, std::string_view example)
      : method(method), path(path), function(function), summary(summary), example(example), permission(permission), handler(handler) {
    if (permission == needs{}) throw std::invalid_argument("a route needs a permission class");
  }
  std::string_view method, path, function, summary, example;
  needs permission;
  answer (*handler)(Context&);
};
template <class Context>
using route_group = std::initializer_list<route_row<Context>>;

inline char cluster_class(const route& to) { return ops::multi_tenant_class(to.permission, to.function); }

inline bool is_write(char permission) { return permission == 'W' || permission == 'D' || permission == 'C'; }

/// Whatever it is asked for, other routes do.
inline bool calls_routes(const route& to) { return to.function == "mcp" || to.function == "graphql"; }

/// Only the leader keeps a graph in memory, and a statement may write whatever its route's class.
bool uses_graph(const route& to);

/// Its handler writes to the connection, so it stays on that thread. All others may run on any (handler_ticket.hpp).
inline bool may_stream(const route& to) { return to.function == "mcp" || to.function.ends_with(".download"); }

struct route_match {
  const route* found = nullptr;
  std::vector<std::string> values;  ///< of the `{}` parts
  std::string allow;                ///< when only the method is wrong: "GET, POST"
};

class route_table {
 public:
  using error_writer = std::function<http_response(const failure& why, const http_request& request)>;

  void add(route_group<handler_context> group);
  template <class Services>
  void add(route_group<context_with<Services>> group, const std::type_identity_t<Services>& services) {
    for (const auto& row : group) add(row, [handler = row.handler, services](handler_context& c) { return call_with(handler, services, c); });
  }
  /// `bound` calls the row's handler. Throws if the route is there already, or has a handler but no schema.
  template <class Context>
  void add(const route_row<Context>& row, std::function<answer(handler_context&)> bound) {
    if (!row.handler) bound = nullptr;
    insert({row.method, row.path, static_cast<char>(row.permission), row.function, std::move(bound), row.summary, row.example});
  }
  /// For the paths that begin with `segment`, known or not: a protocol has its own error format.
  void set_error_writer(std::string_view segment, error_writer writer) { error_writers_[segment] = std::move(writer); }

  /// In the order of their schemas, whichever group was added first; unimplemented routes last.
  std::span<const route> all() const { return routes_; }
  /// Literal segments win over `{}`.
  route_match match(std::string_view method, const std::vector<std::string>& segments) const;
  http_response error_for(const failure& why, const http_request& request) const;

 private:
  struct pattern {
    std::size_t index;                    ///< in `routes_`
    std::vector<std::string_view> parts;  ///< a literal, or "" for a parameter
  };
  template <class Services>
  static answer call_with(answer (*handler)(context_with<Services>&), const Services& services, handler_context& c) {
    context_with<Services> context{c, services};
    auto response = co_await handler(context);
    c.who = std::move(context.who);  // a log-in sets it
    co_return response;
  }
  void insert(route added);

  std::vector<route> routes_;
  std::vector<std::vector<pattern>> patterns_;  ///< by number of parts
  std::map<std::string_view, error_writer> error_writers_;
};

}  // namespace waggle::rest
