// Points from one collection into another (contract rest.md §5).
#include <map>

#include "net/rest/growth.hpp"
#include "net/rest/handlers.hpp"
#include "net/rest/write_support.hpp"

namespace waggle::rest {
namespace {
struct transfer_wish {
  std::string source, destination;
  std::shared_ptr<const collection_reader> from;
  std::vector<std::string> ids;
  bool remove = false;
};
using codes = std::vector<ec>;  ///< by id

/// Both are in one group: one entry.
database::reply<codes> in_one_entry(handler_context& c, const transfer_wish& wish) {
  operation copy = copy_points_op{wish.from->record().id, shard_id{}, wish.ids, wish.remove};
  auto command = command_of(c, std::move(copy));
  command->source_shards = wish.from->record().config.shard_count;
  const auto done = co_await insert_points(c, wish.destination, std::move(command));
  if (!done) co_return done.error();
  codes all;
  for (const auto& item : done->items) all.push_back(item.code);
  co_return all;
}

/// One of them is spread over groups: a point is read, written, and then deleted unless it has changed.
database::reply<codes> step_by_step(handler_context& c, const transfer_wish& wish) {
  constexpr std::uint64_t bytes_max = 32u << 20;
  auto command = command_of(c, upsert_points_op{});
  command->by_filter = true;  // a repeated move finds fewer
  std::vector<std::string> written;
  std::map<std::string, seq_no> versions;
  auto reading = c.db.read_disk(c.scope, [&] {
    std::uint64_t bytes = 0;
    return wish.from->get_each(wish.ids, [&](const std::string& id, std::optional<point_record>& found) -> result<bool> {
      if (!found || !versions.emplace(id, found->seq).second) return true;
      if ((bytes += logical_bytes(found->data)) > bytes_max) return failure(ec::payload_too_large, "The points are more than 32 MiB; name fewer");
      if (const auto ends_ms = std::exchange(found->data.expires_ms, 0)) command->ops.emplace_back(set_expiry_op{id, static_cast<std::uint64_t>(ends_ms)});
      written.push_back(id);
      std::get<upsert_points_op>(command->ops.front()).points.push_back(std::move(found->data));
      return true;
    });
  });
  if (const auto read = co_await std::move(reading); !read) co_return read.error();
  const auto done = co_await insert_points(c, wish.destination, std::move(command));
  if (!done) co_return done.error();
  if (!c.scope.request_key().empty()) written = done->ids;
  std::map<std::string, ec> by_id;
  delete_points_op gone;
  for (std::size_t i = 0; i < written.size() && i < done->items.size(); ++i) {
    const auto version = versions.find(written[i]);
    if (!by_id.emplace(written[i], done->items[i].code).second || done->items[i].code != ec::ok || version == versions.end()) continue;
    gone.ids.push_back(version->first);
    gone.only_versions.push_back(version->second);
  }
  if (wish.remove && !gone.ids.empty()) {
    auto removal = command_of(c, std::move(gone));
    if (!removal->request_key.empty()) removal->request_key += "\nsource";
    if (const auto removed = co_await c.db.write(c.scope, wish.source, std::move(removal)); !removed) co_return removed.error();
  }
  codes all;
  for (const auto& id : wish.ids) all.push_back(by_id.contains(id) ? by_id[id] : ec::vector_not_found);
  co_return all;
}

answer transfer(handler_context& c, bool remove) {
  auto body = body_json::parse(c.http());
  if (!body) co_return body.error();
  decoder fields(body->root());
  transfer_wish wish{c.scope.path_value(0), fields.text({"destination"}), nullptr, {}, remove};
  const auto list = fields.array({"ids"});
  if (fields.failed()) co_return fields.fault();
  if (auto fits = batch_fits(c, list, "ids"); !fits) co_return fits.error();
  auto from = co_await c.db.open(c.scope, wish.source, false);
  if (!from) co_return from.error();
  wish.from = *from;
  auto to = co_await c.db.open(c.scope, wish.destination, false);
  if (!to) co_return to.error();
  if ((*from)->record().id == (*to)->record().id)
    co_return failure::validation("destination", "must be another collection");
  for (const auto element : list.as_array()) {
    auto id = read_id(json_value(element), "ids");
    if (!id) co_return id.error();
    wish.ids.push_back(id->str());
  }
  auto work = (*from)->record().spread || (*to)->record().spread ? step_by_step(c, wish) : in_one_entry(c, wish);
  const auto done = co_await std::move(work);
  if (!done) co_return done.error();
  const auto& ids = wish.ids;
  std::string rows;
  json_writer w(rows);
  std::size_t moved = 0;
  w.begin_array();
  for (std::size_t i = 0; i < ids.size() && i < done->size(); ++i) {
    const auto code = (*done)[i];
    moved += code == ec::ok;
    w.begin_object().member("id", ids[i]);
    w.member("status", code == ec::ok                  ? "ok"
                       : code == ec::vector_not_found ? "missing_in_src"
                                                      : "dst_insert_failed");
    if (code != ec::ok) w.member("error", info(code).text);
    w.end_object();
  }
  w.end_array();
  std::string out;
  json_writer(out).begin_object().member("src", wish.source).member("dst", wish.destination).member("requested", ids.size())
      .member(remove ? "moved" : "copied", moved).member("failed", ids.size() - moved).member_raw("results", rows)
      .end_object();
  co_return json_response(std::move(out));
}
}  // namespace

answer move_vectors(handler_context& c) { return transfer(c, true); }
answer copy_vectors(handler_context& c) { return transfer(c, false); }

}  // namespace waggle::rest
