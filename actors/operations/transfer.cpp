// Points from one collection into another (contract rest.md §5).
#include <algorithm>
#include <map>
#include <set>

#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/collections.hpp"
#include "actors/operations/document_rewrites.hpp"
#include "actors/operations/transfer.hpp"
#include "actors/operations/vector_source.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/vector_rules.hpp"

namespace waggle::ops {
namespace {
/// What a requested id stands for.
struct transfer_item {
  std::string id;
  std::size_t first = 0, count = 1;  ///< its points among those that are transferred
  delete_points_op replaced;         ///< what the destination has under this id and the transfer does not overwrite
};

struct transfer_wish {
  std::string source, destination;
  reader_ptr from;
  std::vector<std::string> ids;
  bool remove = false;
  collection_id target = {};
  std::vector<transfer_item> items = {};
  bool has_written = false;

  std::span<const std::string> points_of(const transfer_item& item) const { return std::span(ids).subspan(item.first, item.count); }
};
using codes = std::vector<ec>;  ///< by id

reply<codes> in_one_write(context& c, const transfer_wish& wish, std::span<const transfer_item> items, std::string step) {
  copy_points_op copy{wish.from->record().id, shard_id{}, {}, wish.remove};
  for (const auto& item : items) std::ranges::copy(wish.points_of(item), std::back_inserter(copy.ids));
  const auto count = copy.ids.size();
  auto command = command_of(c, std::move(copy), step);
  for (const auto& item : items)
    if (const auto points = wish.points_of(item); !item.replaced.ids.empty()) command->ops.emplace_back(drop_replaced_op{item.id, {points.begin(), points.end()}});
  command->planned_for = wish.target;
  command->source_shards = wish.from->record().config.shard_count;
  const auto done = co_await insert_points(c, wish.destination, std::move(command));
  if (!done) co_return done.error();
  codes all;
  for (const auto& item : done->items) all.push_back(item.code);
  all.resize(count, ec::precondition_failed);
  co_return all;
}

/// After a refusal the remaining points get its code. Any other failure leaves open whether the last entry was applied.
result<codes> moved_in_part(const failure& why, const transfer_wish& wish, codes done) {
  if (info(why.code).http_status < 500) {
    done.resize(wish.ids.size(), why.code);
    return done;
  }
  failure unconfirmed(ec::not_ready, "The move was interrupted, and some points have moved. Repeat it with the same request id");
  unconfirmed.retry_after_seconds = 1;
  return unconfirmed;
}

/// A move changes two collections, so it cannot be staged. It is atomic per id, and a long one takes several entries. The request alone
/// decides where they end, because a retry has to find their outcomes.
reply<codes> within_group(context& c, transfer_wish& wish) {
  constexpr std::size_t moved_per_entry = 256;
  const std::span<const transfer_item> items(wish.items);
  if (!wish.remove || items.size() <= moved_per_entry) co_return co_await in_one_write(c, wish, items, "");
  codes all;
  for (std::size_t first = 0; first < items.size(); first += moved_per_entry) {
    auto step = "move " + std::to_string(first);
    const auto done = co_await in_one_write(c, wish, items.subspan(first, std::min(moved_per_entry, items.size() - first)), std::move(step));
    if (!done && first == 0) co_return done.error();
    if (!done) co_return moved_in_part(done.error(), wish, std::move(all));
    all.insert(all.end(), done->begin(), done->end());
    wish.has_written = true;
  }
  co_return all;
}

using points_by_id = std::map<std::string, point_record>;

reply<points_by_id> read_points(context& c, const collection_reader& from, const std::vector<std::string>& ids) {
  constexpr std::uint64_t bytes_max = 32u << 20;
  points_by_id all;
  auto reading = c.db.read_disk(c.scope, [&] {
    std::uint64_t bytes = 0;
    return from.get_each(ids, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
      if (!found || all.contains(id)) return true;
      if ((bytes += logical_bytes(found->data)) > bytes_max) return failure(ec::payload_too_large, "The points exceed 32 MiB; send fewer ids");
      drop_undeclared(from.record().config.vectors, found->data);
      all.emplace(id, std::move(*found));
      return true;
    });
  });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  co_return all;
}

/// Deletes at the source what the destination is seen to have: a repeated request has written nothing anew. What stays gets its reason in `by_id`.
reply<void> remove_arrived(context& c, const transfer_wish& wish, const points_by_id& read, std::map<std::string, ec>& by_id) {
  const auto to = co_await c.db.open(c.scope, wish.destination, false);
  if (!to) co_return to.error();
  std::vector<std::string> ids;
  for (const auto& [id, code] : by_id)
    if (code == ec::ok && read.contains(id)) ids.push_back(id);
  const auto arrived = co_await read_points(c, **to, ids);
  if (!arrived) co_return arrived.error();
  delete_points_op gone;
  for (const auto& id : ids) {
    const auto& here = read.at(id);
    const auto there = arrived->find(id);
    if (there == arrived->end() || there->second.data.vector != here.data.vector || there->second.data.payload != here.data.payload || there->second.data.sparse != here.data.sparse ||
        there->second.data.named.size() != here.data.named.size()) {
      by_id[id] = ec::precondition_failed;
      continue;
    }
    gone.ids.push_back(id);
    gone.only_versions.push_back(here.seq);
  }
  ids = gone.ids;
  if (ids.empty()) co_return result<void>();
  auto removal = command_of(c, std::move(gone));
  removal->request_key.clear();  // by their versions it is done once
  const auto removed = co_await c.db.write(c.scope, wish.source, std::move(removal));
  if (!removed) co_return removed.error();
  for (std::size_t i = 0; i < ids.size() && i < removed->items.size(); ++i)
    if (const auto code = removed->items[i].code; code != ec::vector_not_found) by_id[ids[i]] = code;
  co_return result<void>();
}

/// One of them is spread over groups, or a move may round: a point is read, written, and then deleted unless it has changed.
reply<codes> step_by_step(context& c, transfer_wish& wish) {
  const auto read = co_await read_points(c, *wish.from, wish.ids);
  if (!read) co_return read.error();
  auto command = command_of(c, upsert_points_op{});
  command->planned_for = wish.target;
  command->by_filter = true;  // a repeated move finds fewer
  std::vector<std::string> written;
  const auto to = co_await c.db.open(c.scope, wish.destination, false);
  if (!to) co_return to.error();
  std::map<std::string, ec> by_id;
  for (const auto& [id, found] : *read) {
    // Apply would leave out a vector that the destination does not declare.
    if (!found.data.named.empty() && !holds_vectors_of((*to)->record().config, found.data)) {
      by_id.emplace(id, ec::dimension_mismatch);
      continue;
    }
    if (wish.remove && would_round((*to)->record().config, found.data)) {
      by_id.emplace(id, ec::validation_error);
      continue;
    }
    auto& copy = std::get<upsert_points_op>(command->ops.front()).points.emplace_back(found.data);
    if (const auto ends_ms = std::exchange(copy.expires_ms, 0)) command->ops.emplace_back(set_expiry_op{id, static_cast<std::uint64_t>(ends_ms)});
    written.push_back(id);
  }
  // In the shard of the points that replace them, and so in one entry with those.
  const auto fits = [&](const std::string& id) { return read->contains(id) && holds_vectors_of((*to)->record().config, read->at(id).data) && !by_id.contains(id); };
  for (const auto& item : wish.items)
    if (!item.replaced.ids.empty() && std::ranges::all_of(wish.points_of(item), fits)) command->ops.emplace_back(item.replaced);
  const auto done = co_await insert_points(c, wish.destination, std::move(command));
  if (!done) co_return done.error();
  if (!c.scope.request_key().empty()) written = done->ids;
  for (std::size_t i = 0; i < written.size() && i < done->items.size(); ++i) by_id.emplace(written[i], done->items[i].code);
  if (wish.remove)
    if (const auto removed = co_await remove_arrived(c, wish, *read, by_id); !removed) co_return removed.error();
  codes all;
  for (const auto& id : wish.ids) all.push_back(by_id.contains(id) ? by_id[id] : ec::vector_not_found);
  co_return all;
}

/// Whether some datatype of `to` is another than in `from`, and may not hold its numbers.
bool may_round(const vector_schema& from, const vector_schema& to) {
  const auto narrows = [](datatype a, datatype b) { return a != b && b != datatype::float32; };
  return narrows(from.default_stored_as, to.default_stored_as) || std::ranges::any_of(from.named, [&](const vector_space& space) {
           const auto* other = to.find(space.name);
           return other && narrows(space.layout.stored_as, other->layout.stored_as);
         });
}

/// Appends the stored points of `ids` to `wish.ids`. Blocking.
result<std::vector<transfer_item>> plan_transfer(const std::vector<std::string>& ids, const collection_reader& to, transfer_wish& wish) {
  if (auto ready = check_none_pending(to, ids, "nothing can be copied over it"); !ready) return ready.error();
  if (auto ready = wish.remove ? check_none_pending(*wish.from, ids, "it cannot be moved") : result<void>(); !ready) return ready.error();
  auto texts = texts_among(*wish.from, ids);
  if (!texts) return texts.error();
  auto old_texts = texts_among(to, ids);
  if (!old_texts) return old_texts.error();
  for (const auto& [id, chunks] : *old_texts) {
    // A retried move finds its text only at the destination, and has to name as many points as its first outcome has items.
    const auto point = wish.from->get(id);
    if (!point) return point.error();
    if (!*point) texts->try_emplace(id, chunks);
  }
  std::vector<transfer_item> items;
  std::set<std::string> planned;
  for (const auto& id : ids) {
    const auto text = texts->find(id);
    const auto points = text == texts->end() ? std::span(&id, 1) : std::span<const std::string>(text->second);
    auto& item = items.emplace_back(transfer_item{id, wish.ids.size(), points.size(), {}});
    wish.ids.insert(wish.ids.end(), points.begin(), points.end());
    if (text == texts->end() && !old_texts->contains(id)) continue;
    if (!planned.insert(id).second) return failure::validation("ids", "names the chunked text '" + id + "' more than once");
    auto& old = (*old_texts)[id];
    old.push_back(id);
    const std::set<std::string_view> overwritten(points.begin(), points.end());
    std::erase_if(old, [&](const std::string& one) { return overwritten.contains(one); });
    const auto read = to.get_each(old, [&item](const std::string& one, std::optional<point_record>& found) {
      if (!found) return true;
      item.replaced.ids.push_back(one);
      item.replaced.only_versions.push_back(found->seq);
      return true;
    });
    if (!read) return read.error();
  }
  return items;
}

/// A destination without a model takes a text that has no vector, as it would from a write.
reply<void> admit_bare_texts(context& c, const transfer_wish& wish, const collection_record& to) {
  const auto& from = wish.from->record().config;
  if (!embeds_nothing(to) || to.config.may_lack_default_vector() || !from.may_lack_default_vector()) co_return result<void>();
  bool has_bare = false;
  const auto note = [&has_bare](const std::string&, std::optional<point_record>& found) {
    has_bare = has_bare || (found && found->data.vector.empty() && found->data.named.empty());
    return !has_bare;
  };
  auto reading = c.db.read_disk(c.scope, [&] { return wish.from->get_each(wish.ids, note); });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  if (!has_bare) co_return result<void>();
  operation change = change_vectors_op{.default_optional = true};
  const auto done = co_await alter_collection(c, wish.destination, std::move(change), "optional");
  if (!done) co_return done.error();
  co_return result<void>();
}

codes codes_of_items(const std::vector<transfer_item>& items, const codes& by_point) {
  codes by_item;
  for (const auto& item : items) {
    auto code = ec::ok;
    for (auto i = item.first; i < item.first + item.count && code == ec::ok; ++i) code = i < by_point.size() ? by_point[i] : ec::precondition_failed;
    by_item.push_back(code);
  }
  return by_item;
}

}  // namespace

reply<codes> transfer(context& c, const std::string& source, const std::string& destination, const result<std::vector<std::string>>& ids, bool remove) {
  transfer_wish wish{source, destination, nullptr, {}, remove};
  auto from = co_await c.db.open(c.scope, wish.source, false);
  if (!from) co_return from.error();
  wish.from = *from;
  auto to = co_await c.db.open(c.scope, wish.destination, false);
  if (!to) co_return to.error();
  if ((*from)->record().id == (*to)->record().id)
    co_return failure::validation("destination", "must be another collection");
  if (!ids) co_return ids.error();
  if (const auto fits = co_await check_comparable(c, **from, **to); !fits) co_return fits.error();
  wish.target = (*to)->record().id;
  auto planning = c.db.read_disk(c.scope, [&] { return plan_transfer(*ids, **to, wish); });
  auto items = co_await std::move(planning);
  if (!items) co_return items.error();
  wish.items = std::move(*items);
  if (const auto admitted = co_await admit_bare_texts(c, wish, (*to)->record()); !admitted) co_return admitted.error();
  // Apply cannot refuse a point that it would round: a replica that has lost the vector must reach the same outcome.
  const bool checks_here = remove && may_round((*from)->record().config.vectors, (*to)->record().config.vectors);
  const bool at_home = !(*from)->record().spread && !(*to)->record().spread && !checks_here;
  auto work = at_home ? within_group(c, wish) : step_by_step(c, wish);
  auto done = co_await std::move(work);
  if (at_home && !wish.has_written && !done && done.error().code == ec::not_ready) {
    to = co_await c.db.open(c.scope, wish.destination, false);
    if (to && (*to)->record().spread) done = co_await step_by_step(c, wish);  // since just now
  }
  if (!done) co_return done.error();
  co_return codes_of_items(wish.items, *done);
}

}  // namespace waggle::ops
