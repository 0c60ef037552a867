#include "actors/operations/points.hpp"

#include <algorithm>
#include <map>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/lost_vectors.hpp"
#include "actors/operations/search.hpp"
#include "actors/operations/targets.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/text_out.hpp"
#include "storage/apply/lost_points.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/payload/payload.hpp"
#include "storage/shard/stored_vectors.hpp"

namespace waggle::ops {
namespace {

failure no_such_point(const std::string& id) { return failure(ec::vector_not_found, "Vector '" + id + "' not found"); }

/// Why the write of this one point was refused, if it was.
result<void> point_status(const result<write_outcome>& outcome, const std::string& id) {
  if (!outcome) return outcome.error();
  const auto failed = first_failure(*outcome);
  if (!failed) return {};
  return failed->code == ec::vector_not_found ? no_such_point(id) : *failed;
}

/// The point's payload, and its version as the condition of `op`, which is merged with it.
reply<std::string> payload_to_merge(context& c, const collection_reader& reader, update_point_op& op) {
  auto work = c.db.read_disk(c.scope, [&reader, &op] { return reader.get(op.id); });
  auto old = co_await std::move(work);
  if (!old) co_return old.error();
  if (!*old) co_return no_such_point(op.id);
  if (!op.if_version) op.if_version = (*old)->seq.value;
  co_return std::move((*old)->data.payload);
}

result<std::string> with_text(std::string_view payload, std::string_view text, std::size_t payload_max) {
  std::string patch_text = "{\"content\":";
  append_json_string(patch_text, text);
  patch_text += '}';
  json_parser parser;
  auto patch = parser.parse(patch_text);
  if (!patch) return patch.error();
  return merge_set(payload, *patch, payload_max);
}

/// A point that was read may be sent back with its sparse vector, but no update changes that.
reply<void> check_same_sparse(context& c, const collection_reader& reader, const std::string& id,
                              const sparse_vector& sparse) {
  return c.db.read_disk(c.scope, [&]() -> result<void> {
    const auto stored = get_point_or_text(reader, id);
    if (!stored) return stored.error();
    if (*stored && (*stored)->data.sparse != sparse)
      return failure::validation("sparse", "cannot be updated; insert the point again");
    return {};
  });
}

reply<chunks_by_text> find_texts(context& c, const collection_reader& reader, std::span<const std::string> ids) {
  return c.db.read_disk(c.scope, [&reader, ids] { return texts_among(reader, ids); });
}

/// What the operations of an update add to a write.
struct update_size {
  std::size_t items = 0, bytes = 0;
};
update_size size_of_update(const std::vector<operation>& ops) {
  update_size size;
  for (const auto& op : ops) {
    if (const auto* update = std::get_if<update_point_op>(&op)) {
      ++size.items;
      size.bytes += (update->payload ? update->payload->size() : 0) +
                    (update->vector ? update->vector->size() * sizeof(float) : 0) +
                    point_vectors(false, update->named).named_bytes();
      continue;
    }
    for (const auto& p : std::get<replace_text_op>(op).points) ++size.items, size.bytes += logical_bytes(p);
  }
  return size;
}

/// A text that is cut again may have more chunks than before, so it is written as an insert.
reply<write_outcome> write_updates(context& c, const std::string& name, std::shared_ptr<write_command> command) {
  if (std::ranges::any_of(command->ops, holds_one_of<replace_text_op>))
    return insert_points(c, name, std::move(command));
  return c.db.write(c.scope, name, std::move(command));
}

reply<embedder::vectors> embed_for_update(context& c, text_write& write, const collection_record& record,
                                          const std::vector<std::string>& texts) {
  if (auto same = check_embedding_model(c, record); !same) co_return same.error();
  if (auto has = check_has_default_vector(record.config); !has) co_return has.error();
  co_return co_await write.embed(record.config, texts);
}

/// Embeds the texts of a batch's points together, instead of with a call each. Returns a vector for each update, which
/// is empty where `plan_update` has to do that.
reply<embedder::vectors> embed_together(context& c, text_write& write, const collection_record& record,
                                        std::vector<point_update>& updates, const chunks_by_text& chunked) {
  embedder::vectors all(updates.size());
  if (!c.db.providers().is_remote(record.config.embedding_provider)) co_return all;
  std::vector<std::size_t> places;
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < updates.size(); ++i) {
    const auto& update = updates[i];
    if (update.invalid || !update.text || update.op.vector || chunked.contains(update.op.id)) continue;
    places.push_back(i);
    texts.push_back(*update.text);
  }
  if (texts.size() < 2) co_return all;
  const auto bytes = texts.size() * record.config.dimension * sizeof(float);
  if (const auto room = co_await c.scope.reserve_points(bytes); !room) co_return room.error();
  auto vectors = co_await embed_for_update(c, write, record, texts);
  if (!vectors && vectors.error().code == ec::deadline_exceeded) co_return vectors;
  if (!vectors && is_provider_rejection(vectors.error())) co_return all;  // only single calls tell which text it was
  for (std::size_t i = 0; i < places.size(); ++i) {
    if (vectors)
      all[places[i]] = std::move((*vectors)[i]);
    else
      updates[places[i]].invalid = vectors.error();
  }
  co_return all;
}

void append_item_ids(const std::vector<operation>& ops, std::vector<std::string>& ids) {
  for (const auto& op : ops) {
    if (const auto* update = std::get_if<update_point_op>(&op)) ids.push_back(update->id);
    if (const auto* text = std::get_if<replace_text_op>(&op))
      for (const auto& p : text->points) ids.push_back(p.id.str());
  }
}

/// A replay may have other items than its first attempt, which left out those that the provider refused.
void align_replayed_items(write_outcome& outcome, const std::vector<std::string>& ids) {
  if (outcome.ids.size() != outcome.items.size()) return;
  std::multimap<std::string_view, item_outcome> first;
  for (std::size_t i = 0; i < outcome.ids.size(); ++i) first.emplace(outcome.ids[i], outcome.items[i]);
  outcome.items.assign(ids.size(), item_outcome{ec::conflict, {}, false});
  for (std::size_t i = 0; i < ids.size(); ++i)
    if (const auto it = first.lower_bound(ids[i]); it != first.end() && it->first == ids[i])
      outcome.items[i] = first.extract(it).mapped();
}

/// Consumes `update`, and `embedded`, the vector of its text if that is known. Its items will be those of `write` from
/// `place` on.
reply<std::vector<operation>> plan_update(context& c, const collection_reader& reader, point_update& update,
                                          bool chunked, text_write& write, std::size_t place,
                                          std::vector<float>& embedded) {
  auto& [op, text, sparse, keep_content, invalid] = update;
  if (invalid) co_return *invalid;
  const auto& config = reader.record().config;
  if (auto fits = rest::fit_named_vectors(config.vectors, op.named); !fits) co_return fits.error();
  for (const auto& name : op.erased)
    if (config.vectors.find(name) == nullptr) co_return rest::unknown_vector("named_vectors", name, config.vectors);
  if (chunked && (!op.named.empty() || !op.erased.empty()))
    co_return failure::validation("named_vectors", "'" + op.id + "' is a chunked text; update its chunks by their ids");
  const auto payload_max = c.config.limits.payload_bytes_max;
  if (!sparse.empty())
    if (const auto same = co_await check_same_sparse(c, reader, op.id, sparse); !same) co_return same.error();
  if (chunked && op.vector)
    if (auto fine = check_vector(reader.record().config, *op.vector); !fine) co_return fine.error();
  if (chunked) co_return co_await plan_text_update(c, reader, op, text, write, place);
  if (!text && op.payload && keep_content) {
    const auto old = co_await payload_to_merge(c, reader, op);
    if (!old) co_return old.error();
    if (const auto kept = text_content(*old); kept && *kept) {
      auto merged = with_text(*op.payload, **kept, payload_max);
      if (!merged) co_return merged.error();
      op.payload = std::move(*merged);
    }
  }
  const bool embeds = text && !op.vector;
  if (text) {
    auto base = result<std::string>(op.payload.value_or(""));
    if (!op.payload) base = co_await payload_to_merge(c, reader, op);
    if (!base) co_return base.error();
    auto merged = with_text(*base, *text, payload_max);
    if (!merged) co_return merged.error();
    op.payload = std::move(*merged);
  }
  if (embeds && embedded.empty()) {
    const std::vector<std::string> one(1, *text);
    auto vectors = co_await embed_for_update(c, write, reader.record(), one);
    if (!vectors) co_return vectors.error();
    embedded = std::move(vectors->front());
  }
  if (embeds) op.vector = std::move(embedded);
  if (op.vector && !(op.vector->empty() && config.may_lack_default_vector()))
    if (auto fine = check_vector(reader.record().config, *op.vector); !fine) co_return fine.error();
  if (embeds) write.meter(place, text->size());
  std::vector<operation> ops;
  ops.emplace_back(std::move(op));
  co_return ops;
}

point_record record_of(const row_fields& row) {
  point_record made{row.seq, {}};
  made.data.id = point_id::trusted(std::string(row.id), row.integer_id);
  made.data.vector.assign(row.vector.begin(), row.vector.end());
  made.data.payload = row.payload;
  made.data.named = row.vectors.copy_named();
  made.data.sparse = {{row.sparse.indices.begin(), row.sparse.indices.end()},
                      {row.sparse.values.begin(), row.sparse.values.end()}};
  return made;
}

/// The points that match, as `collection_reader::list` gives all of them.
point_page matching_page(shard_view::views views, const filter& accept, std::size_t limit, std::size_t offset,
                         const std::string& after, std::size_t bytes_max) {
  point_page page;
  page.total = shard_view::count(views, &accept);
  const auto skipped = after.empty() ? offset : 0;
  if (skipped >= page.total) return page;
  auto found = shard_view::matching(views, &accept, skipped + limit + 1, after);
  found.erase(found.begin(), found.begin() + static_cast<std::ptrdiff_t>(std::min(found.size(), skipped)));
  std::size_t taken = 0, bytes = 0;
  while (taken < std::min(limit, found.size()) && (taken == 0 || bytes < bytes_max)) {
    const auto& one = found[taken++].row;
    bytes += one.id.size() + one.payload.size() + one.vector.size_bytes() + 2 * one.sparse.values.size_bytes() +
             one.vectors.named_bytes();
  }
  const bool more = taken < found.size();
  found.resize(taken);
  read_vectors(found);
  for (const auto& shown : found) page.points.push_back(record_of(shown.row));
  if (more) page.next_cursor = page.points.back().data.id.str();
  return page;
}

}  // namespace

reply<stored_point> get_point(context& c, const std::string& name, const std::string& id) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  auto work = c.db.read_disk(c.scope, [&]() -> result<stored_point> {
    std::vector<std::string> chunk_ids;
    auto found = get_point_or_text(**reader, id, &chunk_ids);
    if (!found) return found.error();
    if (!*found) return no_such_point(id);
    return stored_point{std::move(**found), std::move(chunk_ids), *reader};
  });
  co_return co_await std::move(work);
}

reply<point_page> list_points(context& c, const collection_reader& reader, const std::optional<filter>& accept,
                              std::size_t limit, std::size_t offset, const std::string& after, std::size_t bytes_max,
                              bool with_vectors) {
  auto read = [&, limit, offset, bytes_max]() -> result<point_page> {
    if (!accept) {
      auto page = reader.list(limit, offset, after, bytes_max);
      c.scope.set_needs_vectors(with_vectors);
      if (page && page->lost != 0 && !c.scope.goes_on_without(page->lost)) return vectors_are_lost();
      return page;
    }
    const auto views = reader.views();
    if (const auto usable = check_lost_vectors(c.scope, views, with_vectors, &*accept); !usable) return usable.error();
    return matching_page(views, *accept, limit, offset, after, bytes_max);
  };
  if (accept) co_return co_await c.db.compute(c.scope, read);
  while (true) {
    auto page = co_await c.db.read_disk(c.scope, read);
    if (page || page.error().message != snapshot_task_running || c.scope.deadline_ms() == 0) co_return page;
    // A restore or a large write has begun under the scan. Opening the collection waits for its end.
    const auto waited = co_await c.db.open(c.scope, reader.record().config.name, false);
    if (!waited) co_return waited.error();
  }
}

reply<void> update_point(context& c, const std::string& name, point_update& update) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  const std::vector<std::string> ids(1, update.op.id);
  const auto texts = co_await find_texts(c, **reader, ids);
  if (!texts) co_return texts.error();
  text_write write(c);
  std::vector<float> embedded;
  auto planned = co_await plan_update(c, **reader, update, !texts->empty(), write, 0, embedded);
  if (!planned) co_return planned.error();
  const auto bytes = size_of_update(*planned).bytes;
  if (const auto room = co_await c.scope.reserve_points(bytes); !room) co_return room.error();
  auto command = write.command(std::move(*planned));
  const auto done = co_await write_updates(c, name, std::move(command));
  write.settle(done);
  co_return point_status(done, ids.front());
}

reply<batch_result> update_points(context& c, const std::string& name, const collection_reader& reader,
                                  std::vector<point_update>& updates) {
  std::vector<std::string> ids;
  for (const auto& update : updates)
    if (!update.op.id.empty()) ids.push_back(update.op.id);
  const auto texts = co_await find_texts(c, reader, ids);
  if (!texts) co_return texts.error();
  text_write write(c);
  auto embedded = co_await embed_together(c, write, reader.record(), updates, *texts);
  if (!embedded) co_return embedded.error();
  batch_result batch;
  std::vector<operation> ops;
  std::vector<std::string> item_ids;
  std::size_t bytes = 0;  // an update by text has all of the point's payload
  for (auto& update : updates) {
    auto id = update.op.id;
    auto& vector = (*embedded)[batch.items.size()];
    auto planned = co_await plan_update(c, reader, update, texts->contains(id), write, batch.rows.size(), vector);
    if (!planned && planned.error().code == ec::deadline_exceeded) co_return planned.error();
    if (!planned) {
      batch.reject(planned.error(), std::move(id));
      continue;
    }
    const auto size = size_of_update(*planned);
    bytes += size.bytes;
    if (bytes > limits::log_entry_bytes_max)
      co_return failure(ec::payload_too_large, "The write exceeds 256 MiB; send smaller batches");
    if (const auto room = co_await c.scope.reserve_points(bytes); !room) co_return room.error();
    batch.accept(std::move(id), size.items);
    append_item_ids(*planned, item_ids);
    std::ranges::move(*planned, std::back_inserter(ops));
  }
  if (batch.rows.empty()) co_return batch;
  auto command = write.command(std::move(ops));
  auto done = co_await write_updates(c, name, std::move(command));
  write.settle(done);
  if (!done) co_return done.error();
  const bool differs = done->repeated && done->items.size() != item_ids.size();
  if (differs) align_replayed_items(*done, item_ids);
  batch.settle(*done);
  for (auto& item : batch.items)
    if (differs && item.code == ec::conflict)
      item.error = "The first request with this id left the item out; send it under a new request id";
  co_return batch;
}

reply<void> set_expiry(context& c, const std::string& name, const std::string& id, std::uint64_t expires_ms) {
  if (auto known = all_know_newest_operations(c); !known) co_return known.error();
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  auto lookup = c.db.read_disk(c.scope, [&] { return expand_texts(**reader, std::span(&id, 1)); });
  const auto stored = co_await std::move(lookup);
  if (!stored) co_return stored.error();
  auto wanted = command_of(c);
  for (const auto& one : *stored) wanted->ops.emplace_back(set_expiry_op{one, expires_ms});
  const auto done = co_await c.db.write(c.scope, name, std::move(wanted));
  if (!done) co_return done.error();
  if (const auto refused = first_failure(*done); refused && refused->code == ec::vector_not_found)
    co_return no_such_point(id);
  co_return result<void>();
}

reply<void> delete_point(context& c, const std::string& name, const std::string& id) {
  std::vector<std::string> ids(1, id);
  const auto done = co_await delete_by_ids(c, name, std::move(ids));
  co_return point_status(done, id);
}

reply<batch_result> delete_points(context& c, const std::string& name, const std::vector<result<point_id>>& ids,
                                  bool atomic) {
  batch_result batch;
  std::vector<std::string> valid;
  for (const auto& id : ids) {
    if (id)
      batch.accept(valid.emplace_back(id->str()));
    else
      batch.reject(id.error());
  }
  if (atomic)
    if (const auto whole = co_await check_atomic(c, name, batch); !whole) co_return whole.error();
  const auto done = co_await delete_by_ids(c, name, std::move(valid));
  if (!done) co_return done.error();
  batch.settle(*done);
  batch.done = done->deleted;
  co_return batch;
}

}  // namespace waggle::ops
