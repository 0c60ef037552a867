// Writes that make a tenant grow. With hub.use_check_quota HiveHub is asked before each of them (contract hub.md §5): its
// explicit no is QUOTA_EXCEEDED, its silence means nothing. What the tenant's own limits refuse, or let it have without growth,
// it is not asked about; and when it says yes, the limits still decide, in the log. The handler's executor.
#include <algorithm>
#include <iterator>
#include <map>

#include "actors/client/refusal.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/metering/growth_adviser.hpp"
#include "actors/operations/write_support.hpp"
#include "actors/protocol/write_command.hpp"
#include "storage/apply/records.hpp"

namespace waggle::ops {
namespace {

/// `by`: collections or points that would be new.
reply<void> may_grow(context& c, quota_type type, std::uint64_t by) {
  const auto account = co_await c.db.account(c.scope);
  if (!account) co_return account.error();
  std::string trace(c.scope.traceparent());
  auto asking = c.checks.adviser()->objection(c.scope.who().tenant(), type, by, *account, c.scope.limits(), std::move(trace));
  const auto no = co_await std::move(asking);
  if (!no) co_return result<void>();
  c.scope.saw_quota(type, false);
  co_return refusal_of(*no);
}

void add_ids(const std::vector<point>& points, std::vector<std::string>& ids) {
  for (const auto& p : points) ids.push_back(p.id.str());
}

/// Ids of the points that the command brings, each once.
std::vector<std::string> ids_of(const write_command& command) {
  std::vector<std::string> ids;
  for (const auto& op : command.ops) {
    if (const auto* upsert = std::get_if<upsert_points_op>(&op)) add_ids(upsert->points, ids);
    if (const auto* text = std::get_if<replace_text_op>(&op)) add_ids(text->points, ids);
    if (const auto* document = std::get_if<document_op>(&op)) add_ids(document->chunks, ids);
    if (const auto* update = std::get_if<update_point_op>(&op); update && update->replacement) ids.push_back(update->id);
    if (const auto* copy = std::get_if<copy_points_op>(&op); copy && !copy->remove)
      ids.insert(ids.end(), copy->ids.begin(), copy->ids.end());
  }
  std::sort(ids.begin(), ids.end());
  ids.erase(std::unique(ids.begin(), ids.end()), ids.end());
  return ids;
}

result<std::uint64_t> count_absent(const collection_reader& reader, const std::vector<std::string>& ids) {
  std::uint64_t absent = 0;
  const auto read = reader.get_each(ids, [&absent](const std::string&, std::optional<point_record>& there) {
    absent += !there;
    return true;
  }, /*needs_vectors=*/false);
  return read ? result<std::uint64_t>(absent) : read.error();
}

reply<write_outcome> create_if_allowed(context& c, collection_config config, std::string step, std::string notes) {
  const auto there = co_await c.db.open_catalog(c.scope, config.name);
  // One that is there is a conflict, or this request's own earlier try.
  if (!there && there.error().code == ec::collection_not_found) {
    const auto may = co_await may_grow(c, quota_type::collection_count, 1);
    if (!may) co_return may.error();
  }
  co_return co_await c.db.create(c.scope, std::move(config), step, std::move(notes));
}

reply<write_outcome> insert_if_allowed(context& c, std::string name,
                                       std::shared_ptr<write_command> command) {
  const auto reader = co_await c.db.open(c.scope, name, false);
  if (!reader) co_return reader.error();
  auto work = c.db.read_disk(c.scope, [r = *reader, ids = ids_of(*command)] { return count_absent(*r, ids); });
  const auto fresh = co_await std::move(work);
  if (!fresh) co_return fresh.error();
  const auto may = co_await may_grow(c, quota_type::vector_count, *fresh);
  if (!may) co_return may.error();
  co_return co_await c.db.write(c.scope, std::move(name), std::move(command));
}

reply<write_outcome> insert_plain(context& c, std::string name, std::shared_ptr<write_command> command) {
  if (!c.checks.adviser()) return c.db.write(c.scope, std::move(name), std::move(command));
  return insert_if_allowed(c, std::move(name), std::move(command));
}

/// The log's points don't say when they end: an operation of its own does, for each that ends. How many were added.
std::size_t add_ends(write_command& command) {
  std::map<std::string_view, std::int64_t> ends;  // of a point that comes twice the later one counts
  const auto look = [&ends](const std::vector<point>& points) {
    for (const auto& p : points) {
      if (p.expires_ms != 0)
        ends[p.id.str()] = p.expires_ms;
      else if (!ends.empty())
        ends.erase(p.id.str());
    }
  };
  for (const auto& op : command.ops) {
    if (const auto* upsert = std::get_if<upsert_points_op>(&op)) look(upsert->points);
    if (const auto* text = std::get_if<replace_text_op>(&op)) look(text->points);
  }
  std::vector<operation> added;
  for (const auto& [id, at] : ends) added.emplace_back(set_expiry_op{std::string(id), static_cast<std::uint64_t>(at)});
  std::move(added.begin(), added.end(), std::back_inserter(command.ops));
  return ends.size();
}

/// The outcome tells of the points only, as if each had been written once.
reply<write_outcome> insert_with_ends(context& c, std::string name, std::shared_ptr<write_command> command, std::size_t ends) {
  auto done = co_await insert_plain(c, std::move(name), std::move(command));
  if (!done || done->items.size() < ends) co_return done;
  const auto points = done->items.size() - ends;
  for (std::size_t i = points; i < done->items.size(); ++i)
    if (done->items[i].code == ec::ok) --done->updated;
  done->items.resize(points);
  if (done->ids.size() > points) done->ids.resize(points);
  co_return done;
}

}  // namespace

reply<write_outcome> make_collection(context& c, collection_config config, std::string_view step, std::string notes) {
  if (!c.checks.adviser()) return c.db.create(c.scope, std::move(config), step, std::move(notes));
  return create_if_allowed(c, std::move(config), std::string(step), std::move(notes));
}

reply<void> may_add_collection(context& c, std::uint64_t points) {
  const auto may = co_await may_grow(c, quota_type::collection_count, 1);
  if (!may) co_return may;
  co_return co_await may_grow(c, quota_type::vector_count, points);
}

reply<write_outcome> insert_points(context& c, std::string name, std::shared_ptr<write_command> command) {
  const auto ends = add_ends(*command);
  if (ends > 0) return insert_with_ends(c, std::move(name), std::move(command), ends);
  return insert_plain(c, std::move(name), std::move(command));
}

reply<void> check_room_for(context& c, std::vector<const point*> points, reader_ptr into) {
  const auto limits = c.scope.limits();
  if (!limits.points && !limits.bytes) co_return result<void>();
  const auto account = co_await c.db.account(c.scope);
  if (!account) co_return account.error();
  std::map<std::string, std::uint64_t> sizes;  // of a point that comes twice the later one counts
  for (const auto* p : points) sizes[p->id.str()] = logical_bytes(*p);
  auto work = c.db.read_disk(c.scope, [limits, now = account->now, sizes = std::move(sizes), into]() -> result<void> {
    growth more{.points = sizes.size()}, less;
    for (const auto& [id, bytes] : sizes) more.bytes += bytes;
    if (limits.collection_points && into) {
      const auto summary = into->summary();
      if (!summary) return summary.error();
      less.largest = summary->counters.points;
    }
    more.largest = less.largest + more.points;
    if (auto fits = check_room(limits, now, more, less); fits || !into) return fits;
    std::vector<std::string> ids;
    for (const auto& [id, bytes] : sizes) ids.push_back(id);
    const auto read = into->get_each(ids, [&less](const std::string&, std::optional<point_record>& there) {
      less.points += there.has_value();
      less.bytes += there ? logical_bytes(there->data) : 0;
      return true;
    });
    more.largest -= less.points;
    return read ? check_room(limits, now, more, less) : read;
  });
  co_return co_await std::move(work);
}

}  // namespace waggle::ops
