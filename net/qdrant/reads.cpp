// Points by id, pages of points, counts and facets.
#include <algorithm>

#include "net/qdrant/envelope.hpp"
#include "net/rest/data_request.hpp"

namespace waggle::qdrant {
namespace {

void write_record(json_writer& w, const row_fields& row, const open_collection& in, const selection& show, const std::optional<std::string>& order_value = {}) {
  w.begin_object().key("id");
  write_id(w, row.id, row.integer_id);
  write_parts(w, row, in.vectors, show);
  if (order_value) w.member_raw("order_value", *order_value);
  w.end_object();
}

failure too_large() { return failure(ec::payload_too_large, "The answer would be larger than 128 MiB; ask for fewer points"); }

/// Those that are there, in the order asked for.
answer listed(handler_context& c, const open_collection& in, std::vector<std::string> ids, selection show) {
  std::string out;
  json_writer w(out);
  w.begin_array();
  const point_sink write = [&](const point_record& found) {
    write_record(w, fields_of(found.seq, found.data), in, show);
    return out.size() <= answer_bytes_max ? c.scope.reserve_answer(out.size()) : result<void>(too_large());
  };
  if (const auto read = co_await ops::retrieve(c, in, ids, write); !read) co_return read.error();
  w.end_array();
  co_return enveloped(c.http(), out);
}

result<page> read_page(const json_value& body, const open_collection& in) {
  page p;
  rest::decoder d(body);
  p.limit = read_limit(d);
  p.offset = d.id({"offset"});
  p.show = read_selection(d, in.vectors, true);
  if (d.failed()) return d.fault();
  auto accept = in.read_filter(body);
  if (!accept) return accept.error();
  p.accept = std::move(*accept);
  if (const auto order = body["order_by"]; !order.missing()) {
    auto read = ordering::parse(order);
    if (!read) return read.error();
    if (p.offset) return failure::validation("offset", "cannot be combined with order_by; use order_by.start_from");
    p.order = std::move(*read);
  }
  return p;
}

/// Where the next page begins is told: a page by id ends early rather than be too large. One by a value of the payload has no next one.
result<std::string> write_page(call_context& scope, const scored_points& rows, const page& p, const open_collection& in) {
  std::string out;
  out.reserve(expected_bytes(rows, p.show));
  json_writer w(out);
  w.begin_object().key("points").begin_array();
  std::size_t shown = 0;
  while (shown < std::min(p.limit, rows.size()) && out.size() < answer_bytes_max) {
    const auto& one = rows[shown++];
    write_record(w, one.row, in, p.show, one.order_value);
    if (const auto room = scope.reserve_answer(std::min(out.size(), answer_bytes_max)); !room) return room.error();
  }
  if (p.order && out.size() >= answer_bytes_max) return too_large();
  w.end_array().key("next_page_offset");
  if (shown < rows.size())
    write_id(w, rows[shown].row.id, rows[shown].row.integer_id);
  else
    w.null();
  w.end_object();
  return out;
}

/// A GET shows the whole point, unless a query parameter says otherwise.
selection selection_in_query(const http_request& request) {
  const auto shows = [&](std::string_view name) { return !equals_ignoring_case(request.parameter(name).value_or(""), "false"); };
  selection show;
  show.payload.whole = shows("with_payload");
  show.vector = shows("with_vector") && shows("with_vectors");
  return show;
}

}  // namespace

answer retrieve(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::retrieve, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"ids"});
  if (fields.failed()) co_return fields.fault();
  if (const auto room = co_await reserve_ids(c, list.size()); !room) co_return room.error();
  auto ids = rest::read_ids(list, "ids");
  if (!ids) co_return ids.error();
  auto in = co_await open(c, request_kind::retrieve, body->root(), false);
  if (!in) co_return in.error();
  auto show = read_selection(fields, in->vectors, true);
  if (fields.failed()) co_return fields.fault();
  co_return co_await listed(c, *in, std::move(*ids), std::move(show));
}

answer retrieve_listed(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
  const auto list = c.http().parameter("ids");
  if (!list) co_return failure::validation("ids", "is required: a comma-separated list of ids");
  std::vector<std::string> ids;
  for (std::string_view rest = *list; !rest.empty();) {
    const auto end = std::min(rest.find(','), rest.size());
    auto id = point_id::parse(rest.substr(0, end), "ids");
    if (!id) co_return id.error();
    ids.push_back(id->str());
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  auto in = co_await open(c, request_kind::retrieve, json_value(), false);
  if (!in) co_return in.error();
  auto show = selection_in_query(c.http());
  co_return co_await listed(c, *in, std::move(ids), std::move(show));
}

answer show_point(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  auto in = co_await open(c, request_kind::retrieve, json_value(), false);
  if (!in) co_return in.error();
  const auto found = co_await ops::retrieve_one(c, *in, id->str());
  if (!found) co_return found.error();
  if (!*found) co_return failure(ec::vector_not_found, "Point with id " + id->str() + " does not exists!");
  auto show = selection_in_query(c.http());
  std::string out;
  json_writer w(out);
  write_record(w, fields_of((*found)->seq, (*found)->data), *in, show);
  co_return enveloped(c.http(), out);
}

answer scroll(handler_context& c) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::scroll, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, request_kind::scroll, body->root(), true);
  if (!in) co_return in.error();
  auto asked = read_page(body->root(), *in);
  if (!asked) co_return asked.error();
  const encoder<scored_points> encode = [&](const scored_points& rows) { return write_page(c.scope, rows, *asked, *in); };
  auto text = co_await ops::scroll(c, *in, *asked, encode);
  // Remote shards refuse to send too much. The page says where the next begins, so it may be shorter.
  while (!text && text.error().code == ec::payload_too_large && !asked->order && asked->limit > 1) {
    asked->limit = (asked->limit + 3) / 4;
    text = co_await ops::scroll(c, *in, *asked, encode);
  }
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

answer count(handler_context& c) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::count, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, request_kind::count, body->root(), true);
  if (!in) co_return in.error();
  const auto accept = in->read_filter(body->root());
  if (!accept) co_return accept.error();
  const auto matches = co_await ops::count(c, *in, *accept);
  if (!matches) co_return matches.error();
  std::string out;
  json_writer(out).begin_object().member("count", *matches).end_object();
  co_return enveloped(c.http(), out);
}

answer facet(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::facet, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto name = fields.text({"key"});
  const auto limit = read_limit(fields);
  if (fields.failed()) co_return fields.fault();
  if (const auto key = payload_path::parse(name, "key"); !key) co_return key.error();
  auto in = co_await open(c, request_kind::facet, body->root(), true);
  if (!in) co_return in.error();
  const auto accept = in->read_filter(body->root());
  if (!accept) co_return accept.error();
  const encoder<std::vector<facet_count>> encode = [&](const std::vector<facet_count>& hits) -> result<std::string> {
    std::string out;
    json_writer w(out);
    w.begin_object().key("hits").begin_array();
    for (const auto& hit : hits) w.begin_object().member_raw("value", hit.value).member("count", hit.points).end_object();
    w.end_array().end_object();
    return out;
  };
  const auto text = co_await ops::facet(c, *in, name, *accept, limit, encode);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace waggle::qdrant
