// The routes that read points: searches, look-ups by id, pages, counts and facets.
#include <algorithm>

#include "net/qdrant/json_results.hpp"
#include "net/qdrant/point_reads.hpp"
#include "net/qdrant/read_decoder.hpp"
#include "net/qdrant/strict_admission.hpp"

namespace waggle::qdrant {
namespace {

answer read_route(handler_context& c, read_form form) {
  const bool body_is_optional = form.kind == read_kind::page || form.kind == read_kind::count;
  const auto body = co_await rest::read_body(c, body_is_optional);
  if (!body) co_return body.error();
  const auto root = body->root();
  const auto steps = check_searches(form, root);
  if (!steps) co_return steps.error();
  if (auto taken = take_options(c, kind_of(form), root); !taken) co_return taken.error();
  if (auto checked = check_read(form, root); !checked) co_return checked.error();
  const auto in = co_await open_for_read(c, form.kind);
  if (!in) co_return in.error();
  if (*steps != 0)
    if (const auto room = co_await ops::reserve_steps(c, *steps); !room) co_return room.error();
  auto decoding = c.db.take_in(c.scope, [&] { return decode_read(form, root, {in->vectors, in->filters()}); });
  auto request = co_await std::move(decoding);
  if (!request) co_return request.error();
  json_results results(form.query);
  const auto timeout_s = timeout_of(c.http(), root).value();
  co_return co_await run_read(c, *in, *request, results, timeout_s);
}

/// A GET shows the whole point, unless a query parameter says otherwise.
selection selection_in_query(const http_request& request) {
  const auto shows = [&](std::string_view name) {
    return !equals_ignoring_case(request.parameter(name).value_or(""), "false");
  };
  selection show;
  show.payload.whole = shows("with_payload");
  show.vector = shows("with_vector") && shows("with_vectors");
  return show;
}

result<read_request> ids_in_query(const http_request& request) {
  const auto list = request.parameter("ids");
  if (!list) return failure::validation("ids", "is required: a comma-separated list of ids");
  id_read read{{}, selection_in_query(request)};
  for (std::string_view rest = *list; !rest.empty();) {
    const auto end = std::min(rest.find(','), rest.size());
    const auto id = point_id::parse(rest.substr(0, end), "ids");
    if (!id) return id.error();
    read.ids.push_back(id->str());
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  return read_request(std::move(read));
}

http_response shown_point(const http_request& request, const point_record& found, const vector_catalog& vectors) {
  const auto show = selection_in_query(request);
  return enveloped(request, json_results().lookup(fields_of(found.seq, found.data), {vectors, show}).value());
}

}  // namespace

answer search(handler_context& c) { return read_route(c, {read_kind::search, query_form::search}); }
answer search_batch(handler_context& c) { return read_route(c, {read_kind::batch, query_form::search}); }
answer search_groups(handler_context& c) { return read_route(c, {read_kind::groups, query_form::search}); }
answer query(handler_context& c) { return read_route(c, {read_kind::search}); }
answer query_batch(handler_context& c) { return read_route(c, {read_kind::batch}); }
answer query_groups(handler_context& c) { return read_route(c, {read_kind::groups}); }
answer recommend(handler_context& c) { return read_route(c, {read_kind::search, query_form::recommend}); }
answer recommend_batch(handler_context& c) { return read_route(c, {read_kind::batch, query_form::recommend}); }
answer recommend_groups(handler_context& c) { return read_route(c, {read_kind::groups, query_form::recommend}); }
answer discover(handler_context& c) { return read_route(c, {read_kind::search, query_form::discover}); }
answer discover_batch(handler_context& c) { return read_route(c, {read_kind::batch, query_form::discover}); }
answer retrieve(handler_context& c) { return read_route(c, {read_kind::by_id}); }
answer scroll(handler_context& c) { return read_route(c, {read_kind::page}); }
answer count(handler_context& c) { return read_route(c, {read_kind::count}); }
answer facet(handler_context& c) { return read_route(c, {read_kind::facet}); }

answer retrieve_listed(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
  auto request = ids_in_query(c.http());
  if (!request) co_return request.error();
  const auto in = co_await open_for_read(c, read_kind::by_id);
  if (!in) co_return in.error();
  json_results results;
  const auto timeout_s = timeout_of(c.http(), {}).value();
  co_return co_await run_read(c, *in, *request, results, timeout_s);
}

answer show_point(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  const auto in = co_await open_for_read(c, read_kind::by_id);
  if (!in) co_return in.error();
  if (in->schema->strict()) {
    const strict_request asked = strict_lookup{1};
    const auto timeout_s = timeout_of(c.http(), {}).value();
    if (const auto admitted = co_await admit_strictly(c, *in, asked, timeout_s); !admitted) co_return admitted.error();
  }
  const auto found = co_await ops::retrieve_one(c, *in, id->str());
  if (!found) co_return found.error();
  if (!*found) co_return failure(ec::vector_not_found, "Point with id " + id->str() + " does not exists!");
  co_return shown_point(c.http(), **found, in->vectors);
}

}  // namespace waggle::qdrant
