// A tenant's own past as something that can be brought back (ADR 0028): no file was written, the store has it.
#include "actors/backup/backup_restore.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/past_reader.hpp"

namespace waggle {
namespace {
constexpr std::size_t marks_max = 100;
}

backup_reply<restore_points> backup_restorer::points_in_past(tenant_id user) {
  auto look = [this, user] { return find_restore_points(with_.node.kv, user, marks_max); };
  co_return co_await run_blocking(with_.node.rt, std::move(look));
}

backup_reply<past_contents> backup_restorer::look_back(tenant_id user, restore_point to) {
  auto look = [this, user, to] { return waggle::look_back(with_.node.kv, user, to, with_.node.time.unix_ms()); };
  co_return co_await run_blocking(with_.node.rt, std::move(look));
}

backup_reply<saved_points> backup_restorer::find_saved(tenant_context who, const restore_wish& wish, const std::atomic<bool>& stop) {
  saved_points from;
  if (wish.backup_id.empty()) {
    // Whatever is forgotten from now on, the view keeps it.
    auto take = [this, who, lsn = wish.lsn]() -> result<std::shared_ptr<tenant_view>> {
      auto past = tenant_view::take_past(with_.node.kv, who, with_.node.time.unix_ms(), lsn);
      if (!past) return past.error();
      return std::make_shared<tenant_view>(std::move(*past));
    };
    auto taking = wish.archive_ms != 0 ? with_.view_archived(who, wish.archive_ms, stop) : run_blocking(with_.node.rt, std::move(take));
    const auto taken = co_await std::move(taking);
    if (!taken) co_return taken.error();
    const auto& view = *taken;
    if (view->has_spread()) {
      // A restore does not depend on the groups of collections that it leaves out.
      const shard_pinner if_wanted = [this, &wish](const collection_record& of) -> result<std::shared_ptr<const shard_line>> {
        if (wish.collections && std::ranges::count(*wish.collections, of.config.name) == 0) return std::shared_ptr<const shard_line>();
        return line_to(with_.node, of);
      };
      auto pin = [&view, &if_wanted] { return view->pin_past(if_wanted); };
      if (const auto pinned = co_await run_in(with_.node.rt, work_class::maintenance, who.tenant(), std::move(pin)); !pinned) co_return pinned.error();
    }
    view->end_when(stop);
    for (const auto& one : view->collections()) {
      if (wish.collections && std::ranges::count(*wish.collections, one.record.config.name) == 0) continue;
      from.collections.push_back(one.record.config.name);
      from.points += one.points;
      from.bytes += one.bytes;
    }
    from.open = [past = view, only = wish.collections](const archive_reader::bounds& bounds) -> result<std::unique_ptr<archive_reader>> {
      return std::unique_ptr<archive_reader>(std::make_unique<past_reader>(past, bounds.hash, only));
    };
    co_return from;
  }
  auto backup = co_await catalog_.find(who.tenant(), wish.backup_id);
  if (!backup) co_return backup.error();
  from.collections = backup->collections;
  from.points = backup->vectors;
  from.prepare = [this, backup = std::move(*backup)](saved_points& to) -> backup_reply<void> {
    auto whole = co_await files_.whole_chain(backup);
    if (!whole) co_return whole.error();
    to.bytes = whole->bytes;
    // Links that somebody has made up can keep a build busy for hours, and only building shows that.
    to.open = [paths = std::move(whole->paths), made_here = backup.lsn > 0](archive_reader::bounds bounds) {
      bounds.graphs = made_here;
      return archive_reader::open(paths, std::move(bounds));
    };
    co_return result<void>();
  };
  co_return from;
}

}  // namespace waggle
