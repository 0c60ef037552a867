// Updates of listed points: their vectors, payloads and texts.
#include <algorithm>
#include <map>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/derived_texts.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/marked_hashes.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_run.hpp"
#include "storage/apply/records.hpp"
#include "storage/json/vector_request.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::ops {
namespace {

/// Leaves `update` its id, and what the log does not take.
update_point_op take_operation(point_update& update) {
  return {update.id,         std::move(update.vector), std::move(update.payload),
          update.if_version, std::move(update.named),  std::move(update.erased)};
}

std::vector<std::string> updated_ids(const point_updates& change) {
  std::vector<std::string> ids;
  for (const auto& update : change.items)
    if (!update.id.empty()) ids.push_back(update.id);
  return ids;
}

/// Puts the new or the kept text into the payload. If that needs the stored payload, `op` is bound to its version.
reply<void> merge_content(write_run& run, update_point_op& op, const std::optional<std::string>& text) {
  std::optional<point_record> old;
  if (!text || !op.payload) {
    const auto take = [&old](const std::string& /*id*/, std::optional<point_record>& found) {
      old = std::move(found);
      return true;
    };
    auto reading = run.c.db.read_disk(run.c.scope, [&] { return run.reader->get_each({&op.id, 1}, take, false); });
    if (const auto read = co_await std::move(reading); !read) co_return read;
    if (!old && text) co_return run.missing_point(op.id);
  }
  const auto stored = old ? old->data.payload : std::string();
  std::optional<std::string> kept;
  if (!text) {
    auto content = text_content(stored);
    if (!content || !*content) co_return result<void>();
    kept = std::move(*content);
  }
  if (old && !op.if_version) op.if_version = old->seq.value;
  auto merged =
      with_content(op.payload ? *op.payload : stored, text ? *text : *kept, run.c.config.limits.payload_bytes_max);
  if (!merged) co_return merged.error();
  op.payload = std::move(*merged);
  co_return result<void>();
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

/// Appends the ids of the operations' items, and returns the bytes that they add to a write.
std::size_t measure_update(const std::vector<operation>& ops, std::vector<std::string>& item_ids) {
  std::size_t bytes = 0;
  for (const auto& op : ops) {
    if (const auto* update = std::get_if<update_point_op>(&op)) {
      item_ids.push_back(update->id);
      bytes += (update->payload ? update->payload->size() : 0) +
               (update->vector ? update->vector->size() * sizeof(float) : 0) +
               point_vectors(false, update->named).named_bytes();
      continue;
    }
    for (const auto& p : std::get<replace_text_op>(op).points) {
      item_ids.push_back(p.id.str());
      bytes += logical_bytes(p);
    }
  }
  return bytes;
}

reply<embedder::vectors> embed_for_update(write_run& run, const std::vector<std::string>& texts) {
  if (auto same = check_embedding_model(run.c, run.reader->record()); !same) co_return same.error();
  co_return co_await run.embeddings.embed(run.reader->record(), texts);
}

/// The text that an update without a vector brings: as `text`, or as its payload's content.
std::optional<std::string> new_text_of(const point_update& update) {
  if (update.invalid || update.vector) return std::nullopt;
  if (update.text || !update.payload) return update.text;
  auto content = content_in(*update.payload);
  return content.empty() ? std::nullopt : std::optional(std::move(content));
}

/// Where the stored content is a copy of the text fields, an update that changes those brings a new text.
void rejoin_content(const write_run& run, point_update& update, const std::string& stored) {
  const auto given = update.payload.value_or("");
  const auto before = content_in(stored);
  if (!update.keep_content && content_in(given) != before) return;
  auto text = rejoined_content(run.reader->record(), stored, given);
  if (!text || text->empty()) return;
  auto payload = with_joined_content(given, *text, run.c.config.limits.payload_bytes_max);
  if (payload)
    update.payload = std::move(*payload);
  else
    update.invalid = payload.error();
  if (*text != before) update.text = std::move(text);
}

/// A null removes the text, and is not stored in its place.
void drop_null_content(point_update& update) {
  if (update.keep_content || !update.payload) return;
  json_parser parser;
  const auto given = parser.parse(*update.payload);
  if (!given || !(*given)["content"].missing()) return;
  const auto removal = parser.parse(R"({"content":null})");
  if (auto payload = removal ? merge_set(*update.payload, *removal) : removal.error()) update.payload = *payload;
}

/// Reads the points that get a new payload in one pass, so that those without a text need no read of their own.
result<void> look_at_contents(const write_run& run, std::vector<point_update>& updates) {
  std::vector<std::string> ids;
  std::vector<point_update*> looking;
  for (auto& update : updates) {
    if (update.invalid || update.text || !update.payload) continue;
    ids.push_back(update.id);
    looking.push_back(&update);
  }
  std::size_t next = 0;
  const auto look = [&](const std::string& /*id*/, std::optional<point_record>& stored) {
    auto& update = *looking[next++];
    if (stored && stored->data.payload.find("\"content\"") != std::string::npos) {
      rejoin_content(run, update, stored->data.payload);
      drop_null_content(update);
    } else {
      update.keep_content = false;
    }
    return true;
  };
  return run.reader->get_each(ids, look, false);
}

/// Whether each update makes a new vector from its `text`, which a changed content becomes. Word hashes replace only
/// word hashes, unless the collection has chosen them. Blocking.
result<std::vector<bool>> decide_embeddings(const collection_reader& reader, std::vector<point_update>& updates,
                                            const chunks_by_text& chunked) {
  std::vector<bool> embeds(updates.size());
  const auto source = known_vector_source(reader.record());
  const bool is_chosen = source == vector_origin::model || source == vector_origin::word_hashes;
  if (embeds_nothing(reader.record()) || source == vector_origin::none) return embeds;
  std::vector<std::string> ids;
  std::map<std::string_view, std::vector<std::size_t>> places;  // a point that is listed many times is read once
  for (std::size_t i = 0; i < updates.size(); ++i) {
    if (chunked.contains(updates[i].id) || !new_text_of(updates[i])) continue;
    embeds[i] = is_chosen && updates[i].text;
    if (embeds[i]) continue;
    auto& of_point = places[updates[i].id];
    if (of_point.empty()) ids.push_back(updates[i].id);
    of_point.push_back(i);
  }
  const auto decide = [&](const std::string& id, std::optional<point_record>& stored) {
    if (!stored) return true;
    const auto content = content_in(stored->data.payload);
    const bool is_embedded = source == vector_origin::model || has_word_hashes(stored->data);
    for (const auto i : places[id]) {
      auto text = new_text_of(updates[i]);
      if (!updates[i].text && text == content) continue;
      embeds[i] = is_embedded;
      if (is_embedded) updates[i].text = std::move(text);
    }
    return true;
  };
  if (const auto read = reader.get_each(ids, decide, false); !read) return read.error();
  return embeds;
}

/// Embeds the texts of a batch's points together, instead of with a call each. Returns a vector for each update, which
/// is empty where `plan_update` has to do that.
reply<embedder::vectors> embed_together(write_run& run, std::vector<point_update>& updates,
                                        const std::vector<bool>& embeds) {
  embedder::vectors all(updates.size());
  if (!run.c.db.providers().is_remote(run.config().embedding_provider)) co_return all;
  std::vector<std::size_t> places;
  std::vector<std::string> texts;
  for (std::size_t i = 0; i < updates.size(); ++i) {
    const auto& text = updates[i].text;
    if (!embeds[i] || !text) continue;
    places.push_back(i);
    texts.push_back(*text);
  }
  if (texts.size() < 2) co_return all;
  const auto bytes = texts.size() * run.config().dimension * sizeof(float);
  if (const auto room = co_await run.c.scope.reserve_points(bytes); !room) co_return room.error();
  auto vectors = co_await embed_for_update(run, texts);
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

result<void> fit_named_update(const collection_config& config, update_point_op& op, bool chunked) {
  if (auto fits = rest::fit_named_vectors(config.vectors, op.named); !fits) return fits;
  for (const auto& name : op.erased)
    if (config.vectors.find(name) == nullptr) return rest::unknown_vector("named_vectors", name, config.vectors);
  if (!chunked || (op.named.empty() && op.erased.empty())) return {};
  return failure::validation("named_vectors", "'" + op.id + "' is a chunked text; update its chunks by their ids");
}

/// The mark stays with word hashes, whatever becomes of the payload, and goes with them. Blocking.
result<void> follow_mark(const collection_reader& reader, update_point_op& op, bool hashes_text) {
  const auto stored = reader.get(op.id);
  if (!stored) return stored.error();
  if (!*stored) return {};
  const auto& old = (*stored)->data;
  const bool marked = hashes_text || (is_marked(old.payload) && (!op.vector || *op.vector == old.vector));
  if (!op.payload && marked == is_marked(old.payload)) return {};
  if (!op.payload) {
    op.payload = old.payload;
    if (!op.if_version) op.if_version = (*stored)->seq.value;
  }
  return set_mark(*op.payload, marked);
}

/// The next items of the log entry. Consumes `update`, and `embedded`, the vector of its text if that is known.
reply<std::vector<operation>> plan_update(write_run& run, point_update& update, bool chunked, bool embeds,
                                          std::vector<float>& embedded) {
  if (update.invalid) co_return *update.invalid;
  const auto& config = run.config();
  const auto& text = update.text;
  auto op = take_operation(update);
  if (auto fits = fit_named_update(config, op, chunked); !fits) co_return fits.error();
  if (!update.sparse.empty())
    if (const auto same = co_await check_same_sparse(run.c, *run.reader, op.id, update.sparse); !same)
      co_return same.error();
  if (chunked && op.vector && !(op.vector->empty() && config.may_lack_default_vector()))
    if (auto fine = check_vector(config, *op.vector); !fine) co_return fine.error();
  if (chunked) co_return co_await plan_text_update(run.c, *run.reader, op, text, run.embeddings, run.accepted_points());
  if (text || (op.payload && update.keep_content))
    if (const auto merged = co_await merge_content(run, op, text); !merged) co_return merged.error();
  if (embeds && text && embedded.empty()) {
    const std::vector<std::string> one(1, *text);
    auto vectors = co_await embed_for_update(run, one);
    if (!vectors) co_return vectors.error();
    embedded = std::move(vectors->front());
  }
  if (embeds) op.vector = std::move(embedded);
  if (op.vector && !(op.vector->empty() && config.may_lack_default_vector()))
    if (auto fine = check_vector(config, *op.vector); !fine) co_return fine.error();
  if (may_have_marked_hashes(run.reader->record())) {
    auto following = run.c.db.read_disk(run.c.scope, [&] { return follow_mark(*run.reader, op, embeds); });
    if (const auto followed = co_await std::move(following); !followed) co_return followed.error();
  }
  if (embeds && text) run.embeddings.meter(run.accepted_points(), text->size());
  std::vector<operation> ops;
  ops.emplace_back(std::move(op));
  co_return ops;
}

/// Updates that are bound to a version only because they carry the stored content along, by their rows in the entry.
using content_keepers = std::map<std::size_t, update_point_op>;

void note_keeper(content_keepers& keepers, std::size_t row, const point_update& update, const operation& planned) {
  const auto* op = std::get_if<update_point_op>(&planned);
  if (op != nullptr && op->id == update.id && op->if_version && !update.if_version && update.keep_content &&
      !update.text)
    keepers.emplace(row, *op);
}

/// The client has set no condition, so one that has lost a race is repeated with the content that is stored by now.
reply<void> repeat_keepers(write_run& run, const content_keepers& keepers, write_outcome& done) {
  std::vector<std::string> ids;
  std::vector<const update_point_op*> lost;
  for (const auto& entry : keepers) {
    if (entry.first >= done.items.size() || done.items[entry.first].code != ec::precondition_failed) continue;
    done.items[entry.first].code = ec::ok;
    ids.push_back(entry.second.id);
    lost.push_back(&entry.second);
  }
  point_rewrite rewrite;
  rewrite.plan = [&](std::size_t place, const std::string& /*id*/, const point* stored) -> point_rewrite::planned {
    if (stored == nullptr) return std::optional<update_point_op>();
    auto op = *lost[place];
    auto payload =
        with_content(op.payload.value_or(""), content_in(stored->payload), run.c.config.limits.payload_bytes_max);
    if (!payload) return payload.error();
    op.payload = std::move(*payload);
    return std::optional(std::move(op));
  };
  co_return co_await rewrite_points(run, std::move(ids), rewrite);
}

result<void> settle_updates(write_run& run, write_outcome& done, const std::vector<std::string>& item_ids) {
  const bool differs = !run.fails_whole() && done.repeated && done.items.size() != item_ids.size();
  if (differs) align_replayed_items(done, item_ids);
  auto settled = run.settle(done);
  for (auto& item : run.out.items)
    if (differs && item.code == ec::conflict)
      item.error = "The first request with this id left the item out; send it under a new request id";
  return settled;
}

reply<void> update_by_exact_ids(write_run& run, point_updates& change) {
  if (run.request.on_failure == failure_mode::atomic && change.items.size() > 1)
    co_return failure(
        ec::not_implemented,
        "config.atomic: each update succeeds or fails independently; remove it and check each item's status");
  const auto of_documents = co_await update_documents(run, change);
  if (!of_documents) co_return of_documents.error();
  std::vector<bool> embeds;
  auto finding = run.c.db.read_disk(run.c.scope, [&]() -> result<chunks_by_text> {
    auto chunked = texts_among(*run.reader, updated_ids(change));
    if (!chunked) return chunked;
    if (auto read = look_at_contents(run, change.items); !read) return read.error();
    auto decided = decide_embeddings(*run.reader, change.items, *chunked);
    if (!decided) return decided.error();
    embeds = std::move(*decided);
    return chunked;
  });
  const auto texts = co_await std::move(finding);
  if (!texts) co_return texts.error();
  auto embedded = co_await embed_together(run, change.items, embeds);
  if (!embedded) co_return embedded.error();
  std::vector<operation> ops;
  std::vector<std::string> item_ids;
  content_keepers keepers;
  std::size_t bytes = 0;  // an update by text has all of the point's payload
  for (auto& update : change.items) {
    const auto place = run.out.items.size();
    if (const auto document = of_documents->find(place); document != of_documents->end() && !update.invalid) {
      run.accept(update.id, 0);
      run.out.done += document->second;
      continue;
    }
    const bool is_embedded = embeds[place];
    const bool has_payload = update.payload.has_value();
    auto planned = co_await plan_update(run, update, texts->contains(update.id), is_embedded, (*embedded)[place]);
    if (!planned && (run.fails_whole() || planned.error().code == ec::deadline_exceeded)) co_return planned.error();
    if (!planned) {
      run.reject(planned.error(), update.id);
      continue;
    }
    if (has_payload) note_keeper(keepers, item_ids.size(), update, planned->front());
    bytes += measure_update(*planned, item_ids);
    if (bytes > limits::log_entry_bytes_max)
      co_return failure(ec::payload_too_large, "The write exceeds 256 MiB; send smaller batches");
    if (const auto room = co_await run.c.scope.reserve_points(bytes); !room) co_return room;
    run.accept(update.id, item_ids.size() - run.accepted_points());
    std::ranges::move(*planned, std::back_inserter(ops));
  }
  if (ops.empty() && run.out.done > 0) co_return co_await record_request(run.c, run.name);
  if (ops.empty()) co_return result<void>();
  auto done = co_await run.commit(std::move(ops));
  if (!done) co_return done.error();
  if (done->items.size() == item_ids.size())
    if (const auto repeated = co_await repeat_keepers(run, keepers, *done); !repeated) co_return repeated;
  co_return settle_updates(run, *done, item_ids);
}

using id_spellings = std::vector<std::vector<std::string>>;

std::vector<std::string> first_spellings(const id_spellings& stored) {
  std::vector<std::string> ids;
  ids.reserve(stored.size());
  for (const auto& spellings : stored) ids.push_back(spellings.front());
  return ids;
}

/// A chunked text has no single vector to replace. Under a condition it is skipped, as a missing point is.
result<id_spellings> find_updated_points(const write_run& run, const point_updates& change) {
  auto stored = stored_ids(*run.reader, updated_ids(change));
  if (!stored || !run.request.condition.always()) return stored;
  const auto texts = texts_among(*run.reader, first_spellings(*stored));
  if (!texts) return texts.error();
  if (texts->empty()) return stored;
  return failure::validation(
      "points",
      "'" + texts->begin()->first + "' is a chunked text with one vector per chunk; update the chunks by their ids");
}

/// One operation for each stored spelling.
std::vector<operation> update_each_spelling(write_run& run, std::vector<update_point_op>& asked,
                                            const id_spellings& stored) {
  std::vector<operation> ops;
  for (std::size_t i = 0; i < stored.size(); ++i) {
    run.meter_documents(i, ops.size());
    for (const auto& id : stored[i]) {
      asked[i].id = id;
      ops.emplace_back(&id == &stored[i].back() ? std::move(asked[i]) : asked[i]);
      run.accept(id);
    }
  }
  return ops;
}

result<void> follow_marks(const collection_reader& reader, std::vector<update_point_op>& asked,
                          const id_spellings& stored) {
  for (std::size_t i = 0; i < asked.size(); ++i) {
    asked[i].id = stored[i].front();
    if (auto followed = follow_mark(reader, asked[i], false); !followed) return followed;
  }
  return {};
}

reply<void> update_by_any_spelling(write_run& run, point_updates& change) {
  auto finding = run.c.db.read_disk(run.c.scope, [&] { return find_updated_points(run, change); });
  const auto stored = co_await std::move(finding);
  if (!stored) co_return stored.error();
  std::vector<update_point_op> asked;
  asked.reserve(change.items.size());
  for (auto& update : change.items) asked.push_back(take_operation(update));
  if (may_have_marked_hashes(run.reader->record())) {
    auto following = run.c.db.read_disk(run.c.scope, [&] { return follow_marks(*run.reader, asked, *stored); });
    if (const auto followed = co_await std::move(following); !followed) co_return followed;
  }
  if (run.request.condition.always()) {
    auto writing = run.commit(update_each_spelling(run, asked, *stored));
    const auto done = co_await std::move(writing);
    if (!done) co_return done.error();
    co_return run.settle(*done);
  }
  point_rewrite rewrite;
  rewrite.plan = [&](std::size_t place, const std::string& id, const point* old) -> point_rewrite::planned {
    return old != nullptr && meets(run.request.condition, id, old) ? std::optional(asked[place]) : std::nullopt;
  };
  auto writing = rewrite_points(run, first_spellings(*stored), rewrite);
  co_return co_await std::move(writing);
}

}  // namespace

reply<void> update_listed(write_run& run, point_updates& change) {
  return run.is_native() ? update_by_exact_ids(run, change) : update_by_any_spelling(run, change);
}

reply<void> erase_vectors(write_run& run, const vector_deletion& change) {
  const auto& target = run.request.target;
  point_update update;
  update.erased = change.names;
  if (change.of_default) {
    update.vector.emplace();
    if (const auto allowed = co_await run.make_default_optional(); !allowed) co_return allowed;
  }
  if (!target.matching) {
    point_updates each;
    for (const auto& id : target.ids) each.items.emplace_back(update).id = id;
    co_return co_await update_listed(run, each);
  }
  const write_condition still_matches{false, true, *target.matching};
  const auto op = take_operation(update);
  point_rewrite rewrite;
  rewrite.plan = [&](std::size_t, const std::string& id, const point* stored) -> point_rewrite::planned {
    return meets(still_matches, id, stored) ? std::optional(op) : std::nullopt;
  };
  co_return co_await rewrite_matches(run, rewrite);
}

}  // namespace waggle::ops
