// Searches, recommendations, discoveries and queries, alone, in batches and in groups.
#include "base/limits.hpp"
#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"
#include "net/qdrant/query.hpp"

namespace waggle::qdrant {
namespace {

void write_scored(json_writer& w, const scored_point& p, const open_collection& in, const selection& show) {
  w.begin_object().key("id");
  write_id(w, p.row.id, p.row.integer_id);
  w.member("version", p.row.seq.value).member("score", p.score);
  write_parts(w, p.row, in.vectors, show);
  if (p.order_value) w.member_raw("order_value", *p.order_value);
  w.end_object();
}

void write_list(json_writer& w, const std::vector<scored_point>& points, const open_collection& in, const selection& show) {
  w.begin_array();
  for (const auto& p : points) {
    work_limit::check();
    write_scored(w, p, in, show);
  }
  w.end_array();
}

result<grouping> read_grouping(const json_value& body) {
  rest::decoder d(body);
  const auto text = d.text({"group_by"});
  const auto size = d.integer({"group_size"}, 3, 1, 1000);
  if (d.integer({"offset"}, 0, 0, points_max) != 0) d.refuse("offset", "is not supported for groups; raise `limit` instead");
  if (d.failed()) return d.fault();
  auto key = payload_path::parse(text, "group_by");
  if (!key) return key.error();
  return grouping{std::move(*key), std::string(text), size};
}

/// `with_lookup`: a collection's name, or {collection, with_payload?, with_vectors?}.
reply<group_lookup> open_lookup(handler_context& c, json_value json) {
  const auto name = json.is_object() ? json["collection"] : json;
  if (!name.is_string()) co_return failure::validation("with_lookup", "must be the name of a collection, or an object with `collection`");
  if (auto checked = check_members(json, request_kind::nested); !checked) co_return checked.error();
  std::string collection(name.as_string());
  auto from = co_await ops::open(c, std::move(collection), false);
  if (!from) co_return from.error();
  selection show;
  show.payload.whole = true;
  if (json.is_object()) {
    rest::decoder fields(json);
    show = read_selection(fields, from->vectors, true);
    if (fields.failed()) co_return fields.fault();
  }
  group_lookup lookup{*from, nullptr};
  lookup.encode = [show, vectors = from->vectors](const point_record& found) {
    std::string out;
    json_writer w(out);
    write_id(w.begin_object().key("id"), found.data.id.str(), found.data.id.integer());
    write_parts(w, fields_of(found.seq, found.data), vectors, show);
    w.end_object();
    return out;
  };
  co_return lookup;
}

database::reply<std::vector<query_request>> read_queries(handler_context& c, std::vector<json_value> list, query_form form, const open_collection& in) {
  return c.db.take_in(c.scope, [list = std::move(list), form, &in]() -> result<std::vector<query_request>> {
    const auto& filters = in.filters();
    std::vector<query_request> queries;
    for (const auto& json : list) {
      auto asked = read_query(json, form, filters, in.vectors);
      if (!asked) return asked.error();
      queries.push_back(std::move(*asked));
    }
    return queries;
  });
}

answer run_queries(handler_context& c, query_form form, bool batch) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  std::vector<json_value> searches;
  if (batch) {
    rest::decoder fields(body->root());
    const auto list = fields.array({"searches"});
    if (fields.failed()) co_return fields.fault();
    if (list.size() > limits::batch_search_queries_max) co_return failure::validation("searches", "holds more than 100 queries");
    for (const auto element : list.as_array()) searches.emplace_back(element);
  } else {
    searches.push_back(body->root());
  }
  for (const auto& one : searches)
    if (!one["group_by"].missing()) co_return failure::validation("group_by", "would be ignored; use the route that ends in /groups");
  const auto kind = batch ? request_kind::nested : kind_of(form);
  if (auto taken = take_options(c, kind, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, kind, body->root(), true);
  if (!in) co_return in.error();
  auto reading = read_queries(c, std::move(searches), form, *in);
  auto queries = co_await std::move(reading);
  if (!queries) co_return queries.error();
  const encoder<scored_points, selection> encode = [&in, form](const scored_points& points, const selection& show) {
    std::string out;
    out.reserve(expected_bytes(points, show));
    json_writer w(out);
    if (form == query_form::query) w.begin_object().key("points");
    write_list(w, points, *in, show);
    if (form == query_form::query) w.end_object();
    return out;
  };
  const auto texts = co_await ops::query(c, *in, *queries, encode);
  if (!texts) co_return texts.error();
  if (!batch) co_return enveloped(c.http(), texts->front());
  std::string out;
  json_writer w(out);
  w.begin_array();
  for (const auto& text : *texts) w.raw(text);
  w.end_array();
  co_return enveloped(c.http(), out);
}

answer in_groups(handler_context& c, query_form form) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, kind_of(form), body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, kind_of(form), body->root(), true);
  if (!in) co_return in.error();
  auto wanted = read_grouping(body->root());
  if (!wanted) co_return wanted.error();
  auto reading = read_queries(c, {body->root()}, form, *in);
  auto queries = co_await std::move(reading);
  if (!queries) co_return queries.error();
  std::optional<group_lookup> lookup;
  if (const auto asked = body->root()["with_lookup"]; !asked.missing()) {
    auto opened = co_await open_lookup(c, asked);
    if (!opened) co_return opened.error();
    lookup = std::move(*opened);
  }
  const encoder<std::vector<point_group>> encode = [&](const std::vector<point_group>& groups) {
    std::string out;
    json_writer w(out);
    w.begin_object().key("groups").begin_array();
    for (const auto& group : groups) {
      w.begin_object().member_raw("id", group.id).key("hits");
      write_list(w, group.hits, *in, queries->front().show);
      if (!group.lookup.empty()) w.member_raw("lookup", group.lookup);
      w.end_object();
    }
    w.end_array().end_object();
    return out;
  };
  const group_lookup* join = lookup ? &*lookup : nullptr;
  auto text = co_await ops::query_groups(c, *in, queries->front(), *wanted, join, encode);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace

answer search(handler_context& c) { return run_queries(c, query_form::search, false); }
answer search_batch(handler_context& c) { return run_queries(c, query_form::search, true); }
answer search_groups(handler_context& c) { return in_groups(c, query_form::search); }
answer query(handler_context& c) { return run_queries(c, query_form::query, false); }
answer query_batch(handler_context& c) { return run_queries(c, query_form::query, true); }
answer query_groups(handler_context& c) { return in_groups(c, query_form::query); }
answer recommend(handler_context& c) { return run_queries(c, query_form::recommend, false); }
answer recommend_batch(handler_context& c) { return run_queries(c, query_form::recommend, true); }
answer recommend_groups(handler_context& c) { return in_groups(c, query_form::recommend); }
answer discover(handler_context& c) { return run_queries(c, query_form::discover, false); }
answer discover_batch(handler_context& c) { return run_queries(c, query_form::discover, true); }

}  // namespace waggle::qdrant
