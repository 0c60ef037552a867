// Collections: list, create, read, change, delete, rename, snapshots (contract rest.md §3).
#include <algorithm>

#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/deleted_collections.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/limits.hpp"
#include "net/rest/collection_calls.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/schema/collection_schema.hpp"
#include "storage/schema/on_disk_setting.hpp"
#include "storage/text/analysis_settings.hpp"

namespace waggle::rest {
answer list_collections(handler_context& c) {
  const auto page = co_await list_requested_collections(c);
  if (!page) co_return page.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("collections").begin_array();
  for (const auto& one : page->items) write_collection(w, one);
  w.end_array().member("total_collections", page->total).member("total", page->total).end_object();
  co_return json_response(std::move(out));
}

answer create_collection_route(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto made = co_await create_collection_from(c, body->root());
  if (!made) co_return made.error();
  const auto& name = made->record.config.name;
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_collection_members(w, *made);
  w.member("message", "Collection '" + name + "' created").member("collection", name).end_object();
  co_return json_response(std::move(out));
}

answer get_collection_info(handler_context& c) {
  const auto found = co_await describe_collection(c, c.scope.path_value(0));
  if (!found) co_return found.error();
  co_return json_response(collection_document(*found));
}

answer update_collection(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto& config = (*reader)->record().config;
  decoder fields(body->root());
  update_collection_op op;
  op.description = read_description(fields);
  if (const auto rf = fields.optional_integer({"replication_factor"}, 1, 16))
    op.replication_factor = static_cast<std::uint32_t>(*rf);
  if (op.replication_factor > config.replication_factor)
    if (auto possible = c.db.check_replicas(c.scope, "replication_factor", *op.replication_factor); !possible) fields.refuse(possible.error());
  if (const auto hnsw = fields.object({"hnsw", "hnsw_config"}); hnsw.present()) {
    decoder h(hnsw);
    if (const auto ef = h.optional_integer({"ef_search"}, 0, limits::ef_search_max))
      op.ef_search = static_cast<std::uint32_t>(*ef);
    if (h.failed()) fields.refuse(h.fault());
  }
  if (const auto dimension = fields.optional_integer({"dimension"}); dimension && *dimension != config.dimension)
    fields.refuse("dimension", "can't be changed");
  if (const auto metric = fields.optional_text({"metric", "similarity_metric"}))
    if (parse_metric(*metric) != config.measure) fields.refuse("metric", "can't be changed");
  if (const auto name = fields.optional_text({"new_name", "name"}); name && c.scope.bare_name(*name) != config.name && *name != c.scope.path_value(0))
    fields.refuse(fields.used({"new_name", "name"}), "can't be changed here; use the rename route");
  if (const auto provider = fields.optional_text({"embedding_provider"}); provider && *provider != config.embedding_provider)
    fields.refuse("embedding_provider", "can't be changed here; use the reembed route");
  if (const auto analysis = body->root()["text_analysis"]; !analysis.missing())
    if (!read_text_analysis(analysis) || complete_text_analysis(analysis) != (*reader)->schema()->analysis_settings())
      fields.refuse("text_analysis", "can't be changed here; use the reindex route");
  if (const auto factor = fields.optional_integer({"write_consistency_factor"}); factor && *factor != config.write_consistency_factor)
    fields.refuse("write_consistency_factor", "can't be changed; send write_concern with each write");
  const auto on_disk = fields.optional_boolean({"on_disk"});
  if (fields.failed()) co_return fields.fault();
  if (on_disk && *on_disk != (*reader)->schema()->on_disk()) {
    auto changing = ops::change_notes(c, config.name, [wanted = *on_disk](ops::collection_notes& notes) {
      set_on_disk(notes.params, wanted);
      return result<void>();
    });
    if (const auto changed = co_await std::move(changing); !changed) co_return changed.error();
  }
  auto altering = ops::alter_collection(c, config.name, std::move(op), on_disk ? "settings" : "");
  auto done = co_await std::move(altering);
  if (!done) co_return done.error();
  auto summary = co_await c.db.summarize(c.scope, *reader);
  if (!summary) co_return summary.error();
  if (done->collection) summary->record = *done->collection;
  std::string out;
  json_writer w(out);
  write_collection(w, *summary);
  co_return json_response(std::move(out));
}

answer delete_collection(handler_context& c) {
  const auto name = c.scope.path_value(0);
  const bool purge = c.http().parameter("purge") == "true";
  auto done = co_await ops::delete_collection(c, name, purge);
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("message", "Collection '" + name + "' deleted").member("success", true);
  w.member("vectors_deleted", done->deleted).member("bytes_freed", done->bytes_freed);
  const bool is_final = purge || (done->collection && done->collection->is_unfinished_fork());
  w.member("restorable_seconds", is_final ? 0 : ops::restorable_ms(c) / 1000).end_object();
  co_return json_response(std::move(out));
}

answer flush_collection(handler_context& c) {
  auto flushed = co_await c.db.flush(c.scope, c.scope.path_value(0));
  if (!flushed) co_return flushed.error();
  std::string out;
  const std::string_view message = *flushed ? "Collection is in segment files" : "Segment files are still being built";
  json_writer(out).begin_object().member("success", true).member("message", message).member("flushed", *flushed)
      .end_object();
  co_return json_response(std::move(out));
}

answer list_empty_collections(handler_context& c) {
  const auto empty = co_await ops::empty_collections(c, false);
  if (!empty) co_return empty.error();
  std::string out;
  json_writer(out).begin_object().member("collections", empty->names).member("count", empty->names.size()).member("total", empty->total).end_object();
  co_return json_response(std::move(out));
}

answer cleanup_empty_collections(handler_context& c) {
  const auto dry = c.http().parameter("dry_run").value_or("false");
  const auto empty = co_await ops::empty_collections(c, dry == "false");
  if (!empty) co_return empty.error();
  const auto& removed = empty->names;
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("status", "ok");
  w.member("message", std::to_string(removed.size()) + " empty collections " +
                          (dry == "true" ? "would be removed" : "removed"));
  w.member("deleted_count", dry == "true" ? 0 : removed.size()).member("removed", removed.size());
  w.member("collections", removed).member("dry_run", dry == "true").end_object();
  co_return json_response(std::move(out));
}

answer rename_collection(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto text = fields.text({"new_name"});
  if (fields.failed()) co_return fields.fault();
  auto name = collection_name::parse(c.scope.bare_name(text), "new_name");
  if (!name) co_return name.error();
  const auto old_name = c.scope.path_value(0);
  auto altering = ops::alter_collection(c, old_name, rename_collection_op{name->str()});
  auto done = co_await std::move(altering);
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("old_name", old_name).member("new_name", name->str())
      .member("alias_retained", false).member("status", "renamed").end_object();
  co_return json_response(std::move(out));
}

namespace {
/// The collection's analysis with the members of `change`. One that is null is left out, and so has its default.
result<json_value> changed_analysis(json_parser& parser, const std::string& present, json_value change) {
  if (!change.is_object()) return change;
  if (change.size() == 0) return failure::validation("text_analysis", "must name a setting to change; null resets one to its default");
  const auto before = parser.parse(present);
  if (!before) return before.error();
  std::string merged;
  json_writer w(merged);
  w.begin_object();
  for (const auto member : before->as_object())
    if (!change[member.key].present()) w.member_raw(member.key, json_value(member.value).to_text());
  for (const auto member : change.as_object())
    if (!member.value.is_null()) w.member_raw(member.key, json_value(member.value).to_text());
  w.end_object();
  return parser.parse(merged);
}
}  // namespace

answer reindex_collection(handler_context& c) {
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  auto after = (*reader)->record().config.hnsw;
  decoder fields(body->root());
  read_hnsw(fields, after);
  if (fields.failed()) co_return fields.fault();
  result<bool> analyses = false;
  json_parser parser;
  const auto changed = changed_analysis(parser, (*reader)->schema()->analysis_settings(), body->root()["text_analysis"]);
  if (!changed) co_return changed.error();
  const auto analysis = *changed;
  if (!analysis.missing()) analyses = co_await ops::change_text_analysis(c, c.scope.path_value(0), **reader, analysis);
  if (!analyses) co_return analyses.error();
  const std::string_view step = analysis.missing() ? "" : "graph";
  auto builds = co_await ops::reindex(c, c.scope.path_value(0), **reader, after, step);
  if (!builds) co_return builds.error();
  *builds = *builds || *analyses;
  std::string out;
  json_writer w(out);
  w.begin_object().member("job_id", ops::new_id(c)).member("collection", c.scope.path_value(0)).member("state", *builds ? "running" : "completed");
  w.key("params").begin_object().member("m", after.m).member("ef_construction", after.ef_construction);
  w.member("ef_search", after.ef_search).end_object();
  if (!analysis.missing()) w.member_raw("text_analysis", complete_text_analysis(analysis));
  w.member("progress", *builds ? 0.0 : 1.0).end_object();
  co_return json_response(std::move(out));
}

answer reencode_collection(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto target = fields.text({"target_encoding"});
  const std::string quantization = target == "fp32" ? "none" : target;
  if (!encoding_of(quantization) || target == "none") fields.refuse("target_encoding", "must be sq8, pq, binary or fp32");
  if (fields.failed()) co_return fields.fault();
  const auto opens = co_await ops::reencode(c, c.scope.path_value(0), quantization);
  if (!opens) co_return opens.error();
  std::string out;
  json_writer(out).begin_object().member("job_id", ops::new_id(c)).member("collection", c.scope.path_value(0))
      .member("state", *opens ? "running" : "completed").member("target_encoding", target).member("progress", *opens ? 0.0 : 1.0).end_object();
  co_return json_response(std::move(out));
}

namespace {
void write_snapshot(json_writer& w, const snapshot_record& s, std::string_view collection) {
  w.begin_object().member("id", s.id).member("collection", collection);
  w.member("created_at", format_rfc3339(s.created_ms)).member("size_bytes", s.bytes);
  w.member("points", s.points).member("status", "completed").end_object();
}
}  // namespace

answer create_snapshot(handler_context& c) {
  const auto& name = c.scope.path_value(0);
  const auto made = co_await ops::create_snapshot(c, name);
  if (!made) co_return made.error();
  std::string out;
  json_writer w(out);
  write_snapshot(w, *made, name);
  co_return json_response(std::move(out));
}

answer list_snapshots(handler_context& c) {
  const auto all = co_await ops::all_snapshots(c, c.scope.path_value(0));
  if (!all) co_return all.error();
  const auto& [name, list, incomplete] = *all;
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", name).key("snapshots").begin_array();
  for (const auto& s : list) write_snapshot(w, s, name);
  if (!incomplete.empty()) w.end_array().key("incomplete").begin_array();
  for (const auto& id : incomplete) w.begin_object().member("id", id).end_object();
  w.end_array().member("total", list.size()).end_object();
  co_return json_response(std::move(out));
}

answer delete_snapshot(handler_context& c) {
  const auto name = c.scope.path_value(0), id = c.scope.path_value(1);
  const auto done = co_await ops::delete_snapshot(c, name, id);
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("collection", name).member("snapshot_id", id).member("status", "deleted")
      .end_object();
  co_return json_response(std::move(out));
}

answer restore_snapshot(handler_context& c) {
  const auto name = c.scope.path_value(0), id = c.scope.path_value(1);
  const auto done = co_await ops::restore_snapshot(c, name, id);
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("collection", name).member("snapshot_id", id).member("status", "restored")
      .end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
