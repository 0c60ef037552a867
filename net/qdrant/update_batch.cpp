// Several writes in one request: each is its own route's work, as that route's caller, once all of them are well-formed.
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/write_support.hpp"
#include "base/clock.hpp"
#include "net/qdrant/request_cost.hpp"
#include "net/qdrant/strict_mode.hpp"
#include "net/qdrant/write_bodies.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/step_rights.hpp"

namespace waggle::qdrant {
namespace {

struct operation_route {
  std::string_view name, method;
  std::vector<std::string> below;  ///< …/points
  request_kind kind;
};
const std::vector<operation_route>& operation_routes() {
  static const std::vector<operation_route> routes = {
      {"upsert", "PUT", {}, request_kind::upsert},
      {"delete", "POST", {"delete"}, request_kind::delete_points},
      {"set_payload", "POST", {"payload"}, request_kind::set_payload},
      {"overwrite_payload", "PUT", {"payload"}, request_kind::overwrite_payload},
      {"delete_payload", "POST", {"payload", "delete"}, request_kind::delete_payload},
      {"clear_payload", "POST", {"payload", "clear"}, request_kind::clear_payload},
      {"update_vectors", "PUT", {"vectors"}, request_kind::update_vectors},
      {"delete_vectors", "POST", {"vectors", "delete"}, request_kind::delete_vectors},
  };
  return routes;
}

struct batched {
  const operation_route* to = nullptr;
  json_value body;
  std::vector<point> points = {};  ///< of an upsert that was checked
};

result<batched> read_operation(const json_value& json) {
  if (auto checked = check_members(json, request_kind::write); !checked) return checked.error();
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
  if (auto checked = check_members(one.body, one.to->kind); !checked) return checked;
  const auto condition = read_condition(one.body, in);
  if (!condition) return condition.error();
  if (name == "upsert") {
    auto points = read_upsert(c, one.body, in);
    if (points && condition->always()) one.points = std::move(*points);
    return fine(points);
  }
  if (name == "update_vectors") return fine(read_vectors(c, one.body, in));
  if (const auto whom = read_target(c, one.body, in); !whom) return whom.error();
  if (name == "delete_vectors") return fine(read_vector_names(one.body, in));
  if (name == "set_payload") return fine(read_payload_part(one.body));
  if (name == "overwrite_payload") return fine(read_whole_payload(c, one.body));
  if (name == "delete_payload") return fine(read_keys(one.body["keys"], "keys"));
  return {};
}

/// Those that come before anything may make room for them.
std::vector<point*> first_points(std::vector<batched>& operations) {
  std::vector<point*> points;
  for (auto& one : operations) {
    if (one.to->name != "upsert" && one.to->name != "update_vectors") break;
    for (auto& p : one.points) points.push_back(&p);
  }
  return points;
}

}  // namespace

answer update_batch(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::write, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"operations"});
  if (fields.failed()) co_return fields.fault();
  if (list.size() > c.config.limits.batch_items_max) co_return failure::validation("operations", "holds more than limits.max_batch operations");
  auto in = co_await open(c, request_kind::write, body->root(), false);
  if (!in) co_return in.error();
  const auto strict = strict_mode::of(in->reader->record().notes);
  std::vector<batched> operations;
  for (const auto element : list.as_array()) {
    auto one = read_operation(json_value(element));
    if (!one) co_return one.error();
    if (auto fine = check(c, *one, *in); !fine) co_return fine.error();
    if (strict)
      if (auto allowed = strict->check(one->to->kind, one->body); !allowed) co_return allowed.error();
    operations.push_back(std::move(*one));
  }
  const auto segments_of = [&c](const batched& one) {
    std::vector<std::string> segments{"qdrant", "collections", c.scope.path_value(0), "points"};
    segments.insert(segments.end(), one.to->below.begin(), one.to->below.end());
    return segments;
  };
  // Nothing is done of what the key may not do whole.
  for (const auto& one : operations) {
    const auto& to = *c.routes.table().match(one.to->method, segments_of(one)).found;
    auto may = co_await rest::authorize_step(c, to, c.scope.path_value(0));
    if (may && one.to->kind == request_kind::delete_points) may = authorize_deletion(c, one.body);
    if (!may) co_return may.error();
  }
  if (const auto rate = strict ? strict->rate_for(request_kind::upsert) : std::nullopt) {
    // Each operation takes its own tokens, but none should start unless there are enough for all.
    std::uint64_t cost = 0;
    for (const auto& one : operations) cost += request_cost(one.to->kind, one.body);
    const auto& record = in->reader->record();
    if (auto enough = c.rates->check({record.owner, record.id}, *rate, cost, system_clock().steady_us()); !enough) co_return enough.error();
  }
  const auto first = first_points(operations);
  if (const auto assigned = co_await assign_stored_ids(c, *in, first); !assigned) co_return assigned.error();
  std::vector<const point*> coming(first.begin(), first.end());
  if (const auto room = co_await ops::check_room_for(c, std::move(coming), in->reader); !room) co_return room.error();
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
