// Several writes in one request: each is its own route's work, as that route's caller, once all of them are well-formed.
#include "net/qdrant/write_bodies.hpp"
#include "net/rest/growth.hpp"
#include "net/rest/route_caller.hpp"

namespace waggle::qdrant {
namespace {

struct operation_route {
  std::string_view name, method;
  std::vector<std::string> below;  ///< …/points
};
const std::vector<operation_route>& operation_routes() {
  static const std::vector<operation_route> routes = {
      {"upsert", "PUT", {}},
      {"delete", "POST", {"delete"}},
      {"set_payload", "POST", {"payload"}},
      {"overwrite_payload", "PUT", {"payload"}},
      {"delete_payload", "POST", {"payload", "delete"}},
      {"clear_payload", "POST", {"payload", "clear"}},
      {"update_vectors", "PUT", {"vectors"}},
      {"delete_vectors", "POST", {"vectors", "delete"}},
  };
  return routes;
}

struct batched {
  const operation_route* to = nullptr;
  json_value body;
  std::vector<point> points = {};  ///< of an upsert that was checked
};

result<batched> read_operation(const json_value& json) {
  batched found;
  for (const auto& route : operation_routes())
    if (const auto body = json[route.name]; body.present()) {
      if (found.to) return failure::validation("operations", "must each be one operation");
      found = {&route, body};
    }
  if (!found.to) return failure::validation("operations", "holds an unknown operation");
  if (!found.body.is_object()) return failure::validation(found.to->name, "must be an object");
  return found;
}

/// All that its route will refuse for its form.
result<void> check(const handler_context& c, batched& one, const open_collection& in) {
  const auto fine = [](const auto& read) { return read ? result<void>() : result<void>(read.error()); };
  const auto name = one.to->name;
  if (name == "delete_vectors") return failure(ec::not_implemented, "A point without its vector is not available");
  if (name == "upsert") {
    auto points = read_upsert(c, one.body, in);
    if (points) one.points = std::move(*points);
    return fine(points);
  }
  if (name == "update_vectors") return fine(read_vectors(c, one.body, in));
  if (const auto whom = read_target(c, one.body); !whom) return whom.error();
  if (name == "set_payload") return fine(read_payload_part(one.body));
  if (name == "overwrite_payload") return fine(read_whole_payload(c, one.body));
  if (name == "delete_payload") return fine(read_keys(one.body["keys"], "keys"));
  return {};
}

/// Those that come before anything may make room for them.
std::vector<const point*> first_points(const std::vector<batched>& operations) {
  std::vector<const point*> points;
  for (const auto& one : operations) {
    if (one.to->name != "upsert" && one.to->name != "update_vectors") break;
    for (const auto& p : one.points) points.push_back(&p);
  }
  return points;
}

}  // namespace

answer update_batch(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto timed = take_timeout(c, body->root()); !timed) co_return timed.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"operations"});
  if (fields.failed()) co_return fields.fault();
  if (list.size() > c.config.limits.batch_items_max) co_return failure::validation("operations", "holds more than limits.max_batch operations");
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  std::vector<batched> operations;
  for (const auto element : list.as_array()) {
    auto one = read_operation(json_value(element));
    if (!one) co_return one.error();
    if (auto fine = check(c, *one, *in); !fine) co_return fine.error();
    operations.push_back(std::move(*one));
  }
  const auto segments_of = [&c](const batched& one) {
    std::vector<std::string> segments{"qdrant", "collections", c.scope.path_value(0), "points"};
    segments.insert(segments.end(), one.to->below.begin(), one.to->below.end());
    return segments;
  };
  // Nothing is done of what the key may not do whole.
  for (const auto& one : operations)
    if (auto may = c.routes.admit(*c.who, *rest::match_route(one.to->method, segments_of(one)).found); !may) co_return may.error();
  if (const auto room = co_await rest::check_room_for(c, first_points(operations), in->reader); !room) co_return room.error();
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (const auto& one : operations) {
    rest::route_call call;
    call.protocol = "qdrant";
    call.method = one.to->method;
    call.segments = segments_of(one);
    call.body = one.body.to_text();
    const auto wait = c.http().parameter("wait");
    if (wait) call.parameters.push_back({"wait", std::string(*wait)});
    auto done = co_await c.routes.call(c, std::move(call));
    if (!done) co_return done.error();
    json_parser parser;
    const auto answered = parser.parse(done->body);
    if (!answered) co_return answered.error();
    w.raw((*answered)["result"].to_text());
  }
  w.end_array();
  co_return enveloped(c.http(), out);
}

}  // namespace waggle::qdrant
