// The native routes that get, upsert, update and delete points.
#include <algorithm>

#include "actors/documents/documents.hpp"
#include "actors/operations/point_reads.hpp"
#include "actors/operations/write.hpp"
#include "net/rest/data_request.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/point_writes.hpp"
#include "net/rest/search_decoders.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/vectorizer_prefix.hpp"
#include "storage/json/point_request.hpp"

namespace waggle::rest {
namespace {

void write_point_results(call_context& scope, json_writer& w, const ops::write_result& done,
                         const std::vector<std::string>& given_ids) {
  w.begin_array();
  for (std::size_t index = 0; index < done.items.size(); ++index) {
    const auto& item = done.items[index];
    scope.saw_batch_item(item.code);
    begin_item(w, index, item.code, item.error);
    if (const auto& id = item.code == ec::ok ? item.id : given_ids[index]; !id.empty()) w.member("id", id);
    if (item.code == ec::ok && item.chunked) w.member("chunk_ids", item.point_ids);
    w.end_object();
  }
  w.end_array();
}

std::string write_upserted(call_context& scope, const finished_write& finished, double seconds) {
  const auto& done = finished.done;
  const auto failed = done.items.size() - std::ranges::count(done.items, ec::ok, &ops::batch_item::code);
  const std::string_view shortfall = failed < done.items.size() ? "partial" : "failed";
  std::string out;
  json_writer w(out);
  w.begin_object().member("status", failed == 0 ? "acknowledged" : shortfall).member("operation_id", done.operation_id);
  w.member("inserted", done.inserted).member("updated", done.updated).member("collection", finished.collection);
  w.key("result").begin_object().member("status", "completed").member("operation_id", done.operation_id).end_object();
  if (finished.given_ids) {
    write_point_results(scope, w.member("failed", failed).key("results"), done, *finished.given_ids);
  } else if (finished.had_texts_or_fresh_ids) {
    w.key("ids").begin_array();
    for (const auto& item : done.items) w.value(item.id);
    w.end_array();
  }
  write_created(w, done);
  w.member("time", seconds).end_object();
  return out;
}

std::string write_one_text(const std::string& collection, const ops::write_result& done) {
  const auto& text = done.items.front();
  std::string out;
  json_writer w(out);
  w.begin_object().member("message", "Text inserted").member("vectors_created", text.point_ids.size());
  w.member("vector_ids", text.point_ids).member("collection", collection).member("chunked", text.chunked);
  write_created(w, done);
  w.end_object();
  return out;
}

std::string write_one_deletion(const std::string& id) {
  std::string out;
  json_writer(out).begin_object().member("message", "Vector '" + id + "' deleted").member("success", true).end_object();
  return out;
}

std::string write_finished(call_context& scope, write_form form, const finished_write& finished,
                           const stopwatch& watch) {
  const auto& done = finished.done;
  const auto& name = finished.collection;
  switch (form) {
    case write_form::points: return write_upserted(scope, finished, watch.seconds());
    case write_form::vectors: return write_batch(scope, done, name, "insert", "inserted", watch.ms());
    case write_form::text: return write_one_text(name, done);
    case write_form::texts: return write_batch(scope, done, name, "insert", "inserted", watch.ms(), "client_id");
    case write_form::deletion: return write_one_deletion(done.items.front().id);
    case write_form::deletions: return write_batch(scope, done, name, "delete", "deleted", watch.ms());
    default: return write_batch(scope, done, name, "update", "updated", watch.ms());
  }
}

answer show_point(handler_context& c, const std::string& name, const std::string& id) {
  auto found = co_await ops::get_point(c, name, id);
  if (!found) co_return found.error();
  auto& shown = found->record.data;
  const auto& config = found->collection->record().config;
  const auto hashes = hashes_for_sdks(shown.vector, shown.payload, config);
  if (is_below_vectorizer(c.http())) {
    if (!hashes.empty()) shown.vector = hashes;  // Python reads `vector`
    shown.expires_ms = 0;
  }
  std::string out;
  json_writer w(out);
  write_vector(w, found->record, config, found->chunk_ids, hashes);
  co_return json_response(std::move(out));
}

/// A document that no search sees yet is shown without a vector.
answer show_updated(handler_context& c, const std::string& name, const std::string& id) {
  auto shown = co_await show_point(c, name, id);
  if (shown || shown.error().code != ec::vector_not_found) co_return shown;
  const auto document = co_await documents::get_document(c, name, id, 0);
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!document || !reader) co_return shown;
  point_record pending;
  pending.data.id = point_id::trusted(id, false);
  pending.data.payload = document->info.metadata;
  std::string out;
  json_writer w(out);
  write_vector(w, pending, (*reader)->record().config);
  co_return json_response(std::move(out));
}

/// An update keeps the expiry, so it takes only the one that a read of the point has shown.
ops::reply<void> check_expiry_kept(handler_context& c, const std::string& id, json_value body) {
  decoder fields(body);
  const auto given_ms = read_expiry(fields);
  if (fields.failed()) co_return fields.fault();
  const auto found = co_await ops::get_point(c, c.scope.path_value(0), id);
  if (!found) co_return found.error();
  if (found->record.data.expires_ms == given_ms) co_return result<void>();
  co_return failure::validation("expires_at",
                                "is not changed by an update; use PATCH /collections/{name}/vectors/{id}/expiry");
}

answer write_route(handler_context& c, write_form form, const std::string* collection = nullptr) {
  const stopwatch watch;
  const auto finished = co_await write_body(c, form, collection);
  if (!finished) co_return finished.error();
  if (form == write_form::update)
    co_return co_await show_updated(c, finished->collection, finished->done.items.front().id);
  auto text = write_finished(c.scope, form, *finished, watch);
  if (form == write_form::deletions) co_return deletion_item_report(c, finished->done, std::move(text));
  co_return item_report(c, std::move(text));
}

answer write_by_filter(handler_context& c, bool patches) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  ops::write_request request;
  request.change.emplace<ops::point_deletion>();
  if (patches) {
    const auto patch = fields.object({"patch"});
    if (!patch.present()) fields.refuse("patch", "is required");
    request.change = ops::payload_patch{patch};
  }
  const bool with_results = fields.boolean({"with_results"}, true);
  request.dry_run = fields.boolean({"dry_run"}, false);
  if (fields.failed()) co_return fields.fault();
  const auto accept = read_filter(body->root());
  if (!accept) co_return accept.error();
  request.target.matching = accept->value_or(filter());
  const std::string_view verb = patches ? "updated" : "deleted";
  // Only the response grows with the number of matches, so it is written in place, with the totals last.
  std::string out;
  std::optional<json_writer> w;
  request.observer.retract = [&out, &w] {
    out.clear();
    w.emplace(out).begin_object().key("results").begin_array();
  };
  request.observer.retract();
  if (with_results)
    request.observer.report = [&w, verb](const std::string& id, bool changed) {
      w->begin_object().member("id", id).member("status", changed ? verb : "changed_meanwhile").end_object();
    };
  const auto done = co_await ops::run_write(c, c.scope.path_value(0), request);
  if (!done) co_return done.error();
  w->end_array()
      .member("scanned", done->scanned)
      .member("matched", done->matched)
      .member(verb, done->done)
      .end_object();
  co_return json_response(std::move(out));
}

}  // namespace

answer upsert_points(handler_context& c) { return write_route(c, write_form::points, &c.scope.path_value(0)); }
answer insert_vectors_into(handler_context& c) { return write_route(c, write_form::vectors, &c.scope.path_value(0)); }
answer insert_vectors(handler_context& c) { return write_route(c, write_form::vectors); }
answer insert_text(handler_context& c) { return write_route(c, write_form::text); }
answer batch_insert_texts(handler_context& c) { return write_route(c, write_form::texts); }
answer update_vector_by_body(handler_context& c) { return write_route(c, write_form::update); }
answer batch_update(handler_context& c) { return write_route(c, write_form::updates); }
answer delete_vector_by_body(handler_context& c) { return write_route(c, write_form::deletion); }
answer batch_delete(handler_context& c) { return write_route(c, write_form::deletions); }
answer delete_by_filter(handler_context& c) { return write_by_filter(c, false); }
answer bulk_update_metadata(handler_context& c) { return write_by_filter(c, true); }

answer get_vector(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await show_point(c, c.scope.path_value(0), id->str());
}

answer get_vector_by_body(handler_context& c) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  const auto id = read_point_id(body->root());
  if (!id) co_return id.error();
  co_return co_await show_point(c, *name, *id);
}

answer update_vector(handler_context& c) {
  const auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  if (body->root()["expires_at"].present())
    if (const auto kept = co_await check_expiry_kept(c, id->str(), body->root()); !kept) co_return kept.error();
  auto request = update_of(id->str(), body->root(), c.config.limits.payload_bytes_max);
  if (const auto done = co_await ops::run_write(c, c.scope.path_value(0), request); !done) co_return done.error();
  co_return co_await show_updated(c, c.scope.path_value(0), id->str());
}

answer delete_vector(handler_context& c) {
  const auto id = point_id::parse(c.scope.path_value(1));
  if (!id) co_return id.error();
  auto request = deletion_of(id->str());
  if (const auto done = co_await ops::run_write(c, c.scope.path_value(0), request); !done) co_return done.error();
  co_return json_response(write_one_deletion(id->str()));
}

}  // namespace waggle::rest
