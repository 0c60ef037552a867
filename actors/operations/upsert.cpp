// The upsert of vectors and texts: name and cut, embed, open or create, fit, commit.
#include <algorithm>
#include <set>

#include "actors/operations/default_provider.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/marked_hashes.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_run.hpp"
#include "actors/versions/version_edits.hpp"
#include "base/uuid.hpp"
#include "storage/apply/records.hpp"
#include "storage/json/point_request.hpp"
#include "storage/text/chunking.hpp"

namespace waggle::ops {
namespace {

std::span<point> points_of(upsert_item& item) {
  if (auto* p = std::get_if<point>(&item)) return {p, 1};
  if (auto* text = std::get_if<text_item>(&item)) return text->points;
  return {};
}

std::vector<point*> all_points(point_upsert& change) {
  std::vector<point*> all;
  all.reserve(change.items.size());
  for (auto& item : change.items)
    for (auto& p : points_of(item)) all.push_back(&p);
  return all;
}

/// For the n-th item. A retry makes the same id, and so reaches the shard that remembers the first attempt.
std::string fresh_id(const context& c, std::size_t n) {
  const auto key = c.scope.request_key();
  if (key.empty()) return new_uuid_v4();
  auto id = uuid_v5(c.scope.who().tenant().bytes,
                    std::string(key) + "\n" + std::to_string(c.scope.fingerprint()) + "\n" + std::to_string(n));
  id[6] = static_cast<std::uint8_t>((id[6] & 0x0f) | 0x40);  // a UUIDv4 by its form, as the others
  return format_uuid(id);
}

bool needs_id_or_cutting(const upsert_item& item) {
  const auto* p = std::get_if<point>(&item);
  return p != nullptr ? p->id.str().empty() : std::holds_alternative<text_item>(item);
}

result<void> name_and_cut(const context& c, point_upsert& change) {
  auto room = limits::log_entry_bytes_max;
  for (std::size_t n = 0; n < change.items.size(); ++n) {
    auto& item = change.items[n];
    if (auto* p = std::get_if<point>(&item); p != nullptr && p->id.str().empty())
      p->id = point_id::trusted(fresh_id(c, n), false);
    auto* text = std::get_if<text_item>(&item);
    if (text == nullptr) continue;
    if (!text->given_id) text->id = fresh_id(c, n);
    if (auto cut = cut_text(*text, c.config.limits.payload_bytes_max, room); !cut) item = cut.error();
  }
  return {};
}

/// Each chunk repeats its text's metadata, so memory is reserved before they are cut.
reply<void> prepare_items(context& c, point_upsert& change) {
  std::size_t bytes = 0;
  for (const auto& item : change.items)
    if (const auto* text = std::get_if<text_item>(&item)) bytes += estimated_chunk_bytes(*text);
  const auto needed = 3 * std::min(bytes, limits::log_entry_bytes_max);  // short chunks and spare capacity add to it
  if (const auto reserved = co_await c.scope.reserve_input(needed); !reserved) co_return reserved;
  auto cutting = c.db.take_in(c.scope, [&] { return name_and_cut(c, change); });
  co_return co_await std::move(cutting);
}

/// Fits the given vectors to `config`, if there is one. An item that does not fit fails the request, or becomes its
/// failure.
result<void> fit_items(failure_mode mode, point_upsert& change, const collection_config* config) {
  for (std::size_t i = 0; i < change.items.size(); ++i) {
    auto& item = change.items[i];
    if (auto* p = std::get_if<point>(&item); p != nullptr && config != nullptr)
      if (auto fits = fit_point(*config, *p); !fits) item = fits.error();
    const auto* why = std::get_if<failure>(&item);
    if (why == nullptr || mode == failure_mode::per_item) continue;
    return mode == failure_mode::atomic ? atomic_refusal(i, why->message)
                                        : rest::about_point(*why, i, change.items.size());
  }
  return {};
}

/// The points that await an embedding.
struct text_rows {
  std::vector<std::string_view> contents;
  std::vector<point*> points;
  std::vector<std::size_t> rows;  ///< in the log entry
  std::size_t bytes = 0;
};

text_rows text_rows_of(point_upsert& change) {
  text_rows found;
  std::size_t row = 0;
  for (auto& item : change.items) {
    auto* text = std::get_if<text_item>(&item);
    if (text == nullptr) {
      row += points_of(item).size();
      continue;
    }
    if (text->chunked)
      std::ranges::copy(chunk_text(text->text, text->chunk_size, text->chunk_overlap),
                        std::back_inserter(found.contents));
    else
      found.contents.emplace_back(text->text);
    for (auto& p : text->points) {
      found.points.push_back(&p);
      found.rows.push_back(row++);
      found.bytes += logical_bytes(p);
    }
  }
  return found;
}

/// Of the first vector that is given and not empty; 0 if all are.
std::optional<std::size_t> given_dimension(const point_upsert& change) {
  std::optional<std::size_t> dimension;
  for (const auto& item : change.items) {
    if (const auto* p = std::get_if<point>(&item)) dimension = p->vector.size();
    if (dimension.value_or(0) > 0) break;
  }
  return dimension;
}

/// Texts that get no model need no dimension, except on the compatibility routes: Vectorizer's SDKs reject 0.
std::optional<std::size_t> dimension_to_create(const context& c, const point_upsert& change) {
  if (const auto given = given_dimension(change); given || !change.needs_collection) return given;
  const auto provider = default_provider(c);
  if (provider != no_provider || c.db.providers().is_remote(provider)) return std::nullopt;
  return 0;
}

bool has_client_vector(const upsert_item& item) {
  const auto* p = std::get_if<point>(&item);
  return p != nullptr && !p->vector.empty();
}

/// Texts without a vector fail the request, or each by itself. Otherwise false, because none is left to embed.
result<bool> refuse_bare_texts(failure_mode mode, point_upsert& change) {
  const auto why = failure::validation("vector",
                                       "is required beside `text`: other points have vectors of your own, and the "
                                       "collection has no embedding model to make a comparable one");
  for (auto& item : change.items)
    if (std::holds_alternative<text_item>(item)) item = why;
  if (auto fits = fit_items(mode, change, nullptr); !fits) return fits.error();
  return false;
}

/// Whether the texts get vectors. Among a client's own, an all-or-nothing write to `/points` asks for them.
reply<bool> decide_embedding(write_run& run, point_upsert& change, const collection_config& config) {
  const auto mode = run.request.on_failure;
  if (!run.reader && config.embedding_provider != "bm25")
    co_return run.c.db.providers().is_remote(config.embedding_provider);
  auto source = run.reader ? known_vector_source(run.reader->record()) : vector_origin::automatic;
  const bool is_open = source == vector_origin::automatic;
  if (is_open && std::ranges::any_of(change.items, has_client_vector)) co_return refuse_bare_texts(mode, change);
  if (is_open && run.reader) {
    const auto found = co_await find_vector_source(run.c, *run.reader);
    if (!found) co_return found.error();
    source = *found;
  }
  if (source == vector_origin::none && !embeds_nothing(run.reader->record()))
    co_return check_has_default_vector(config).error();
  if (source != vector_origin::client) co_return embeds_texts(source);
  if (!embeds_nothing(run.reader->record())) {
    if (change.needs_collection && mode == failure_mode::whole) co_return refuse_bare_texts(mode, change);
    if (const auto noted = co_await note_vector_source(run.c, *run.reader, source); !noted) co_return noted.error();
    const auto texts = text_rows_of(change);
    for (auto* p : texts.points)
      if (auto marked = set_mark(p->payload, true); !marked) co_return marked.error();
    co_return true;
  }
  co_return false;
}

/// The model is called only for a request that is valid otherwise.
reply<void> embed_texts(write_run& run, point_upsert& change) {
  if (!run.reader) {
    const auto found = co_await run.reopen();
    if (!found && (!change.creates_collection || found.error().code != ec::collection_not_found)) co_return found;
  }
  auto config = co_await embedding_config(run.c, run.name);
  if (!run.reader) config = default_config(run.c, run.name, given_dimension(change));
  if (!config) co_return config.error();
  if (auto fits = fit_items(run.request.on_failure, change, &*config); !fits) co_return fits;
  const auto embeds = co_await decide_embedding(run, change, *config);
  if (!embeds) co_return embeds.error();
  if (!*embeds) co_return co_await run.c.scope.reserve_points(text_rows_of(change).bytes);
  const auto waiting = text_rows_of(change);
  const auto vector_bytes = waiting.points.size() * config->dimension * sizeof(float);
  if (vector_bytes > limits::log_entry_bytes_max)
    co_return failure(ec::payload_too_large,
                      "The vectors of these texts exceed the 256 MiB limit of one write; send fewer texts");
  if (const auto room = co_await run.c.scope.reserve_points(vector_bytes + waiting.bytes); !room) co_return room;
  const std::vector<std::string> texts(waiting.contents.begin(), waiting.contents.end());
  const auto roles = co_await roles_of(run.c, *config);
  if (!roles) co_return roles.error();
  auto embedding =
      run.embeddings.embed(config->embedding_provider, config->dimension, roles->of(embedding_role::document), texts);
  auto vectors = co_await std::move(embedding);
  if (!vectors) co_return vectors.error();
  for (std::size_t i = 0; i < texts.size(); ++i) {
    waiting.points[i]->vector = std::move((*vectors)[i]);
    run.embeddings.meter(waiting.rows[i], texts[i].size());
  }
  co_return result<void>();
}

/// Embeds, then opens or creates: in this order, a request that fails leaves no empty collection behind.
reply<void> admit_native_items(write_run& run, point_upsert& change) {
  const auto mode = run.request.on_failure;
  const bool of_texts = !change.needs_collection || run.request.has_texts();
  if (std::ranges::any_of(change.items, needs_id_or_cutting))
    if (const auto prepared = co_await prepare_items(run.c, change); !prepared) co_return prepared;
  if (of_texts) {
    if (auto valid = fit_items(mode, change, nullptr); !valid) co_return valid;
    if (const auto whole = co_await run.check_atomic(); !whole) co_return whole;
  }
  if (run.request.has_texts())
    if (const auto embedded = co_await embed_texts(run, change); !embedded) co_return embedded;
  const auto points = all_points(change);
  if (points.empty() && !change.needs_collection) co_return result<void>();
  if (!run.reader && change.creates_collection && !points.empty()) {
    creation_check check = [mode, &change](const collection_config& config) -> result<void> {
      if (config.dimension == 0 && given_dimension(change)) return failure(ec::invalid_dimension);
      return mode == failure_mode::per_item ? result<void>() : fit_items(mode, change, &config);
    };
    std::vector<const point*> coming(points.begin(), points.end());
    auto opened = co_await open_or_create(run.c, run.name, std::move(coming), dimension_to_create(run.c, change),
                                          std::move(check));
    if (!opened) co_return opened.error();
    run.reader = std::move(opened->reader);
    if (const auto& made = run.config(); opened->created)
      run.out.created = created_collection{made.name, made.dimension, made.measure, made.embedding_provider};
  }
  if (!run.reader)
    if (const auto found = co_await run.reopen(); !found) co_return found;
  if (auto fits = fit_items(mode, change, &run.config()); !fits) co_return fits;
  if (run.request.has_texts() && embeds_nothing(run.reader->record()))
    if (const auto allowed = co_await run.make_default_optional(); !allowed) co_return allowed;
  if (of_texts) co_return result<void>();
  co_return co_await run.check_atomic();
}

/// A client may send a payload back with a vector of its own.
result<void> unmark_own_vectors(point_upsert& change) {
  for (auto& item : change.items)
    if (auto* p = std::get_if<point>(&item); p != nullptr && is_marked(p->payload) && !has_word_hashes(*p))
      if (auto unmarked = set_mark(p->payload, false); !unmarked) return unmarked;
  return {};
}

/// Moves the points into operations, in the order of the items.
void append_upserts(write_run& run, point_upsert& change, std::vector<operation>& ops) {
  run.out.items.reserve(change.items.size());
  upsert_points_op adjacent;
  if (!run.request.has_texts()) adjacent.points.reserve(change.items.size());
  const auto flush = [&] {
    if (!adjacent.points.empty()) ops.emplace_back(std::exchange(adjacent, {}));
  };
  for (auto& item : change.items) {
    if (const auto* why = std::get_if<failure>(&item)) {
      run.reject(*why);
    } else if (auto* p = std::get_if<point>(&item)) {
      run.meter_documents(run.out.items.size(), run.accepted_points());
      run.accept(p->id.str());
      adjacent.points.push_back(std::move(*p));
    } else {
      flush();
      auto& text = std::get<text_item>(item);
      run.accept(text.id, text.points.size());
      run.out.items.back().chunked = text.chunked;
      for (const auto& chunk : text.points) run.out.items.back().point_ids.push_back(chunk.id.str());
      // A text with a given id may replace the chunks of an earlier one; a fresh id cannot.
      if (text.given_id)
        ops.emplace_back(replace_text_op{text.id, std::move(text.points)});
      else
        ops.emplace_back(upsert_points_op{std::move(text.points)});
    }
  }
  flush();
}

/// A retry is answered with the ids of its first attempt. Only the points of whole items count.
void report_upserted(const point_upsert& change, const write_outcome& outcome, write_result& out) {
  out.inserted = outcome.inserted;
  out.updated = outcome.updated;
  out.done = 0;
  std::size_t row = 0;
  for (std::size_t i = 0; i < out.items.size(); ++i) {
    if (std::holds_alternative<failure>(change.items[i])) continue;
    auto& item = out.items[i];
    const auto ids =
        std::holds_alternative<point>(change.items[i]) ? std::span(&item.id, 1) : std::span(item.point_ids);
    for (auto& id : ids)
      if (row < outcome.ids.size()) id = outcome.ids[row++];
    if (item.code == ec::ok)
      out.done += ids.size();
    else
      item.point_ids.clear();
  }
}

/// The ids of given points that have the chunks of a text or document, which they replace.
reply<std::set<std::string>> find_replaced_texts(write_run& run, const point_upsert& change) {
  std::vector<std::string> ids;
  for (const auto& item : change.items)
    if (const auto* p = std::get_if<point>(&item)) ids.push_back(p->id.str());
  std::set<std::string> replaced;
  if (ids.empty()) co_return replaced;
  const auto note = [&replaced](const documents::stored_document& stored) {
    if (documents::has_generated_chunks(stored)) replaced.insert(stored.id);
  };
  while (true) {
    auto finding = run.c.db.read_disk(run.c.scope, [&] { return visit_parents(*run.reader, ids, note); });
    const auto found = co_await std::move(finding);
    if (found) co_return replaced;
    if (found.error().reason != failure_reason::collection_offloaded || run.c.scope.deadline_ms() == 0)
      co_return found.error();
    // It was offloaded after it was opened. Opening it again onloads it.
    if (const auto onloaded = co_await run.reopen(); !onloaded) co_return onloaded.error();
  }
}

reply<void> commit_items(write_run& run, point_upsert& change) {
  const auto replaced = co_await find_replaced_texts(run, change);
  if (!replaced) co_return replaced.error();
  std::vector<operation> ops;
  for (const auto& id : *replaced) ops.emplace_back(replace_text_op{id, {}});
  append_upserts(run, change, ops);
  if (ops.empty()) co_return result<void>();
  const auto done = co_await run.commit(std::move(ops));
  if (!done) co_return done.error();
  if (auto settled = run.settle(*done); !settled) co_return settled;
  report_upserted(change, *done, run.out);
  co_return result<void>();
}

reply<void> commit_items_if(write_run& run, point_upsert& change) {
  const auto texts = co_await find_replaced_texts(run, change);
  if (!texts) co_return texts.error();
  if (!texts->empty() && run.request.condition.updates)
    co_return failure::validation(
        "points", "'" + *texts->begin() + "' is a chunked text, which no condition can test; replace it without one");
  const auto points = all_points(change);
  std::vector<std::string> ids;
  ids.reserve(points.size());
  for (const auto* p : points) ids.push_back(p->id.str());
  point_rewrite rewrite;
  rewrite.plan = [&](std::size_t place, const std::string& id, const point* stored) -> point_rewrite::planned {
    std::optional<update_point_op> op;
    if (!texts->contains(id) && meets(run.request.condition, id, stored)) op.emplace().replacement = *points[place];
    return op;
  };
  co_return co_await rewrite_points(run, std::move(ids), rewrite);
}

/// After the upsert, so that a refused one deletes nothing, and so that one of two concurrent upserts under different
/// spellings sees both.
reply<void> delete_duplicates(write_run& run, const std::vector<std::string>& uuids) {
  auto finding = run.c.db.read_disk(run.c.scope, [&] { return duplicate_ids(*run.reader, uuids); });
  auto duplicates = co_await std::move(finding);
  if (!duplicates) co_return duplicates.error();
  if (duplicates->empty()) co_return result<void>();
  auto deleting = run.commit_one(delete_points_op{std::move(*duplicates), {}}, entry_kind::keyed, "duplicates");
  const auto deleted = co_await std::move(deleting);
  if (!deleted) co_return deleted.error();
  if (auto refused = first_refusal(*deleted)) co_return *refused;
  co_return result<void>();
}

}  // namespace

reply<void> upsert(write_run& run, point_upsert& change) {
  std::vector<std::string> uuids;
  if (run.is_native()) {
    if (const auto admitted = co_await admit_native_items(run, change); !admitted) co_return admitted;
  } else {
    auto points = all_points(change);
    if (std::ranges::any_of(points, [](const point* p) { return p->vector.empty(); }))
      if (const auto allowed = co_await run.make_default_optional(); !allowed) co_return allowed;
    auto assigned = co_await assign_stored_ids(run.c, *run.reader, std::move(points));
    if (!assigned) co_return assigned.error();
    uuids = std::move(*assigned);
  }
  if (run.reader && may_have_marked_hashes(run.reader->record())) {
    auto unmarking = run.c.db.take_in(run.c.scope, [&change] { return unmark_own_vectors(change); });
    if (const auto unmarked = co_await std::move(unmarking); !unmarked) co_return unmarked;
  }
  auto writing = run.request.condition.always() ? commit_items(run, change) : commit_items_if(run, change);
  const auto written = co_await std::move(writing);
  if (!written || uuids.empty()) co_return written;
  co_return co_await delete_duplicates(run, uuids);
}

}  // namespace waggle::ops
