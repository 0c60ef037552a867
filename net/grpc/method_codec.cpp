#include "net/grpc/method_codec.hpp"

#include <algorithm>
#include <utility>

#include "net/grpc/connection.hpp"
#include "net/grpc/protobuf_results.hpp"
#include "net/grpc/request_decoder.hpp"
#include "net/http/error_body.hpp"
#include "net/http/target.hpp"
#include "net/qdrant/point_reads.hpp"
#include "net/qdrant/point_writes.hpp"

namespace waggle::grpc {
namespace {

/// The route may find another fault of the request first, so it words the refusal.
bool blames_request(const failure& why) {
  const auto status = info(why.code).http_status;
  return status == 400 || status == 403 || status == 404;
}

/// No name, or that of the package, stands for the whole server.
result<void> check_service(std::string_view health_request) {
  std::string_view service;
  while (!health_request.empty())
    if (const auto one = take_field(health_request); one.number == 1) service = one.bytes;
  const auto prefix = "/" + std::string(service) + "/";
  if (service.empty() || service == "qdrant" ||
      std::ranges::any_of(all_methods(), [&](const method& one) { return one.path.starts_with(prefix); }))
    return {};
  return failure(ec::entity_not_found, "There is no gRPC service of that name");
}

boost::asio::awaitable<http_response> serve_forwarded(http_request& request, rest::codec_handler& routes,
                                                      const qdrant::collection_services& services) {
  const auto* called = find_method(request.target);
  if (called == nullptr) co_return error_response(failure(ec::route_not_found), request.correlation_id);
  request.method = called->verb;
  request.segments = called->segments;
  method_codec codec(*called, services);
  co_return co_await routes.handle_encoded(request, codec);
}

}  // namespace

result<rest::json_form> method_codec::check(http_request& request, std::size_t json_bytes_max) {
  auto checked = check_request(called_, request.body, json_bytes_max);
  if (!checked) return checked.error();
  if (called_.is_health_check())
    if (const auto known = check_service(request.body); !known) return known.error();
  request.target = std::move(checked->target);
  request.grpc_method = called_.path;
  std::string_view authority;
  if (const auto read = read_target(request, authority); !read) return read.error();
  const auto& body = checked->body;
  request_json_bytes_ = body.bytes;
  too_deep_ = body.depth >= limits::json_depth_max;
  return rest::json_form{body.bytes, body.values};
}

bool method_codec::can_serve(const http_request& request) const {
  if (typed_ == nullptr || too_deep_) return false;
  // Each step of a batch is remembered under the hash of its JSON. With another hash, a retry would be applied again.
  const auto* write = std::get_if<qdrant::request_kind>(typed_);
  return write == nullptr || *write != qdrant::request_kind::write || !request.header("x-waggle-request-id");
}

void method_codec::translate(http_request& request) {
  std::string json;
  json.reserve(request_json_bytes_ + json_parser::padding);
  translate_request(called_, request.body, json);
  request.body = std::move(json);
  request.grpc_method = {};
}

rest::answer method_codec::serve(rest::handler_context& context) {
  if (const auto* form = std::get_if<qdrant::read_form>(typed_)) return serve_read(context, *form);
  return serve_write(context, std::get<qdrant::request_kind>(*typed_));
}

rest::answer method_codec::serve_translated(rest::handler_context& context) {
  auto translating = context.db.take_in(context.scope, [&] {
    translate(context.http());
    return result<void>();
  });
  if (const auto done = co_await std::move(translating); !done) co_return done.error();
  auto handling = context.called->handler(context);
  co_return co_await std::move(handling);
}

rest::answer method_codec::serve_read(rest::handler_context& context, qdrant::read_form form) {
  qdrant::handler_context c{context, services_};
  const std::string_view bytes = c.http().body;
  if (!qdrant::take_options(c, qdrant::request_kind::bare)) co_return co_await serve_translated(context);
  const auto in = co_await qdrant::open_for_read(c, form.kind);
  if (!in && blames_request(in.error())) co_return co_await serve_translated(context);
  if (!in) co_return in.error();
  if (form.kind == qdrant::read_kind::batch)
    if (const auto room = co_await ops::reserve_steps(c, count_steps(called_, bytes)); !room) co_return room.error();
  std::optional<qdrant::read_request> request;
  auto decoding = c.db.take_in(c.scope, [&] {
    request = decode_read(called_, form, bytes, {in->vectors, in->filters()});
    return result<void>();
  });
  if (const auto done = co_await std::move(decoding); !done) co_return done.error();
  if (!request) co_return co_await serve_translated(context);
  protobuf_results results(form, c.http());
  const auto timeout_s = qdrant::timeout_of(c.http(), {}).value();
  co_return co_await qdrant::run_read(c, *in, *request, results, timeout_s);
}

rest::answer method_codec::serve_write(rest::handler_context& context, qdrant::request_kind kind) {
  qdrant::handler_context c{context, services_};
  const std::string_view bytes = c.http().body;
  if (!qdrant::take_options(c, kind)) co_return co_await serve_translated(context);
  const auto in = co_await qdrant::open_for_write(c, kind, selects_by_filter(called_, bytes));
  if (!in && blames_request(in.error())) co_return co_await serve_translated(context);
  if (!in) co_return in.error();
  if (kind == qdrant::request_kind::write) {
    // A decoded operation can be far larger than its message.
    const auto operations = message_fields(*called_.request, bytes).take("operations").size();
    if (operations > c.config.limits.batch_items_max) co_return co_await serve_translated(context);
    const auto needed = 6 * request_json_bytes_ + 2 * operations * sizeof(qdrant::batched_write);
    if (const auto room = co_await c.scope.reserve_input(needed); !room) co_return room.error();
  }
  json_parts parts;
  std::optional<std::vector<ops::write_request>> requests;
  auto decoding = c.db.take_in(c.scope, [&] {
    requests = decode_writes(called_, kind, bytes, qdrant::schema_for_writes(c, *in), parts);
    return result<void>();
  });
  if (const auto done = co_await std::move(decoding); !done) co_return done.error();
  if (!requests) co_return co_await serve_translated(context);
  const auto timeout_s = qdrant::timeout_of(c.http(), {}).value();
  if (kind != qdrant::request_kind::write) {
    const auto id = co_await qdrant::write_one(c, *in, requests->front(), timeout_s);
    if (!id) co_return id.error();
    co_return written_response(c.http(), std::span(&*id, 1));
  }
  std::vector<qdrant::batched_write> batch(requests->size());
  for (std::size_t i = 0; i < batch.size(); ++i) batch[i].request = std::move((*requests)[i]);
  requests.reset();
  const auto ids = co_await qdrant::write_all(c, *in, batch, timeout_s);
  if (!ids) co_return ids.error();
  co_return written_response(c.http(), *ids);
}

result<void> method_codec::encode(const http_request& request, http_response& response) const {
  std::string_view text = response.body;
  if (called_.is_health_check() && response.content_type.starts_with("text/plain"))
    text = response.status == 200 ? R"("serving")" : R"("not_serving")";
  else if (response.status >= 400)
    return {};
  json_parser parser;
  const auto json = parser.parse(text);
  if (!json) return too_deep_for_grpc();
  response.body =
      encode_response(*called_.response, *json, vector_fields_for(request.header("user-agent").value_or("")));
  response.content_type = message_content_type;
  return {};
}

std::function<boost::asio::awaitable<http_response>(http_request&)> forwarded_calls(
    rest::codec_handler& routes, const qdrant::collection_services& services) {
  return [&routes, services](http_request& request) { return serve_forwarded(request, routes, services); };
}

}  // namespace waggle::grpc
