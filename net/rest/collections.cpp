// Collections: list, create, read, change, delete, rename, snapshots (contract rest.md §3).
#include <algorithm>

#include "actors/data/collection_state.hpp"
#include "base/limits.hpp"
#include "base/uuid.hpp"
#include "net/admin/new_owner.hpp"
#include "actors/operations/growth.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/shapes.hpp"
#include "net/rest/tenant_services.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/payload/declared_index.hpp"

namespace waggle::rest {
answer list_collections(handler_context& c) {
  auto limit = query_number(c.http(), "limit", limits::list_page_items_max * 100, 1);
  auto offset = query_number(c.http(), "offset", 0);
  if (!limit) co_return limit.error();
  if (!offset) co_return offset.error();
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  std::string out;
  json_writer w(out);
  w.begin_object().key("collections").begin_array();
  const auto first = std::min<std::size_t>(*offset, list->size());
  const auto last = first + std::min<std::size_t>(*limit, list->size() - first);
  for (auto i = first; i < last; ++i) write_collection(w, (*list)[i]);
  w.end_array().member("total_collections", list->size()).member("total", list->size()).end_object();
  co_return json_response(std::move(out));
}

answer create_collection_route(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const name_reduction reduce = [&c](std::string_view name) { return c.scope.bare_name(name); };
  auto config = read_config(body->root(), c.config.collections, reduce);
  if (!config) co_return config.error();
  if (auto known = c.db.providers().check(config->embedding_provider, config->dimension); !known)
    co_return known.error();
  if (auto possible = check_replication_factor(config->replication_factor, c.config); !possible) co_return possible.error();
  auto made = co_await make_collection(c, std::move(*config));
  if (!made) co_return made.error();
  collection_summary summary;
  summary.record = *made->collection;
  const auto& name = summary.record.config.name;
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_collection_members(w, summary);
  w.member("message", "Collection '" + name + "' created").member("collection", name).end_object();
  co_return json_response(std::move(out));
}

answer get_collection_info(handler_context& c) {
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  auto summary = co_await c.db.summarize(c.scope, *reader);
  if (!summary) co_return summary.error();
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_collection_members(w, *summary);
  w.key("vector_count_history").begin_array();
  for (const auto& [at, count] : (*reader)->history())
    w.begin_object().member("at", format_rfc3339(at)).member("count", count).end_object();
  w.end_array().end_object();
  co_return json_response(std::move(out));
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
    if (auto possible = check_replication_factor(*op.replication_factor, c.config); !possible) fields.refuse(possible.error());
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
    fields.refuse("embedding_provider", "can't be changed");
  if (const auto factor = fields.optional_integer({"write_consistency_factor"}); factor && *factor != config.write_consistency_factor)
    fields.refuse("write_consistency_factor", "can't be changed; send write_concern with each write");
  if (fields.failed()) co_return fields.fault();
  auto wanted = command_of(c, std::move(op));
  auto done = co_await c.db.write(c.scope, config.name, std::move(wanted));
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
  const delete_collection_op op;
  auto wanted = command_of(c, op);
  auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  if (!done) co_return done.error();
  std::string out;
  json_writer w(out);
  w.begin_object().member("message", "Collection '" + name + "' deleted").member("success", true);
  w.member("vectors_deleted", done->deleted).member("bytes_freed", done->bytes_freed).end_object();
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

namespace {
/// Those that nobody would miss: an alias shows that one is used, and what snapshots hold can come back.
database::reply<std::vector<std::string>> empty_names(handler_context& c, const std::vector<collection_summary>& list) {
  std::vector<std::string> names;
  for (const auto& one : list) {
    if (one.counters.points != 0 || !one.record.aliases.empty()) continue;
    const auto reader = co_await c.db.open(c.scope, one.record.config.name, false);
    if (!reader) continue;  // deleted since the listing
    auto work = c.db.read_disk(c.scope, [r = *reader] { return r->snapshots(); });
    const auto snapshots = co_await std::move(work);
    if (!snapshots) co_return snapshots.error();
    if (snapshots->empty()) names.push_back(one.record.config.name);
  }
  co_return names;
}
void write_names(json_writer& w, const std::vector<std::string>& names) {
  w.key("collections").begin_array();
  for (const auto& name : names) w.value(name);
  w.end_array();
}
}  // namespace

answer list_empty_collections(handler_context& c) {
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  const auto names = co_await empty_names(c, *list);
  if (!names) co_return names.error();
  std::string out;
  json_writer w(out);
  w.begin_object();
  write_names(w, *names);
  w.member("count", names->size()).member("total", list->size()).end_object();
  co_return json_response(std::move(out));
}

answer cleanup_empty_collections(handler_context& c) {
  // A misspelt dry_run would delete in earnest.
  constexpr std::string_view known[] = {"dry_run", "user_id", "consistency", "write_concern", "api_key"};
  for (const auto& p : c.http().parameters)
    if (std::ranges::find(known, p.name) == std::end(known))
      co_return failure::validation(p.name, "is no parameter here; to look only, say dry_run=true");
  const auto dry = c.http().parameter("dry_run").value_or("false");
  if (dry != "true" && dry != "false") co_return failure::validation("dry_run", "must be true or false");
  auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  const auto names = co_await empty_names(c, *list);
  if (!names) co_return names.error();
  std::vector<std::string> removed;
  delete_collection_op only_empty;
  only_empty.only_empty = true;
  for (const auto& name : *names) {
    if (dry == "false") {
      auto wanted = command_of(c, only_empty);
      // One request, one key per collection.
      if (!wanted->request_key.empty()) wanted->request_key += "\n" + name;
      auto done = co_await c.db.write(c.scope, name, std::move(wanted));
      // Someone filled or deleted it since the listing: not empty, not ours to remove.
      if (!done) continue;
    }
    removed.push_back(name);
  }
  std::string out;
  json_writer w(out);
  w.begin_object().member("success", true).member("status", "ok");
  w.member("message", std::to_string(removed.size()) + " empty collections " +
                          (dry == "true" ? "would be removed" : "removed"));
  w.member("deleted_count", dry == "true" ? 0 : removed.size()).member("removed", removed.size());
  write_names(w, removed);
  w.member("dry_run", dry == "true").end_object();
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
  rename_collection_op op;
  op.new_name = name->str();
  auto wanted = command_of(c, std::move(op));
  auto done = co_await c.db.write(c.scope, old_name, std::move(wanted));
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("old_name", old_name).member("new_name", name->str())
      .member("alias_retained", false).member("status", "renamed").end_object();
  co_return json_response(std::move(out));
}

namespace {
/// A repeated request gets the same one.
std::string new_id(const handler_context& c) {
  const auto key = c.scope.request_key();
  return key.empty() ? new_uuid_v7() : format_uuid(uuid_v5(c.scope.who().tenant().bytes, key));
}

database::reply<file_figures> files_of(handler_context& c, std::shared_ptr<const collection_reader> reader) {
  return c.db.compute(c.scope, [reader = std::move(reader)]() -> result<file_figures> { return shard_view::files(reader->views()); });
}
}  // namespace

answer reindex_collection(handler_context& c) {
  auto body = co_await read_body(c, true);
  if (!body) co_return body.error();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  const auto before = (*reader)->record().config.hnsw;
  decoder fields(body->root());
  set_index_op op{before};
  read_hnsw(fields, op.hnsw);
  if (fields.failed()) co_return fields.fault();
  if (auto known = all_know_newest_operations(c); !known) co_return known.error();
  const auto after = op.hnsw;
  const auto files = co_await files_of(c, *reader);
  if (!files) co_return files.error();
  // Every replica sees by its segments what is to be built again, also after a restart.
  auto wanted = command_of(c, std::move(op));
  const auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(wanted));
  if (!done) co_return done.error();
  const bool builds = (after.m != before.m || after.ef_construction != before.ef_construction) && files->graphs > 0;
  std::string out;
  json_writer w(out);
  w.begin_object().member("job_id", new_id(c)).member("collection", c.scope.path_value(0)).member("state", builds ? "running" : "completed");
  w.key("params").begin_object().member("m", after.m).member("ef_construction", after.ef_construction);
  w.member("ef_search", after.ef_search).end_object().member("progress", builds ? 0.0 : 1.0).end_object();
  co_return json_response(std::move(out));
}

answer reencode_collection(handler_context& c) {
  constexpr std::uint32_t known_since = 6;  // peer_wire::speaks
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto target = fields.text({"target_encoding"});
  set_encoding_op op{target == "fp32" ? "none" : target};
  const auto wanted = encoding_of(op.quantization);
  if (!wanted || target == "none") fields.refuse("target_encoding", "must be sq8, pq, binary or fp32");
  if (fields.failed()) co_return fields.fault();
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), true);
  if (!reader) co_return reader.error();
  if (auto known = all_know_newest_operations(c, known_since); !known) co_return known.error();
  const auto files = co_await files_of(c, *reader);
  if (!files) co_return files.error();
  const bool opens = (files->encodings & ~(std::uint64_t{1} << static_cast<unsigned>(*wanted))) != 0;
  auto command = command_of(c, std::move(op));
  const auto done = co_await c.db.write(c.scope, c.scope.path_value(0), std::move(command));
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("job_id", new_id(c)).member("collection", c.scope.path_value(0))
      .member("state", opens ? "running" : "completed").member("target_encoding", target).member("progress", opens ? 0.0 : 1.0).end_object();
  co_return json_response(std::move(out));
}

answer set_owner(handler_context& c) {
  if (!c.config.cluster.enabled) co_return failure(ec::cluster_mode_disabled);
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto text = fields.text({"owner_id"});
  if (fields.failed()) co_return fields.fault();
  const auto owner = read_tenant_id(text);
  if (!owner) co_return owner.error();
  if (!c.who->tenant) co_return failure(ec::tenant_required);
  const auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  const auto& record = (*reader)->record();
  if (record.owner == *owner) co_return failure::validation("owner_id", "is the owner already");
  if (const auto may = co_await check_new_owner(c, *owner); !may) co_return may.error();
  if (auto known = all_know_newest_operations(c); !known) co_return known.error();
  collection_move move;
  move.source = record.id;
  move.name = record.config.name;
  move.owner = *owner;
  move.from = record.owner;
  const auto given = co_await c.tenants.migration.hand_over(std::move(move), c.scope.deadline_ms());
  if (!given) co_return given.error();
  std::string out;
  json_writer w(out);
  write_collection(w, *given);
  co_return json_response(std::move(out));
}

namespace {
void write_snapshot(json_writer& w, const snapshot_record& s, std::string_view collection) {
  w.begin_object().member("id", s.id).member("collection", collection);
  w.member("created_at", format_rfc3339(s.created_ms)).member("size_bytes", s.bytes);
  w.member("points", s.points).member("status", "completed").end_object();
}

database::reply<std::vector<snapshot_record>> snapshots_of(handler_context& c) {
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  auto work = c.db.read_disk(c.scope, [r = *reader] { return r->snapshots(); });
  co_return co_await std::move(work);
}
}  // namespace

answer create_snapshot(handler_context& c) {
  constexpr std::size_t snapshots_max = 1000;  // those without points count for no quota
  const auto name = c.scope.path_value(0);
  const auto id = new_id(c);
  const auto before = co_await snapshots_of(c);
  if (before && before->size() >= snapshots_max && std::ranges::count(*before, id, &snapshot_record::id) == 0)
    co_return failure(ec::conflict, "The collection has 1000 snapshots");
  create_snapshot_op op;
  op.snapshot = id;
  auto wanted = command_of(c, std::move(op));
  constexpr std::uint32_t keeps_indexes_since = 11;  // peer_wire::speaks
  if (all_know_newest_operations(c, keeps_indexes_since)) {
    const auto reader = co_await c.db.open(c.scope, name, false);
    if (!reader) co_return reader.error();
    auto schemas = index_schemas_in((*reader)->record().notes);
    if (!schemas) co_return schemas.error();
    wanted->ops.emplace_back(snapshot_indexes_op{id, std::move(*schemas)});
  }
  auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  if (!done) co_return done.error();
  const auto list = co_await snapshots_of(c);
  if (!list) co_return list.error();
  const snapshot_record* made = nullptr;
  for (const auto& s : *list)
    if (s.id == id) made = &s;
  // Snapshots go with their collection only: it was deleted since.
  if (!made) co_return failure(ec::collection_not_found, "Collection '" + name + "' not found");
  std::string out;
  json_writer w(out);
  write_snapshot(w, *made, name);
  co_return json_response(std::move(out));
}

answer list_snapshots(handler_context& c) {
  auto reader = co_await c.db.open(c.scope, c.scope.path_value(0), false);
  if (!reader) co_return reader.error();
  auto work = c.db.read_disk(c.scope, [r = *reader] { return r->snapshots(); });
  auto list = co_await std::move(work);
  if (!list) co_return list.error();
  const auto& name = (*reader)->record().config.name;
  std::string out;
  json_writer w(out);
  w.begin_object().member("collection", name).key("snapshots").begin_array();
  for (const auto& s : *list) write_snapshot(w, s, name);
  w.end_array().member("total", list->size()).end_object();
  co_return json_response(std::move(out));
}

answer restore_snapshot(handler_context& c) {
  const auto name = c.scope.path_value(0), id = c.scope.path_value(1);
  const auto list = co_await snapshots_of(c);
  if (!list) co_return list.error();
  const auto snapshot = std::ranges::find(*list, id, &snapshot_record::id);
  // Of shards in several groups some may have it and others not. Those that have must not go back alone.
  if (c.scope.reads_elsewhere() && snapshot == list->end()) co_return failure(ec::snapshot_not_found);
  auto wanted = command_of(c);
  std::shared_ptr<write_command> afterwards;
  if (snapshot != list->end() && snapshot->index_schemas) {
    const auto reader = co_await c.db.open(c.scope, name, false);
    if (!reader) co_return reader.error();
    const auto& record = (*reader)->record();
    const auto notes = with_index_schemas(record.notes, *snapshot->index_schemas);
    if (!notes) co_return notes.error();
    // The settings of a distributed collection are in another log than its points.
    if (record.spread)
      afterwards = command_of(c, set_notes_op{*notes, record.notes});
    else if (*notes != record.notes)
      wanted->ops.emplace_back(set_notes_op{*notes, record.notes});
  }
  wanted->ops.emplace_back(restore_snapshot_op{id});
  auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  if (done && afterwards) {
    if (!afterwards->request_key.empty()) afterwards->request_key += "\nindexes";
    done = co_await c.db.write(c.scope, name, std::move(afterwards));
  }
  if (!done) co_return done.error();
  std::string out;
  json_writer(out).begin_object().member("collection", name).member("snapshot_id", id).member("status", "restored")
      .end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
