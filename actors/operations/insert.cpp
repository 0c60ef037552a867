// Inserting texts and vectors.
#include "actors/operations/points.hpp"
#include "actors/operations/text_write.hpp"
#include "actors/protocol/write_command.hpp"
#include "base/uuid.hpp"
#include "storage/apply/records.hpp"
#include "storage/json/point_request.hpp"
#include "storage/text/chunking.hpp"

namespace waggle::ops {
namespace {

using text_ids = std::vector<std::vector<std::string>>;

/// Embeds every point of the items; then the collection is there, made if need be. In this order a text that can't be
/// embedded leaves no empty collection behind. `ids` gets the points of each item.
reply<write_outcome> write_texts(context& c, const std::string& name, const std::vector<text_item*>& items,
                                 text_ids& ids) {
  auto config = co_await embedding_config(c, name);
  if (!config) co_return config.error();
  if (auto has = check_has_default_vector(*config); !has) co_return has.error();
  std::size_t vector_bytes = 0, other_bytes = 0;
  for (const auto* item : items) {
    vector_bytes += item->points.size() * config->dimension * sizeof(float);
    for (const auto& p : item->points) other_bytes += logical_bytes(p);
  }
  if (vector_bytes > limits::log_entry_bytes_max)
    co_return failure(ec::payload_too_large,
                      "The vectors of these texts exceed the 256 MiB limit of one write; send fewer texts");
  if (const auto room = co_await c.scope.reserve_points(vector_bytes + other_bytes); !room) co_return room.error();
  std::vector<std::string> texts;
  for (auto* item : items) {
    if (!item->chunked) {
      texts.push_back(item->text);
      continue;
    }
    for (const auto chunk : chunk_text(item->text, item->chunk_size, item->chunk_overlap)) texts.emplace_back(chunk);
  }
  text_write write(c);
  auto vectors = co_await write.embed(*config, texts);
  if (!vectors) co_return vectors.error();
  for (std::size_t i = 0; i < texts.size(); ++i) write.meter(i, texts[i].size());
  texts.clear();
  std::vector<const point*> coming;
  for (auto* item : items)
    for (auto& p : item->points) {
      p.vector = std::move((*vectors)[coming.size()]);
      coming.push_back(&p);
    }
  const auto reader = co_await open_or_create(c, name, std::move(coming));
  if (!reader) co_return reader.error();
  auto command = write.command({});
  for (auto* item : items) {
    ids.emplace_back();
    for (const auto& p : item->points) ids.back().push_back(p.id.str());
    // A text with a given id may replace chunks of an earlier one; a fresh id can't.
    if (item->given_id)
      command->ops.emplace_back(replace_text_op{item->id, std::move(item->points)});
    else
      command->ops.emplace_back(upsert_points_op{std::move(item->points)});
  }
  auto done = co_await insert_points(c, name, std::move(command));
  write.settle(done);
  co_return done;
}

/// With nothing to write, the collection has to exist all the same.
reply<reader_ptr> open_for(context& c, const std::string& name, std::vector<const point*> coming,
                           const creation_check& check) {
  return coming.empty() ? c.db.open(c.scope, name, false) : open_or_create(c, name, std::move(coming), check);
}

}  // namespace

std::string fresh_id(const context& c, std::size_t n) {
  const auto key = c.scope.request_key();
  if (key.empty()) return new_uuid_v4();
  auto id = uuid_v5(c.scope.who().tenant().bytes,
                    std::string(key) + "\n" + std::to_string(c.scope.fingerprint()) + "\n" + std::to_string(n));
  id[6] = static_cast<std::uint8_t>((id[6] & 0x0f) | 0x40);  // a UUIDv4 by its form, as others
  return format_uuid(id);
}

result<text_item> prepare_text(const context& c, result<text_item> item, std::size_t n, std::size_t& room) {
  if (!item) return item;
  if (!item->given_id) item->id = fresh_id(c, n);
  if (auto done = cut_text(*item, c.config.limits.payload_bytes_max, room); !done) return done.error();
  return item;
}

reply<std::vector<std::string>> insert_text(context& c, const std::string& name, text_item& item) {
  const std::vector<text_item*> one(1, &item);
  text_ids ids;
  auto done = co_await write_texts(c, name, one, ids);
  if (!done) co_return done.error();
  if (auto failed = first_failure(*done)) co_return *failed;
  co_return std::move(done->ids.empty() ? ids.front() : done->ids);
}

reply<batch_result> insert_texts(context& c, const std::string& name, std::vector<result<text_item>>& items,
                                 bool atomic) {
  batch_result batch;
  std::vector<text_item*> valid;
  for (auto& item : items) {
    if (item)
      batch.accept(item->id, item->points.size());
    else
      batch.reject(item.error());
    if (item) valid.push_back(&*item);
  }
  if (atomic)
    if (const auto whole = co_await check_atomic(c, name, batch); !whole) co_return whole.error();
  if (valid.empty()) co_return batch;
  text_ids ids;
  const auto done = co_await write_texts(c, name, valid, ids);
  if (!done) co_return done.error();
  batch.settle(*done);
  batch.done = 0;  // only the points of whole texts count
  for (std::size_t i = 0, text = 0, first_id = 0; i < items.size(); ++i) {
    if (!items[i]) continue;
    auto& point_ids = ids[text++];
    // A retried request is answered with the ids of its first try.
    for (auto& id : point_ids)
      if (first_id < done->ids.size()) id = done->ids[first_id++];
    if (batch.items[i].code != ec::ok) continue;
    batch.done += point_ids.size();
    batch.items[i].point_ids = std::move(point_ids);
    batch.items[i].chunked = items[i]->chunked;
  }
  co_return batch;
}

reply<batch_result> insert_vectors(context& c, const std::string& name, std::vector<result<point>>& points,
                                   bool atomic) {
  std::vector<const point*> coming;
  for (const auto& p : points)
    if (p) coming.push_back(&*p);
  const creation_check check = [&points, atomic](const collection_config& config) -> result<void> {
    for (std::size_t i = 0; atomic && i < points.size(); ++i)
      if (const auto fine = points[i] ? check_vector(config, points[i]->vector) : points[i].error(); !fine)
        return atomic_refusal(i, fine.error().message);
    return {};
  };
  const auto reader = co_await open_for(c, name, std::move(coming), check);
  if (!reader) co_return reader.error();
  batch_result batch;
  upsert_points_op op;
  for (auto& p : points) {
    if (const auto fine = p ? fit_point((*reader)->record().config, *p) : p.error(); !fine) {
      batch.reject(fine.error());
      continue;
    }
    batch.accept(p->id.str());
    op.points.push_back(std::move(*p));
  }
  if (atomic)
    if (const auto whole = co_await check_atomic(c, name, batch); !whole) co_return whole.error();
  if (op.points.empty()) co_return batch;
  auto command = command_of(c, std::move(op));
  const auto done = co_await insert_points(c, name, std::move(command));
  if (!done) co_return done.error();
  batch.settle(*done);
  for (std::size_t i = 0; i < done->ids.size() && i < batch.rows.size(); ++i)
    batch.items[batch.rows[i]].id = done->ids[i];
  co_return batch;
}

reply<write_outcome> upsert(context& c, const std::string& name, std::vector<point> points, bool create) {
  std::vector<const point*> coming;
  if (create)
    for (const auto& p : points) coming.push_back(&p);
  const creation_check fit_all = [&points](const collection_config& config) -> result<void> {
    for (std::size_t i = 0; i < points.size(); ++i)
      if (auto fine = fit_point(config, points[i]); !fine) return rest::about_point(fine.error(), i, points.size());
    return {};
  };
  const auto reader = co_await open_for(c, name, std::move(coming), fit_all);
  if (!reader) co_return reader.error();
  if (const auto fine = fit_all((*reader)->record().config); !fine) co_return fine.error();
  if (points.empty()) co_return write_outcome();
  auto command = command_of(c, upsert_points_op{std::move(points)});
  auto done = co_await insert_points(c, name, std::move(command));
  if (auto failed = done ? first_failure(*done) : std::nullopt) co_return *failed;
  co_return done;
}

}  // namespace waggle::ops
