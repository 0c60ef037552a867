#include "actors/operations/targets.hpp"

#include <set>

#include "actors/client/refusal.hpp"
#include "actors/operations/chunked_texts.hpp"
#include "actors/operations/conflict_backoff.hpp"
#include "actors/operations/uuid_ids.hpp"
#include "actors/operations/vector_writes.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"

namespace waggle::ops {
namespace {

failure no_point(const std::string& id) { return failure(ec::vector_not_found, "No point with id " + id + " found"); }

/// One update for each stored spelling of an id. A chunked text has no single vector to replace.
result<std::vector<update_point_op>> updates_of_stored_points(const collection_reader& reader, const std::vector<update_point_op>& asked) {
  std::vector<std::string> ids;
  for (const auto& op : asked) ids.push_back(op.id);
  const auto stored = stored_ids(reader, ids);
  if (!stored) return stored.error();
  std::vector<update_point_op> ops;
  for (std::size_t i = 0; i < asked.size(); ++i) {
    ids[i] = (*stored)[i].front();
    for (const auto& id : (*stored)[i]) ops.emplace_back(asked[i]).id = id;
  }
  const auto texts = texts_among(reader, ids);
  if (!texts) return texts.error();
  if (texts->empty()) return ops;
  return failure::validation("points", "'" + texts->begin()->first + "' is a chunked text with one vector per chunk; update the chunks by their ids");
}

}  // namespace

reply<target_points> find_points(context& c, const open_collection& in, const target& wanted) {
  return c.db.read_disk(c.scope, [&]() -> result<target_points> {
    const auto stored = stored_ids(*in.reader, wanted.ids);
    if (!stored) return stored.error();
    target_points found;
    std::set<std::string_view> seen;
    for (const auto& spellings : *stored)
      for (const auto& id : spellings)
        if (seen.insert(id).second) found.ids.push_back(id);
    return found;
  });
}

reply<std::uint64_t> upsert(context& c, const open_collection& in, std::vector<point> points) {
  if (points.empty()) co_return std::uint64_t{0};
  if (!in.config().may_lack_default_vector() && std::ranges::any_of(points, [](const point& p) { return p.vector.empty(); }))
    if (const auto allowed = co_await make_default_optional(c, in); !allowed) co_return allowed.error();
  std::vector<point*> all;
  for (auto& p : points) all.push_back(&p);
  const auto uuids = co_await assign_stored_ids(c, in, std::move(all));
  if (!uuids) co_return uuids.error();
  auto wanted = command_of(c, upsert_points_op{std::move(points)});
  auto done = co_await insert_points(c, in.name, std::move(wanted));
  if (!done) co_return done.error();
  if (auto failed = first_failure(*done)) co_return *failed;
  if (const auto merged = co_await delete_duplicates(c, in, *uuids); !merged) co_return merged.error();
  co_return operation_id(c);
}

reply<std::uint64_t> delete_points(context& c, open_collection& in, const target& wanted) {
  if (!wanted.by_filter) {
    auto found = co_await find_points(c, in, wanted);
    if (!found) co_return found.error();
    const auto done = co_await delete_by_ids(c, in.name, std::move(found->ids));
    if (!done) co_return done.error();
    if (auto failed = first_refusal(*done)) co_return *failed;
    co_return operation_id(c);
  }
  conflict_backoff retries(c.scope);
  for (int tries = 0, selections = 1;;) {
    // What somebody has changed meanwhile may still match.
    bool changed = false;
    match_write write;
    write.retract = [&changed] { changed = false; };
    write.round = tries;
    write.report = [&changed](const std::string&, ec code) { changed = changed || code == ec::precondition_failed; };
    auto selected = co_await select_matches(c, in.name, in.reader, wanted.accept);
    if (!selected) co_return selected.error();
    auto& matches = *selected;
    const auto done = co_await write_matches(c, in.name, matches, write);
    if (!done && (!is_stale_selection(done.error()) || selections == selections_max)) co_return done.error();
    if (done && !changed) co_return operation_id(c);
    ++(done ? tries : selections);
    if (const auto waited = co_await retries.wait(); !waited) co_return waited.error();
    auto newer = co_await open(c, in.name, true);
    if (!newer) co_return newer.error();
    in = std::move(*newer);
  }
}

reply<std::uint64_t> update_vectors(context& c, const open_collection& in, const std::vector<update_point_op>& asked) {
  auto finding = c.db.read_disk(c.scope, [&] { return updates_of_stored_points(*in.reader, asked); });
  auto ops = co_await std::move(finding);
  if (!ops) co_return ops.error();
  auto command = command_of(c);
  std::vector<std::string> ids;
  for (auto& op : *ops) {
    ids.push_back(op.id);
    command->ops.emplace_back(std::move(op));
  }
  auto done = co_await c.db.write(c.scope, in.name, std::move(command));
  if (!done) co_return done.error();
  for (std::size_t i = 0; i < done->items.size() && i < ids.size(); ++i)
    if (done->items[i].code == ec::vector_not_found) co_return no_point(ids[i]);
  if (auto failed = first_failure(*done)) co_return *failed;
  co_return operation_id(c);
}

}  // namespace waggle::ops
