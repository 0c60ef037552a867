#include "actors/operations/collections.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/operations/archived_snapshots.hpp"
#include "actors/operations/deleted_collections.hpp"
#include "actors/operations/shard_questions.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/uuid.hpp"
#include "storage/apply/write_outcome.hpp"
#include "storage/index/encoding.hpp"
#include "storage/json/collection_request.hpp"
#include "storage/json/schema_request.hpp"
#include "storage/schema/notes_document.hpp"
#include "storage/segment/segment_format.hpp"

namespace waggle::ops {
namespace {

/// Rebuilding a file may find it damaged while a client polls for the end. The next reader waits for the reload.
reply<file_figures> files_of(context& c, const std::string& name) {
  constexpr int attempts_max = 3;
  for (int attempts = 1;; ++attempts) {
    const auto reader = co_await c.db.open(c.scope, name, true);
    c.scope.set_needs_vectors(false);
    result<file_figures> files = file_figures();
    const auto count = [&reader]() -> result<file_figures> { return shard_view::files((*reader)->views()); };
    if (reader) files = co_await c.db.compute(c.scope, count);
    if (!reader) files = reader.error();
    if (files || files.error().reason != failure_reason::segment_under_repair || attempts == attempts_max)
      co_return files;
    c.scope.segments().clear();
  }
}

reply<std::vector<snapshot_record>> snapshots_of(context& c, const std::string& name) {
  auto reader = co_await c.db.open_catalog(c.scope, name);
  if (!reader) co_return reader.error();
  co_return co_await list_snapshots(c, **reader);
}

/// PRECONDITION_FAILED unless it has the snapshots that `kept` names.
reply<write_outcome> delete_with_snapshots(context& c, std::string name, precondition_op kept, bool purge,
                                           std::string_view step) {
  auto command = command_of(c, delete_collection_op{.keep_ms = purge ? 0 : restorable_ms(c)}, step);
  command->ops.emplace(command->ops.begin(), std::move(kept));
  co_return co_await c.db.write(c.scope, std::move(name), std::move(command));
}

}  // namespace

reply<write_outcome> create_collection(context& c, wanted_collection& wanted) {
  auto& config = wanted.config;
  if (config.embedding_provider == no_provider && !c.db.providers().is_remote(config.embedding_provider)) {
    wanted.notes.vector_source = name_of(vector_origin::client);
  } else {
    if (config.dimension == 0) config.embedding_provider = "bm25";  // there is no vector to embed into
    if (auto fits = c.db.providers().check(config.embedding_provider, config.dimension); !fits) co_return fits.error();
  }
  if (wanted.strict_replication)
    if (auto fits = c.db.check_replicas(c.scope, "replication_factor", config.replication_factor); !fits)
      co_return fits.error();
  if (auto fits = c.db.check_replicas(c.scope, "write_consistency_factor", config.write_consistency_factor); !fits)
    co_return fits.error();
  add_creation_notes(c, config, wanted.notes);
  auto notes = wanted.notes.text();
  if (!notes) co_return notes.error();
  co_return co_await make_collection(c, std::move(config), {}, std::move(*notes));
}

reply<write_outcome> delete_collection(context& c, const std::string& name, bool purge) {
  result<precondition_op> kept = precondition_op{};
  auto done = co_await delete_with_snapshots(c, name, *kept, purge, "");
  if (done) co_return done;
  // A repeated request may have succeeded at its second step.
  const bool may_be_repeated = done.error().code == ec::collection_not_found && !c.scope.request_key().empty();
  if (done.error().code == ec::precondition_failed)
    kept = co_await archive_snapshots(c, name);
  else if (!may_be_repeated)
    co_return done;
  std::uint64_t snapshot_bytes = 0;
  if (kept && !purge && restorable_ms(c) != 0) kept = co_await drop_archived_snapshots(c, name, *kept, snapshot_bytes);
  if (!kept) co_return kept.error();
  done = co_await delete_with_snapshots(c, name, *kept, purge, "archived");
  if (done) done->bytes_freed += snapshot_bytes;
  if (done || done.error().code != ec::precondition_failed) co_return done;
  co_return failure(ec::conflict,
                    "Collection '" + name +
                        "' is not deleted, because its snapshots changed while they were saved; send a new request");
}

reply<write_outcome> alter_collection(context& c, const std::string& name, operation change, std::string_view step) {
  auto command = command_of(c, std::move(change), step);
  co_return co_await c.db.write(c.scope, name, std::move(command));
}

reply<void> change_collection(context& c, const std::string& name, const collection_config& now,
                              const collection_change& wanted) {
  std::vector<std::pair<operation, std::string_view>> steps;
  if (wanted.graph != now.hnsw) steps.emplace_back(set_index_op{wanted.graph}, "graph");
  if (wanted.quantization != now.quantization) steps.emplace_back(set_encoding_op{wanted.quantization}, "encoding");
  if (!wanted.spaces.empty()) steps.emplace_back(change_vectors_op{wanted.spaces}, "vectors");
  if (const auto factor = wanted.replication_factor)
    steps.emplace_back(update_collection_op{.replication_factor = static_cast<std::uint32_t>(*factor)}, "factor");
  for (auto& one : steps) {
    auto altering = alter_collection(c, name, std::move(one.first), one.second);
    if (const auto changed = co_await std::move(altering); !changed) co_return changed.error();
  }
  if (wanted.params.empty() && wanted.metadata.missing()) co_return result<void>();
  auto merging = change_notes(c, name, [&wanted](collection_notes& notes) { return wanted.merge_into(notes); });
  if (const auto merged = co_await std::move(merging); !merged) co_return merged.error();
  co_return result<void>();
}

reply<bool> reindex(context& c, const std::string& name, const collection_reader& reader, const hnsw_params& after,
                    std::string_view step) {
  const auto& before = reader.record().config.hnsw;
  const auto files = co_await files_of(c, name);
  if (!files) co_return files.error();
  // Every replica sees by its segments what is to be built again, also after a restart.
  auto altering = alter_collection(c, name, set_index_op{after}, step);
  if (const auto done = co_await std::move(altering); !done) co_return done.error();
  co_return (after.m != before.m || after.ef_construction != before.ef_construction) && files->graphs > 0;
}

reply<bool> reencode(context& c, const std::string& name, const std::string& quantization) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  if (auto fine = rest::check_quantization((*reader)->record().config.measure, quantization); !fine)
    co_return fine.error();
  const auto files = co_await files_of(c, name);
  if (!files) co_return files.error();
  auto altering = alter_collection(c, name, set_encoding_op{quantization});
  if (const auto done = co_await std::move(altering); !done) co_return done.error();
  const bool all_are_paged = files->encodings == 0 && files->graphs > 0;
  if (all_are_paged) co_return quantization != (*reader)->record().config.quantization;
  co_return (files->encodings & ~(std::uint64_t{1} << static_cast<unsigned>(*encoding_of(quantization)))) != 0;
}

reply<void> change_aliases(context& c, change_aliases_op& op, const std::vector<std::string>& known_by,
                           bool only_deletes) {
  for (const auto& name : known_by) {
    const auto found = co_await c.db.open_catalog(c.scope, name);
    if (!found && found.error().code == ec::collection_not_found) continue;
    if (!found) co_return found.error();
    auto command = command_of(c, op);
    const auto done = co_await c.db.write(c.scope, name, std::move(command));
    if (done) co_return result<void>();
    // Only the message of apply's refusal says which is missing.
    for (const auto& change : op.changes)
      if (done.error().code == ec::collection_not_found && !change.collection.empty())
        if (const auto target = co_await c.db.open_catalog(c.scope, change.collection); !target)
          co_return target.error();
    co_return done.error();
  }
  // Nothing that is named is there.
  if (!only_deletes) co_return failure::no_collection(op.changes.front().collection);
  co_return result<void>();
}

reply<collection_state> inspect_collection(context& c, const collection_reader& reader, const collection_notes& notes) {
  c.scope.set_needs_vectors(false);
  return c.db.compute(c.scope, [&]() -> result<collection_state> {
    const auto views = reader.views();
    std::vector<std::string> keys;
    keys.reserve(notes.indexes.size());
    for (const auto& [key, schema] : notes.indexes) keys.push_back(key);
    const auto files = shard_view::files(views);
    return collection_state{files.rows_in_graphs, files.runs, count_keys(views, keys)};
  });
}

reply<empty_list> empty_collections(context& c, bool remove) {
  const auto list = co_await c.db.list(c.scope);
  if (!list) co_return list.error();
  empty_list empty{{}, list->size()};
  for (const auto& one : *list) {
    if (one.counters.points != 0 || !one.record.aliases.empty()) continue;
    const auto reader = co_await c.db.open_catalog(c.scope, one.record.config.name);
    if (!reader) continue;  // deleted since the listing
    const auto snapshots = co_await list_snapshots(c, **reader);
    if (!snapshots) co_return snapshots.error();
    if (snapshots->empty()) empty.names.push_back(one.record.config.name);
  }
  if (!remove) co_return empty;
  const auto candidates = std::exchange(empty.names, {});
  for (const auto& name : candidates) {
    auto command = command_of(c, delete_collection_op{.only_empty = true}, name);
    command->ops.emplace(command->ops.begin(), precondition_op{});
    // Someone may have filled or deleted it since the listing: not empty, not ours to remove.
    if (const auto done = co_await c.db.write(c.scope, name, std::move(command)); done) empty.names.push_back(name);
  }
  co_return empty;
}

std::string new_id(const context& c) {
  const auto key = c.scope.request_key();
  return key.empty() ? new_uuid_v7() : format_uuid(uuid_v5(c.scope.who().tenant().bytes, key));
}

reply<std::vector<snapshot_record>> list_snapshots(context& c, const collection_reader& reader,
                                                   std::vector<std::string>* incomplete) {
  const auto* source = &reader;
  const auto read = [&source, incomplete] { return source->snapshots(incomplete); };
  auto listed = co_await c.db.read_disk(c.scope, read);
  if (listed || listed.error().code != ec::not_ready || reader.record().spread) co_return listed;
  // It has just been distributed.
  const auto reopened = co_await c.db.open_catalog(c.scope, reader.record().config.name);
  if (!reopened || (*reopened)->record().id != reader.record().id) co_return listed;
  source = reopened->get();
  co_return co_await c.db.read_disk(c.scope, read);
}

reply<void> delete_snapshot(context& c, const std::string& name, const std::string& id) {
  const auto archived = co_await find_archived_snapshot(c, name, id);
  if (!archived) co_return archived.error();
  auto command = command_of(c, delete_snapshot_op{id});
  const auto done = co_await c.db.write(c.scope, name, std::move(command));
  // An interrupted deletion of the collection leaves the snapshot in both places.
  if (*archived && (done || done.error().code == ec::collection_not_found))
    co_return co_await c.db.archive()->remove(**archived);
  if (!done) co_return done.error();
  if (std::ranges::count(done->items, ec::ok, &item_outcome::code) == 0) co_return failure(ec::snapshot_not_found);
  co_return result<void>();
}

reply<snapshot_record> create_snapshot(context& c, const std::string& name) {
  constexpr std::size_t snapshots_max = 1000;  // those without points count for no quota
  const auto id = new_id(c);
  const auto before = co_await snapshots_of(c, name);
  if (before && before->size() >= snapshots_max && std::ranges::count(*before, id, &snapshot_record::id) == 0)
    co_return failure(ec::conflict, "The collection has 1000 snapshots; delete one");
  auto wanted = command_of(c, create_snapshot_op{.snapshot = id});
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  auto schemas = index_schemas_in((*reader)->record().notes);
  if (!schemas) co_return schemas.error();
  wanted->ops.emplace_back(snapshot_indexes_op{id, std::move(*schemas)});
  auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  // Some shards may have it, and without a request id no retry can complete it.
  if (!done && c.scope.reads_elsewhere() && c.scope.request_key().empty())
    static_cast<void>(co_await delete_snapshot(c, name, id));
  if (!done) co_return done.error();
  const auto list = co_await snapshots_of(c, name);
  if (!list) co_return list.error();
  const auto made = std::ranges::find(*list, id, &snapshot_record::id);
  if (made == list->end()) co_return failure(ec::snapshot_not_found, "Snapshot '" + id + "' has been deleted since");
  co_return *made;
}

reply<write_outcome> restore_snapshot(context& c, const std::string& name, const std::string& id,
                                      const precondition_op* only_if) {
  const auto list = co_await snapshots_of(c, name);
  if (list ? std::ranges::count(*list, id, &snapshot_record::id) == 0 : list.error().code == ec::collection_not_found) {
    constexpr int answer_ms = 100;
    const auto archived = co_await find_archived_snapshot(c, name, id);
    if (!archived) co_return archived.error();
    if (*archived && only_if == nullptr) {
      const auto restored = co_await c.db.archive()->restore(**archived, c.scope.deadline_ms() - answer_ms);
      if (!restored) co_return restored.error();
      co_return write_outcome();
    }
  }
  if (!list) co_return list.error();
  const auto snapshot = std::ranges::find(*list, id, &snapshot_record::id);
  // Of shards in several groups some may have it and others not. Those that have must not go back alone.
  if (c.scope.reads_elsewhere() && snapshot == list->end()) co_return failure(ec::snapshot_not_found);
  auto wanted = command_of(c);
  if (only_if != nullptr && !c.scope.reads_elsewhere()) wanted->ops.emplace_back(*only_if);
  std::shared_ptr<write_command> afterwards;
  if (snapshot != list->end() && snapshot->index_schemas) {
    const auto reader = co_await c.db.open(c.scope, name, false);
    if (!reader) co_return reader.error();
    const auto& record = (*reader)->record();
    const auto notes = with_index_schemas(record.notes, *snapshot->index_schemas);
    if (!notes) co_return notes.error();
    // The settings of a distributed collection are in another log than its points.
    if (record.spread)
      afterwards = command_of(c, set_notes_op{*notes, record.notes}, "indexes");
    else if (*notes != record.notes)
      wanted->ops.emplace_back(set_notes_op{*notes, record.notes});
  }
  wanted->ops.emplace_back(restore_snapshot_op{id});
  auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  if (done && afterwards) done = co_await c.db.write(c.scope, name, std::move(afterwards));
  co_return done;
}

}  // namespace waggle::ops
