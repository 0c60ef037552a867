// Points by id, pages of points, counts and facets.
#include <algorithm>
#include <map>
#include <set>
#include <variant>

#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"
#include "actors/operations/query_run.hpp"
#include "actors/operations/shard_questions.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/payload/uuid.hpp"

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

/// The stored id of each. Several spellings of a UUID give its point once.
result<std::vector<std::string>> ids_to_read(const collection_reader& reader, const std::vector<std::string>& asked) {
  const auto stored = stored_ids(reader, asked);
  if (!stored) return stored.error();
  std::map<std::string_view, std::string_view> asked_as;
  std::vector<std::string> ids;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    const auto& id = (*stored)[i].front();
    if (asked_as.emplace(id, asked[i]).first->second == asked[i]) ids.push_back(id);
  }
  return ids;
}

/// Those that are there, in the order asked for.
answer listed(handler_context& c, const open_collection& in, std::vector<std::string> ids, selection show) {
  auto work = c.db.read_disk(c.scope, [&]() -> result<std::string> {
    const auto stored = ids_to_read(*in.reader, ids);
    if (!stored) return stored.error();
    const auto texts = rest::texts_among(*in.reader, *stored);
    if (!texts) return texts.error();
    std::string out;
    json_writer w(out);
    w.begin_array();
    const auto read = in.reader->get_each(*stored, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
      if (texts->contains(id)) {
        auto whole = rest::get_point_or_text(*in.reader, id);
        if (!whole) return whole.error();
        found = std::move(*whole);
      }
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

result<page> read_page(const json_value& body, const open_collection& in) {
  page p;
  rest::decoder d(body);
  p.limit = d.integer({"limit"}, 10, 1, points_max);
  p.offset = d.id({"offset"});
  p.show = read_selection(d, in.vector, true);
  if (d.failed()) return d.fault();
  auto accept = in.read_filter(body);
  if (!accept) return accept.error();
  p.accept = std::move(*accept);
  if (const auto order = body["order_by"]; !order.missing()) {
    auto read = ordering::parse(order);
    if (!read) return read.error();
    if (p.offset) return failure::validation("offset", "can't go with order_by; use order_by.start_from");
    p.order = std::move(*read);
  }
  return p;
}

/// A scroll lists a point once for each of its values. The first `limit` entries all belong to the first `limit` points.
std::vector<scored_point> once_per_value(const std::vector<scored_point>& points, const ordering& order, std::size_t limit) {
  using entry = std::pair<long double, const scored_point*>;
  const auto before = [&](const entry& a, const entry& b) {
    return a.first != b.first ? order.before(a.first, b.first) : place_of(a.second->row) < place_of(b.second->row);
  };
  std::set<entry, decltype(before)> first(before);
  for (const auto& one : points) {
    work_limit::check();
    for (const auto value : order.values(one.row.payload)) {
      first.emplace(value, &one);
      if (first.size() > limit) first.erase(std::prev(first.end()));
    }
  }
  std::vector<scored_point> entries;
  for (const auto& [value, one] : first) entries.emplace_back(*one).order_value = order_text(value);
  return entries;
}

/// Where the next page begins is told: a page by id ends early rather than be too large. One by a value of the payload has no next one.
result<std::string> write_page(shard_view::views shards, const page& p, const open_collection& in) {
  query_step step;
  step.what = p.order ? query_step::kind::order : query_step::kind::by_id;
  step.order = p.order;
  step.from = p.offset;
  step.accept = p.accept;
  step.limit = p.order ? p.limit : p.limit + 1;
  auto rows = query_run(shards, p.show.vector).run(step);
  if (!rows) return rows.error();
  if (p.order) *rows = once_per_value(*rows, *p.order, p.limit);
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

using facet_hit = counts::value_type;

/// The most frequent first. Ties ascend by value: strings, then integers, then booleans.
std::vector<const facet_hit*> sorted_facet(const counts& counted) {
  std::map<std::variant<std::string, std::int64_t, std::uint64_t, bool>, const facet_hit*> by_value;
  json_parser parser;
  for (const auto& hit : counted) {
    work_limit::check();
    const auto value = parser.parse(hit.first);
    if (!value) continue;
    if (value->is_string())
      by_value.emplace(std::string(value->as_string()), &hit);
    else if (std::int64_t number = 0; value->get_int64(number))
      by_value.emplace(number, &hit);
    else if (std::uint64_t large = 0; value->get_uint64(large))
      by_value.emplace(large, &hit);
    else
      by_value.emplace(hit.first == "true", &hit);
  }
  std::vector<const facet_hit*> hits;
  for (const auto& [value, hit] : by_value) hits.push_back(hit);
  std::ranges::stable_sort(hits, std::greater(), &facet_hit::second);
  return hits;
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
  if (list.size() > points_max) co_return failure::validation("ids", "holds more than 10000 ids");
  std::vector<std::string> ids;
  for (const auto element : list.as_array()) {
    auto id = rest::read_id(json_value(element), "ids");
    if (!id) co_return id.error();
    ids.push_back(id->str());
  }
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  auto show = read_selection(fields, in->vector, true);
  if (fields.failed()) co_return fields.fault();
  co_return co_await listed(c, *in, std::move(ids), std::move(show));
}

answer retrieve_listed(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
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
  auto show = selection_in_query(c.http());
  co_return co_await listed(c, *in, std::move(ids), std::move(show));
}

answer show_point(handler_context& c) {
  if (auto taken = take_options(c, request_kind::retrieve); !taken) co_return taken.error();
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  auto in = co_await open(c, false);
  if (!in) co_return in.error();
  auto work = c.db.read_disk(c.scope, [&]() -> result<std::optional<point_record>> {
    const auto stored = ids_to_read(*in->reader, {id->str()});
    return stored ? rest::get_point_or_text(*in->reader, stored->front()) : stored.error();
  });
  auto found = co_await std::move(work);
  if (!found) co_return found.error();
  if (!*found) co_return failure(ec::vector_not_found, "Point with id " + id->str() + " does not exists!");
  auto show = selection_in_query(c.http());
  std::string out;
  json_writer w(out);
  write_record(w, row_of((*found)->data, (*found)->seq), *in, show);
  co_return enveloped(c.http(), out);
}

answer scroll(handler_context& c) {
  auto body = co_await rest::read_body(c, true);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, request_kind::scroll, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto asked = read_page(body->root(), *in);
  if (!asked) co_return asked.error();
  if (asked->offset && canonical_uuid(asked->offset->str())) {
    auto finding = c.db.read_disk(c.scope, [&] { return ids_to_read(*in->reader, {asked->offset->str()}); });
    const auto stored = co_await std::move(finding);
    if (!stored) co_return stored.error();
    asked->offset = point_id::trusted(stored->front(), false);
  }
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
  if (auto taken = take_options(c, request_kind::count, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  const auto accept = in->read_filter(body->root());
  if (!accept) co_return accept.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::size_t> {
    const auto views = in->reader->views();
    return shard_view::count(views, accept->matches_all() ? nullptr : &*accept);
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
  if (auto taken = take_options(c, request_kind::facet, body->root()); !taken) co_return taken.error();
  rest::decoder fields(body->root());
  const auto name = fields.text({"key"});
  const auto limit = fields.integer({"limit"}, 10, 1, points_max);
  if (fields.failed()) co_return fields.fault();
  if (const auto key = payload_path::parse(name, "key"); !key) co_return key.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  const auto accept = in->read_filter(body->root());
  if (!accept) co_return accept.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in->reader->views();
    const auto counted = count_values(views, name, *accept);
    const auto hits = sorted_facet(counted);
    std::string out;
    json_writer w(out);
    w.begin_object().key("hits").begin_array();
    for (std::size_t i = 0; i < std::min<std::size_t>(limit, hits.size()); ++i)
      w.begin_object().member_raw("value", hits[i]->first).member("count", hits[i]->second).end_object();
    w.end_array().end_object();
    return out;
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace waggle::qdrant
