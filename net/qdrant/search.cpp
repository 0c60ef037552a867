// Searches, recommendations and queries, alone, in batches and in groups.
#include <map>

#include "base/limits.hpp"
#include "base/work_limit.hpp"
#include "net/qdrant/envelope.hpp"
#include "actors/operations/groups.hpp"
#include "actors/operations/query_run.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::qdrant {
namespace {

void write_scored(json_writer& w, const scored_point& p, const open_collection& in, const selection& show) {
  w.begin_object().key("id");
  write_id(w, p.row.id, p.row.integer_id);
  w.member("version", p.row.seq.value).member("score", p.score);
  write_parts(w, p.row, in.config().measure, in.vector, show);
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

/// Vectors of the points that the examples name, from one collection.
result<void> look_up(const collection_reader& reader, const std::vector<example*>& examples) {
  std::vector<std::string> ids;
  for (const auto* e : examples) ids.push_back(e->id->str());
  const auto stored = stored_ids(reader, ids);
  if (!stored) return stored.error();
  for (std::size_t i = 0; i < ids.size(); ++i) ids[i] = (*stored)[i].front();
  auto next = examples.begin();
  return reader.get_each(ids, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
    if (!found) {
      auto text = rest::get_point_or_text(reader, id);
      if (!text) return text.error();
      found = std::move(*text);
    }
    if (!found) return failure(ec::vector_not_found, "No point with id " + id + " found");
    **next++ = {std::move(found->data.id), std::move(found->data.vector)};
    return true;
  });
}

/// From here on every example has a vector that fits the collection.
reply<void> resolve(handler_context& c, const open_collection& in, std::vector<query_request>& queries) {
  std::map<std::string, std::vector<example*>> named;  // "": in the collection itself
  std::map<std::string, std::string> vector_names;
  std::vector<const example*> all;
  result<void> fine;
  for (auto& q : queries)
    each_step(q.root, [&](query_step& step) {
      if (!step.using_name.empty() && step.using_name != in.vector) fine = unknown_vector("using", step.using_name, in.vector);
      if (step.lookup_from == in.config().name || step.lookup_from == c.scope.path_value(0)) {
        if (!step.lookup_name.empty() && step.lookup_name != in.vector) fine = unknown_vector("lookup_from.vector", step.lookup_name, in.vector);
        step.lookup_from.reset();
      }
      for (auto* list : {&step.positive, &step.negative})
        for (auto& e : *list) {
          all.push_back(&e);
          if (!e.id) continue;
          const auto from = step.lookup_from.value_or("");
          named[from].push_back(&e);
          if (!step.lookup_name.empty()) vector_names[from] = step.lookup_name;
        }
    });
  if (!fine) co_return fine.error();
  constexpr std::size_t example_floats_max = 16u << 20;  // of one request; each example has its own copy
  if (all.size() * in.config().dimension > example_floats_max) co_return failure::validation("searches", "name too many examples");
  for (auto& [from, examples] : named) {
    auto reader = in.reader;
    if (!from.empty()) {
      auto other = co_await open(c, from, false);
      if (!other) co_return other.error();
      const auto asked = vector_names.find(from);
      if (asked != vector_names.end() && asked->second != other->vector) co_return unknown_vector("lookup_from.vector", asked->second, other->vector);
      reader = other->reader;
    }
    auto work = c.db.read_disk(c.scope, [&reader, &examples] { return look_up(*reader, examples); });
    auto done = co_await std::move(work);
    if (!done) co_return done.error();
  }
  for (const auto* e : all)
    if (auto fits = in.check_dimension(e->vector); !fits) co_return fits.error();
  co_return result<void>();
}

/// About what the points take in an answer.
std::size_t weight_of(const std::vector<scored_point>& points, const open_collection& in, const selection& show) {
  std::size_t bytes = 0;
  for (const auto& p : points) bytes += p.row.payload.size() + (show.vector ? 12 * in.config().dimension : 0);
  return bytes;
}

failure too_large() {
  return failure(ec::payload_too_large, "The answer would be larger than 128 MiB; ask for fewer points, or less of them");
}

/// Writes one query's answer.
using write_fn = void (*)(json_writer& w, const std::vector<scored_point>& points, const open_collection& in, const selection& show);

void write_points(json_writer& w, const std::vector<scored_point>& points, const open_collection& in, const selection& show) {
  w.begin_object().key("points");
  write_list(w, points, in, show);
  w.end_object();
}

/// The answers of all queries, as JSON.
reply<std::vector<std::string>> run_all(handler_context& c, const open_collection& in, std::vector<query_request> queries, write_fn write) {
  auto resolved = co_await resolve(c, in, queries);
  if (!resolved) co_return resolved.error();
  std::vector<std::string> answers;
  std::size_t answered = 0;
  for (const auto& q : queries) {
    auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
      const auto views = in.reader->views_to_search();
      query_run run(views, q.show.vector);
      auto found = run.page(q.root, q.offset);
      if (!found) return found.error();
      if (answered + weight_of(*found, in, q.show) > answer_bytes_max) return too_large();
      if (q.show.vector) read_vectors(*found);
      std::string out;
      json_writer w(out);
      write(w, *found, in, q.show);
      c.scope.saw_results(found->size(), run.visited_nodes());
      return out;
    });
    auto text = co_await std::move(work);
    if (!text) co_return text.error();
    answered += text->size();
    answers.push_back(std::move(*text));
  }
  co_return answers;
}

database::reply<std::vector<query_request>> read_queries(handler_context& c, std::vector<json_value> list, query_form form, const open_collection& in) {
  return c.db.take_in(c.scope, [list = std::move(list), form, &in]() -> result<std::vector<query_request>> {
    const auto filters = in.filters();
    std::vector<query_request> queries;
    for (const auto& json : list) {
      auto asked = read_query(json, form, filters);
      if (!asked) return asked.error();
      queries.push_back(std::move(*asked));
    }
    return queries;
  });
}

answer one(handler_context& c, query_form form) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  if (auto taken = take_options(c, kind_of(form), body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto reading = read_queries(c, {body->root()}, form, *in);
  auto queries = co_await std::move(reading);
  if (!queries) co_return queries.error();
  auto texts = co_await run_all(c, *in, std::move(*queries), form == query_form::query ? write_points : write_list);
  if (!texts) co_return texts.error();
  co_return enveloped(c.http(), texts->front());
}

answer many(handler_context& c, query_form form) {
  auto body = co_await rest::read_body(c);
  if (!body) co_return body.error();
  rest::decoder fields(body->root());
  const auto list = fields.array({"searches"});
  if (fields.failed()) co_return fields.fault();
  if (list.size() > limits::batch_search_queries_max) co_return failure::validation("searches", "holds more than 100 queries");
  if (auto taken = take_options(c, request_kind::nested, body->root()); !taken) co_return taken.error();
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  std::vector<json_value> searches;
  for (const auto element : list.as_array()) searches.emplace_back(element);
  auto reading = read_queries(c, std::move(searches), form, *in);
  auto queries = co_await std::move(reading);
  if (!queries) co_return queries.error();
  auto texts = co_await run_all(c, *in, std::move(*queries), form == query_form::query ? write_points : write_list);
  if (!texts) co_return texts.error();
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
  auto in = co_await open(c, true);
  if (!in) co_return in.error();
  auto wanted = grouping::parse(body->root());
  if (!wanted) co_return wanted.error();
  auto reading = read_queries(c, {body->root()}, form, *in);
  auto queries = co_await std::move(reading);
  if (!queries) co_return queries.error();
  auto resolved = co_await resolve(c, *in, *queries);
  if (!resolved) co_return resolved.error();
  auto work = c.db.compute(c.scope, [&]() -> result<std::string> {
    const auto views = in->reader->views_to_search();
    auto groups = find_groups(views, queries->front().root, *wanted, queries->front().show.vector);
    if (!groups) return groups.error();
    std::size_t hits = 0, bytes = 0;
    for (const auto& group : *groups) bytes += weight_of(group.hits, *in, queries->front().show);
    if (bytes > answer_bytes_max) return too_large();
    if (queries->front().show.vector)
      for (auto& group : *groups) read_vectors(group.hits);
    std::string out;
    json_writer w(out);
    w.begin_object().key("groups").begin_array();
    for (const auto& group : *groups) {
      w.begin_object().member_raw("id", group.id).key("hits");
      write_list(w, group.hits, *in, queries->front().show);
      w.end_object();
      hits += group.hits.size();
    }
    w.end_array().end_object();
    c.scope.saw_results(hits, 0);
    return out;
  });
  auto text = co_await std::move(work);
  if (!text) co_return text.error();
  co_return enveloped(c.http(), *text);
}

}  // namespace

answer search(handler_context& c) { return one(c, query_form::search); }
answer search_batch(handler_context& c) { return many(c, query_form::search); }
answer search_groups(handler_context& c) { return in_groups(c, query_form::search); }
answer query(handler_context& c) { return one(c, query_form::query); }
answer query_batch(handler_context& c) { return many(c, query_form::query); }
answer query_groups(handler_context& c) { return in_groups(c, query_form::query); }
answer recommend(handler_context& c) { return one(c, query_form::recommend); }
answer recommend_batch(handler_context& c) { return many(c, query_form::recommend); }

}  // namespace waggle::qdrant
