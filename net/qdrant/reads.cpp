// Points by id, pages of points, counts and facets.
#include <algorithm>

#include "net/qdrant/envelope.hpp"
#include "net/qdrant/query_run.hpp"
#include "net/qdrant/shard_questions.hpp"
#include "net/rest/search_request.hpp"
#include "net/rest/write_support.hpp"

namespace waggle::qdrant {
namespace {

void write_record(json_writer& w, const row_fields& row, const open_collection& in, const selection& show, const std::optional<std::string>& order_value = {}) {
  w.begin_object().key("id");
  write_id(w, row.id, row.integer_id);
  write_parts(w, row, in.config().measure, in.vector, show);
  if (order_value) w.member_raw("order_value", *order_value);
  w.end_object();
}

failure too_large() { return failure(ec::payload_too_large, "The answer would be larger than 128 MiB; ask for fewer points"); }

/// Those that are there, in the order asked for.
answer listed(handler_context& c, const open_collection& in, std::vector<std::string> ids, selection show) {
  auto work = c.db.read_disk(c.scope, [&]() -> result<std::string> {
    std::string out;
    json_writer w(out);
    w.begin_array();
    const auto read = in.reader->get_each(ids, [&](const std::string&, std::optional<point_record>& found) -> result<bool> {
      if (found) write_record(w, row_of(found->data, found->seq), in, show);
      return out.size() <= answer_bytes_max ? result<bool>(true) : too_large();
    });
    if (!read) return read.error();
    w.end_array();
    return out;
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

struct page {
  std::size_t limit = 10;
  std::optional<point_id> offset;
  std::optional<ordering> order;
  filter accept;
  selection show;
};

result<page> read_page(const json_value& body) {
  page p;
  rest::decoder d(body);
  p.limit = d.integer({"limit"}, 10, 1, points_max);
  p.offset = d.id({"offset"});
  p.show = read_selection(d, true);
  if (d.failed()) return d.fault();
  auto accept = rest::read_filter(body);
  if (!accept) return accept.error();
  p.accept = accept->value_or(filter());
  if (const auto order = body["order_by"]; !order.missing()) {
    auto read = ordering::parse(order);
    if (!read) return read.error();
    if (p.offset) return failure::validation("offset", "can't go with order_by; use order_by.start_from");
    p.order = std::move(*read);
  }
  return p;
}

/// Where the next page begins is told: a page by id ends early rather than be too large. One by a value of the payload has no next one.
result<std::string> write_page(shard_view::views shards, const page& p, const open_collection& in) {
  query_step step;
  step.what = p.order ? query_step::kind::order : query_step::kind::by_id;
  step.order = p.order;
  step.from = p.offset;
  step.accept = p.accept;
  step.limit = p.order ? p.limit : p.limit + 1;
  const auto rows = query_run(shards, p.show.vector).run(step);
  if (!rows) return rows.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("points").begin_array();
  std::size_t shown = 0;
  while (shown < std::min(p.limit, rows->size()) && out.size() < answer_bytes_max) {
    const auto& one = (*rows)[shown++];
    write_record(w, one.row, in, p.show, one.order_value);
  }
  if (p.order && out.size() >= answer_bytes_max) return too_large();
  w.end_array().key("next_page_offset");
  if (shown < rows->size())
    write_id(w, (*rows)[shown].row.id, (*rows)[shown].row.integer_id);
  else
    w.null();
  w.end_object();
  return out;
}

}  // namespace

answer retrieve(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto timed = take_timeout(c, body->root()); !timed) co_return timed.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"ids"});
  auto show = read_selection(fields, true);
  if (fields.failed()) co_return fields.fault();
  if (list.size() > points_max) co_return failure::validation("ids", "holds more than 10000 ids");
  std::vector<std::string> ids;
  for (const auto element : list.as_array()) {
    auto id = rest::read_id(json_value(element), "ids");
    if (!id) co_return id.error();
    ids.push_back(id->str());
  }
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  co_return co_await listed(c, *in, std::move(ids), std::move(show));
}

answer retrieve_listed(handler_context& c) {
  const auto list = c.http().parameter("ids");
  if (!list) co_return failure::validation("ids", "is required: ids with a comma between them");
  std::vector<std::string> ids;
  for (std::string_view rest = *list; !rest.empty();) {
    const auto end = std::min(rest.find(','), rest.size());
    auto id = point_id::parse(rest.substr(0, end), "ids");
    if (!id) co_return id.error();
    ids.push_back(id->str());
    rest.remove_prefix(std::min(end + 1, rest.size()));
  }
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  selection show;
  show.payload.whole = show.vector = true;
  co_return co_await listed(c, *in, std::move(ids), std::move(show));
}

answer show_point(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  auto work = c.db.read_disk(c.scope, [r = in->reader, id = id->str()] { return r->get(id); });
  auto found = co_await std::move(work);
  if (!found) co_return found.error();
  if (!*found) co_return failure(ec::vector_not_found, "Point with id " + id->str() + " does not exists!");
  selection show;
  show.payload.whole = show.vector = true;
  std::string out;
  json_writer w(out);
  write_record(w, row_of((*found)->data, (*found)->seq), *in, show);
  co_return enveloped(c.http(), out);
}

answer scroll(handler_context& c) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto timed = take_timeout(c, body->root()); !timed) co_return timed.error();
  const auto asked = read_page(body->root());
  if (!asked) co_return asked.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in->reader->views();
    return write_page(views, *asked, *in);
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

answer count(handler_context& c) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto timed = take_timeout(c, body->root()); !timed) co_return timed.error();
  const auto accept = rest::read_filter(body->root());
  if (!accept) co_return accept.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::size_t> {
    const auto views = in->reader->views();
    return shard_view::count(views, *accept ? &**accept : nullptr);
  });
  auto matches = co_await std::move(work);
  if (!matches) co_return matches.error();
  std::string out;
  json_writer(out).begin_object().member("count", *matches).end_object();
  co_return enveloped(c.http(), out);
}

answer facet(handler_context& c) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto timed = take_timeout(c, body->root()); !timed) co_return timed.error();
  rest::decoder fields(body->root());
  const auto name = fields.text({"key"});
  const auto limit = fields.integer({"limit"}, 10, 1, points_max);
  if (fields.failed()) co_return fields.fault();
  if (const auto key = payload_path::parse(name, "key"); !key) co_return key.error();
  const auto accept = rest::read_filter(body->root());
  if (!accept) co_return accept.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in->reader->views();
    const auto counted = count_values(views, name, accept->value_or(filter()));
    std::vector<std::pair<std::string, std::uint64_t>> hits(counted.begin(), counted.end());
    std::ranges::stable_sort(hits, std::greater(), [](const auto& hit) { return hit.second; });
    std::string out;
    json_writer w(out);
    w.begin_object().key("hits").begin_array();
    for (std::size_t i = 0; i < std::min<std::size_t>(limit, hits.size()); ++i)
      w.begin_object().member_raw("value", hits[i].first).member("count", hits[i].second).end_object();
    w.end_array().end_object();
    return out;
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace waggle::qdrant
