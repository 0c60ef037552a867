// Reading, changing and deleting single points and batches of them (contract rest.md §5).
#include <algorithm>
#include <cmath>
#include <functional>
#include <map>

#include "base/limits.hpp"
#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/growth.hpp"
#include "net/rest/handlers.hpp"
#include "actors/operations/search.hpp"
#include "net/rest/shapes.hpp"
#include "actors/operations/write_support.hpp"
#include "storage/payload/payload.hpp"

namespace waggle::rest {
namespace {

/// The point's id in the path, as a client may have written it.
result<std::string> id_in_path(const std::string& text) {
  auto id = point_id::parse(text);
  if (!id) return id.error();
  return id->str();
}

failure no_such_point(const std::string& id) {
  return failure(ec::vector_not_found, "Vector '" + id + "' not found");
}

/// Why the write of this one point was refused, if it was.
std::optional<failure> point_failure(const write_outcome& outcome, const std::string& id) {
  auto failed = first_failure(outcome);
  if (failed && failed->code == ec::vector_not_found) return no_such_point(id);
  return failed;
}

answer read_one(handler_context& c, const std::string& name, const std::string& id) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  std::vector<std::string> chunk_ids;
  auto work = c.db.read_disk(c.scope, [r = *reader, id, &chunk_ids]() -> result<std::optional<point_record>> {
    auto found = r->get(id);
    if (!found || *found) return found;
    const auto chunks = r->chunks(id);
    if (!chunks) return chunks.error();
    if (chunks->empty()) return no_such_point(id);
    for (const auto& chunk : *chunks) chunk_ids.push_back(chunk.data.id.str());
    return std::optional(join_chunks(id, *chunks));
  });
  auto found = co_await std::move(work);
  if (!found) co_return found.error();
  std::string out;
  json_writer w(out);
  write_vector(w, **found, name, chunk_ids);
  co_return json_response(std::move(out));
}

answer delete_one(handler_context& c, const std::string& name, const std::string& id) {
  std::vector<std::string> ids(1, id);
  auto done = co_await delete_by_ids(c, name, std::move(ids));
  if (!done) co_return done.error();
  if (auto failed = point_failure(*done, id)) co_return *failed;
  std::string out;
  json_writer(out).begin_object().member("message", "Vector '" + id + "' deleted").member("success", true).end_object();
  co_return json_response(std::move(out));
}

/// The change that a body asks for: absent parts stay, `text` replaces content and vector.
/// The point's payload, and its version as the condition of `op`, which is merged with it.
boost::asio::awaitable<result<std::string>> payload_to_merge(handler_context& c, const collection_reader& reader, update_point_op& op) {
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
database::reply<void> check_same_sparse(handler_context& c, const collection_reader& reader, const std::string& id, const sparse_vector& sparse) {
  return c.db.read_disk(c.scope, [&]() -> result<void> {
    const auto stored = get_point_or_text(reader, id);
    if (!stored) return stored.error();
    if (*stored && (*stored)->data.sparse != sparse) return failure::validation("sparse", "cannot be updated; insert the point again");
    return {};
  });
}

database::reply<chunks_by_text> find_texts(handler_context& c, const collection_reader& reader, std::span<const std::string> ids) {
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
      size.bytes += (update->payload ? update->payload->size() : 0) + (update->vector ? update->vector->size() * sizeof(float) : 0);
      continue;
    }
    for (const auto& p : std::get<replace_text_op>(op).points) ++size.items, size.bytes += logical_bytes(p);
  }
  return size;
}

/// A text that is cut again may have more chunks than before, so it is written as an insert.
database::reply<write_outcome> write_updates(handler_context& c, const std::string& name, std::shared_ptr<write_command> command) {
  if (std::ranges::any_of(command->ops, holds_one_of<replace_text_op>)) return insert_points(c, name, std::move(command));
  return c.db.write(c.scope, name, std::move(command));
}

database::reply<std::vector<operation>> read_update(handler_context& c, const collection_reader& reader, std::string id, bool chunked, json_value json) {
  decoder d(json);
  update_point_op op;
  op.id = std::move(id);
  op.vector = d.optional_floats({"vector", "data", "embedding"});
  const auto payload_max = c.config.limits.payload_bytes_max;
  if (d.member({"payload", "metadata"}).present()) op.payload = d.payload({"payload", "metadata"}, payload_max);
  op.if_version = d.optional_integer({"if_version"});
  const auto text = d.optional_text({"text"});
  const auto sparse = d.sparse({"sparse"});
  if (d.failed()) co_return d.fault();
  if (!sparse.empty())
    if (const auto same = co_await check_same_sparse(c, reader, op.id, sparse); !same) co_return same.error();
  if (chunked && op.vector)
    if (auto fine = check_vector(reader.record().config, *op.vector); !fine) co_return fine.error();
  if (chunked) co_return co_await plan_text_update(c, reader, op, text);
  // A payload is all of it; metadata is what is kept beside the text, which stays.
  if (!text && json["payload"].missing() && op.payload && json["metadata"]["content"].missing()) {
    const auto old = co_await payload_to_merge(c, reader, op);
    if (!old) co_return old.error();
    if (const auto kept = text_content(*old); kept && *kept) {
      auto merged = with_text(*op.payload, **kept, payload_max);
      if (!merged) co_return merged.error();
      op.payload = std::move(*merged);
    }
  }
  if (text) {
    auto base = result<std::string>(op.payload.value_or(""));
    if (!op.payload) base = co_await payload_to_merge(c, reader, op);
    if (!base) co_return base.error();
    auto merged = with_text(*base, *text, payload_max);
    if (!merged) co_return merged.error();
    op.payload = std::move(*merged);
    if (!op.vector) {
      const auto& config = reader.record().config;
      std::vector<std::string> texts(1, *text);
      auto vectors = co_await c.db.embed(c.scope, config.embedding_provider, std::move(texts), config.dimension);
      if (!vectors) co_return vectors.error();
      op.vector = std::move(vectors->front());
    }
  }
  if (op.vector)
    if (auto fine = check_vector(reader.record().config, *op.vector); !fine) co_return fine.error();
  std::vector<operation> ops;
  ops.emplace_back(std::move(op));
  co_return ops;
}

answer update_one(handler_context& c, const std::string& name, const std::string& id, json_value json) {
  auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  const std::span ids(&id, 1);
  const auto texts = co_await find_texts(c, **reader, ids);
  if (!texts) co_return texts.error();
  auto ops = co_await read_update(c, **reader, id, !texts->empty(), json);
  if (!ops) co_return ops.error();
  auto wanted = command_of(c);
  wanted->ops = std::move(*ops);
  auto done = co_await write_updates(c, name, std::move(wanted));
  if (!done) co_return done.error();
  if (auto failed = point_failure(*done, id)) co_return *failed;
  co_return co_await read_one(c, name, id);
}

struct named_point {
  std::string collection, id;
};
result<named_point> read_named(handler_context& c, json_value root) {
  auto name = collection_of(c, root);
  if (!name) return name.error();
  decoder d(root);
  auto id = d.id({"id", "vector_id"});
  if (!id && !d.failed()) d.refuse("id", "is required");
  if (d.failed()) return d.fault();
  return named_point{*name, id->str()};
}

}  // namespace

answer get_vector(handler_context& c) {
  const auto id = id_in_path(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await read_one(c, c.scope.path_value(0), *id);
}

answer get_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await read_one(c, named->collection, named->id);
}

answer update_vector(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto id = id_in_path(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await update_one(c, c.scope.path_value(0), *id, body->root());
}

answer update_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await update_one(c, named->collection, named->id, body->root());
}

answer delete_vector(handler_context& c) {
  const auto id = id_in_path(c.scope.path_value(1));
  if (!id) co_return id.error();
  co_return co_await delete_one(c, c.scope.path_value(0), *id);
}

answer delete_vector_by_body(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto named = read_named(c, body->root());
  if (!named) co_return named.error();
  co_return co_await delete_one(c, named->collection, named->id);
}

answer batch_update(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto updates = fields.array({"updates"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, updates, "updates"); !fits) co_return fits.error();
  auto reader = co_await c.db.open(c.scope, *name, false);
  if (!reader) co_return reader.error();
  const auto atomic = read_atomic(body->root());
  if (!atomic) co_return atomic.error();
  if (*atomic && updates.size() > 1) co_return failure(ec::not_implemented, "config.atomic: each update succeeds or fails alone; remove it and check each item's status");
  std::vector<std::string> ids;
  for (const auto element : updates.as_array())
    if (const auto id = read_id(json_value(element)["id"], "id")) ids.push_back(id->str());
  const auto texts = co_await find_texts(c, **reader, ids);
  if (!texts) co_return texts.error();
  batch_answer answer{*name, "update", "updated", 0, 0, {}};
  auto command = command_of(c);
  std::vector<std::size_t> rows;
  std::size_t bytes = 0;  // an update by text has all of the point's payload
  for (const auto element : updates.as_array()) {
    batch_item row{.index = answer.items.size()};
    decoder d{json_value(element)};
    const auto id = d.id({"id"});
    if (!id && !d.failed()) d.refuse("id", "is required");
    if (d.failed()) {
      set_error(row, d.fault());
    } else {
      row.id = id->str();
      auto ops = co_await read_update(c, **reader, id->str(), texts->contains(row.id), json_value(element));
      if (!ops) {
        set_error(row, ops.error());
      } else {
        const auto size = size_of_update(*ops);
        bytes += size.bytes;
        if (bytes > limits::log_entry_bytes_max) co_return failure(ec::payload_too_large, "One write may have 256 MiB");
        rows.insert(rows.end(), size.items, row.index);
        std::ranges::move(*ops, std::back_inserter(command->ops));
      }
    }
    answer.items.push_back(std::move(row));
  }
  if (!rows.empty()) {
    auto done = co_await write_updates(c, *name, std::move(command));
    if (!done) co_return done.error();
    for (std::size_t i = 0; i < rows.size() && i < done->items.size(); ++i) {
      if (done->items[i].code != ec::ok)
        set_error(answer.items[rows[i]], failure(done->items[i].code));
      else
        ++answer.done;
    }
  }
  answer.duration_ms = watch.ms();
  co_return json_response(write_batch(answer));
}

answer batch_delete(handler_context& c) {
  const stopwatch watch;
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  auto name = collection_of(c, body->root());
  if (!name) co_return name.error();
  decoder fields(body->root());
  const auto ids = fields.array({"ids", "vector_ids"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, ids, "ids"); !fits) co_return fits.error();
  batch_answer answer{*name, "delete", "deleted", 0, 0, {}};
  delete_points_op op;
  std::vector<std::size_t> rows;
  for (const auto element : ids.as_array()) {
    batch_item row{.index = answer.items.size()};
    auto id = read_id(json_value(element), "ids");
    if (!id) {
      set_error(row, id.error());
    } else {
      row.id = id->str();
      rows.push_back(row.index);
      op.ids.push_back(id->str());
    }
    answer.items.push_back(std::move(row));
  }
  const auto atomic = read_atomic(body->root());
  if (!atomic) co_return atomic.error();
  if (*atomic)
    if (const auto whole = co_await check_atomic(c, answer); !whole) co_return whole.error();
  auto done = co_await delete_by_ids(c, *name, std::move(op.ids));
  if (!done) co_return done.error();
  for (std::size_t i = 0; i < rows.size() && i < done->items.size(); ++i)
    if (done->items[i].code != ec::ok) set_error(answer.items[rows[i]], failure(done->items[i].code));
  answer.done = done->deleted;
  answer.duration_ms = watch.ms();
  co_return json_response(write_batch(answer));
}

namespace {

/// What a filter matches now, with the versions it matched at.
struct matched_points {
  std::size_t scanned = 0;
  std::vector<std::string> ids;
  std::vector<seq_no> versions;
};

using payload_check = std::function<result<void>(std::string_view id, std::string_view payload)>;

/// `check`: of each that matches; its first refusal is that of the whole request.
boost::asio::awaitable<result<matched_points>> match(handler_context& c, const std::string& name, json_value root,
                                                     const payload_check* check = nullptr) {
  auto accept = read_filter(root);
  if (!accept) co_return accept.error();
  if (!accept->has_value() || (*accept)->matches_all())
    co_return failure::validation("filter", "must hold at least one condition");
  auto reader = co_await c.db.open(c.scope, name, true);
  if (!reader) co_return reader.error();
  bind_vector_name(*accept, root["filter"], (*reader)->record().notes);
  auto work = c.db.compute(c.scope, [reader = *reader, accept = **accept, check]() -> result<matched_points> {
    matched_points m;
    const auto views = reader->views();
    m.scanned = shard_view::count(views, nullptr);
    for (const auto& found : shard_view::matching(views, &accept, m.scanned, {}, false)) {
      if (check)
        if (auto good = (*check)(found.row.id, found.row.payload); !good) return good.error();
      m.ids.emplace_back(found.row.id);
      m.versions.push_back(found.row.seq);
    }
    return m;
  });
  co_return co_await std::move(work);
}

result<bool> read_dry_run(json_value root) {
  decoder d(root);
  const bool dry = d.optional_boolean({"dry_run"}).value_or(false);
  if (d.failed()) return d.fault();
  return dry;
}

/// Writes what the filter found, and renders the answer. A retried request answers with what it did the first time.
/// `dry`: writes nothing, and says what matched.
answer write_matched(handler_context& c, const std::string& name, matched_points m, operation op, bool dry,
                     std::string_view done_member, std::string_view verb) {
  const auto scanned = m.scanned;
  write_outcome done;
  auto command = command_of(c, std::move(op));
  command->by_filter = true;
  if (!dry && (!m.ids.empty() || !command->request_key.empty())) {
    auto written = co_await c.db.write(c.scope, name, std::move(command));
    if (!written) co_return written.error();
    if (auto failed = first_refusal(*written)) co_return *failed;
    done = std::move(*written);
    if (!c.scope.request_key().empty()) m.ids = std::move(done.ids);
  }
  std::string rows;
  json_writer w(rows);
  std::size_t changed = 0;
  w.begin_array();
  for (std::size_t i = 0; i < m.ids.size() && i < done.items.size(); ++i) {
    const bool ok = done.items[i].code == ec::ok;
    changed += ok;
    w.begin_object().member("id", m.ids[i]).member("status", ok ? verb : "changed_meanwhile").end_object();
  }
  w.end_array();
  std::string out;
  json_writer(out).begin_object().member("scanned", scanned).member("matched", m.ids.size())
      .member(done_member, changed).member_raw("results", rows).end_object();
  co_return json_response(std::move(out));
}

}  // namespace

answer delete_by_filter(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  const auto& name = c.scope.path_value(0);
  const auto dry = read_dry_run(body->root());
  if (!dry) co_return dry.error();
  auto matched = co_await match(c, name, body->root());
  if (!matched) co_return matched.error();
  delete_points_op op;
  op.ids = matched->ids;
  op.only_versions = matched->versions;
  operation wanted = std::move(op);
  co_return co_await write_matched(c, name, std::move(*matched), std::move(wanted), *dry, "deleted", "deleted");
}

answer bulk_update_metadata(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto patch = fields.object({"patch"});
  if (!patch.present()) fields.refuse("patch", "is required");
  if (fields.failed()) co_return fields.fault();
  const auto dry = read_dry_run(body->root());
  if (!dry) co_return dry.error();
  const auto& name = c.scope.path_value(0);
  patch_payloads_op op;
  op.patch = patch.to_text();
  // The log merges them, and knows no limit. Each is patched only while it is what it was here.
  const payload_check fits = [&](std::string_view id, std::string_view payload) -> result<void> {
    const auto bytes_max = c.config.limits.payload_bytes_max;
    if (payload.size() + op.patch.size() <= bytes_max) return {};
    const auto merged = merge_patch(payload, patch, bytes_max);
    if (merged || merged.error().code != ec::payload_too_large) return {};
    return failure(ec::payload_too_large, "The payload of '" + std::string(id) + "' would be larger than limits.max_payload_kb");
  };
  auto matched = co_await match(c, name, body->root(), &fits);
  if (!matched) co_return matched.error();
  op.ids = matched->ids;
  op.only_versions = matched->versions;
  operation wanted = std::move(op);
  co_return co_await write_matched(c, name, std::move(*matched), std::move(wanted), *dry, "updated", "updated");
}

answer embed_text(handler_context& c) {
  auto body = co_await read_body(c);
  if (!body) co_return body.error();
  decoder fields(body->root());
  const auto text = fields.text({"text"});
  const auto model = fields.optional_text({"model"}).value_or(c.config.collections.embedding_provider);
  const auto asked = fields.optional_integer({"dimension"}, 1, limits::dimension_max);
  if (std::uint64_t most = 0; body->root()["parameters"]["max_length"].get_uint64(most) && most > 0 && text.size() > most)
    fields.refuse("parameters.max_length", "is less than the text's bytes, and texts are never truncated; shorten the text or remove it");
  const auto nested = body->root()["parameters"]["normalize"];
  const bool normalize = fields.boolean({"normalize"}, nested.is_bool() && nested.as_bool());
  if (fields.failed()) co_return fields.fault();
  if (text.empty()) co_return failure::validation("text", "must not be empty");
  auto dimension = c.db.providers().dimension(model, c.config.collections.dimension);
  if (!dimension) co_return dimension.error();
  std::vector<std::string> texts(1, text);
  auto vectors = co_await c.db.embed(c.scope, model, std::move(texts), asked.value_or(*dimension));
  if (!vectors) co_return vectors.error();
  double squares = 0;
  for (const double x : vectors->front()) squares += x * x;
  if (normalize && squares > 0)
    for (auto& x : vectors->front()) x = static_cast<float>(x / std::sqrt(squares));
  std::string out;
  json_writer(out).begin_object().member("embedding", std::span<const float>(vectors->front())).member("text", text)
      .member("dimension", vectors->front().size()).member("model", model).end_object();
  co_return json_response(std::move(out));
}

}  // namespace waggle::rest
