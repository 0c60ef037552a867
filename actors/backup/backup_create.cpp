// Making a backup: a part beside the files, which becomes one of them when it is whole.
#include <algorithm>
#include <boost/asio/co_spawn.hpp>
#include <boost/asio/detached.hpp>
#include <boost/asio/this_coro.hpp>

#include "actors/backup/backup_keeper.hpp"
#include "actors/backup/whole_view.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/json_pieces.hpp"

namespace waggle {
namespace {
constexpr std::uint64_t worth_sending_bytes = 1u << 20;  ///< what is less is read before another node has heard of it

struct selection {
  tenant_view view;
  std::vector<const viewed_collection*> what;
  std::uint64_t points = 0;
  std::uint64_t bytes = 0;  ///< logical
};

/// COLLECTION_NOT_FOUND for one that is not there.
result<std::shared_ptr<selection>> select(result<tenant_view> view, const std::optional<std::vector<std::string>>& wanted) {
  if (!view) return view.error();
  auto out = std::make_shared<selection>();
  out->view = std::move(*view);
  const auto is_wanted = [&wanted](const std::string& name) { return !wanted || std::ranges::find(*wanted, name) != wanted->end(); };
  for (const auto& one : out->view.collections()) {
    if (!is_wanted(one.record.config.name)) continue;
    out->what.push_back(&one);
    out->points += one.points;
    out->bytes += one.bytes;
  }
  const auto has = [&out](const std::string& name) {
    return std::ranges::any_of(out->what, [&name](const auto* one) { return one->record.config.name == name; });
  };
  if (wanted)
    for (const auto& name : *wanted)
      if (!has(name)) return failure(ec::collection_not_found, "Collection '" + name + "' not found");
  if (out->what.empty()) return failure(ec::validation_error, "No collections to backup");
  return out;
}

/// Work that goes on beside the caller's, on its worker: the log and the files are synced at the same time. The caller has to wait for its end:
/// it refers to what is the caller's.
template <class T>
class meanwhile {
 public:
  template <class Executor>
  meanwhile(const Executor& on, boost::asio::awaitable<result<T>> what) {
    auto run = [ended = ended_, what = std::move(what)]() mutable -> boost::asio::awaitable<void> {
      auto outcome = co_await std::move(what);
      ended->put(0, std::move(outcome));
    };
    boost::asio::co_spawn(on, std::move(run), boost::asio::detached);
  }
  boost::asio::awaitable<result<T>> end() {
    co_await completion::wait(ended_, completion::no_deadline);
    co_return ended_->take_one(ec::shutting_down);
  }

 private:
  const std::shared_ptr<answers<T>> ended_ = std::make_shared<answers<T>>(1);
};

void describe(backup_record& about, const selection& what) {
  about.lsn = what.view.lsn();
  about.vectors = what.points;
  about.collections.clear();
  for (const auto* one : what.what) about.collections.push_back(one->record.config.name);
}

/// What the disk then has was read again and compared.
result<file_facts> write_part(const std::filesystem::path& part, const selection& what, backup_record about, const native_base* base, int level,
                              const graph_source& graphs, const work_watch& watch) {
  auto out = packed_output::create(part, about.native ? 0 : level);
  if (!out) return out.error();
  about.status = backup_status::active;
  const auto done = about.native ? write_native_archive(what.view, what.what, about, base, graphs, **out, watch)
                                 : write_archive(what.view, what.what, about, **out, watch);
  if (!done) return done.error();
  auto written = (*out)->finish();
  if (!written) return written;
  const auto there = facts_of(part, watch);
  if (!there) return there.error();
  if (there->sha256 != written->sha256) return failure(ec::io_error, "The disk did not keep what was written");
  return written;
}
}  // namespace

backup_keeper::reply<backup_record> backup_keeper::find_made(tenant_id user, std::string id) {
  auto made = co_await find(user, std::move(id));
  if (made && made->status == backup_status::failed) co_return failure(ec::backup_not_found);
  // Whoever asks again hears what was said the first time.
  if (made && made->remote == backup_remote::stored) made->remote = backup_remote::pending;
  co_return made;
}

backup_keeper::reply<backup_record> backup_keeper::create(tenant_id user, backup_wish wish, int deadline_ms, bool begun_is_enough) {
  backup_record about;
  about.id = job_id_of(user, wish.request_key);
  about.user = user;
  about.name = wish.name;
  about.description = wish.description;
  about.native = wish.kind.native;
  about.compressed = about.native || with_.backup.compression_level > 0;
  const bool may_be_there = !wish.request_key.empty();
  auto spared = std::move(wish.spared);
  making how = [this, wish = std::move(wish)](backup_record what, turn mine, begun_answer begun) { return make(std::move(what), wish, std::move(mine), std::move(begun)); };
  co_return co_await begin_making(std::move(about), std::move(how), std::move(spared), may_be_there, deadline_ms, begun_is_enough);
}

/// Goes on when the deadline has passed, or when it has begun and that is enough. `may_be_there`: the same request may have come before.
backup_keeper::reply<backup_record> backup_keeper::begin_making(backup_record about, making how, spared_backups spared, bool may_be_there,
                                                                int deadline_ms, bool begun_is_enough) {
  if (may_be_there)
    if (auto made = co_await find_made(about.user, about.id)) co_return made;
  auto mine = co_await take_turn(about.user, with_.node.time.steady_us() + std::int64_t{1000} * deadline_ms / 2, about.id);
  if (!mine) {
    failure busy(ec::conflict, "Another backup or restore of this tenant is at work");
    busy.retry_after_seconds = 1;
    co_return busy;
  }
  if (may_be_there)
    if (auto made = co_await find_made(about.user, about.id)) co_return made;
  if (const auto room = co_await check_room(about.user, spared); !room) co_return room.error();
  about.created_ms = with_.node.time.unix_ms();
  about.status = backup_status::creating;
  {
    const std::lock_guard guard(lock_);
    unwritten_[about.id] = about;
  }
  auto waiting = std::make_shared<answers<backup_record>>(1);
  auto run = [this, about, how = std::move(how), mine = std::move(mine), waiting, begun_is_enough]() mutable -> boost::asio::awaitable<void> {
    // Named, because GCC 12 destroys a temporary of a condition twice when the call is waited for.
    begun_answer begun;
    if (begun_is_enough) begun = waiting;
    auto made = co_await how(about, std::move(mine), std::move(begun));
    {
      const std::lock_guard guard(lock_);
      if (made) unwritten_.erase(about.id);
      if (const auto failed = unwritten_.find(about.id); failed != unwritten_.end()) failed->second.status = backup_status::failed;
    }
    if (!made)
      log_event(log_level::warn, "backups", "a backup was not made",
                {{"tenant", to_string(about.user)}, {"why", made.error().message}, {"detail", made.error().log_text}});
    waiting->put(0, std::move(made));
  };
  boost::asio::co_spawn(with_.node.rt.context(0), std::move(run), boost::asio::detached);
  co_await completion::wait(waiting, std::max(1, deadline_ms));
  const bool done = waiting->ready();
  auto made = waiting->take_one(ec::deadline_exceeded);
  if (!done && !made) co_return about;
  if (made) co_return made;
  const std::lock_guard guard(lock_);
  unwritten_.erase(about.id);  // whoever asked for it knows, and nobody else has heard of it
  co_return made.error();
}

backup_keeper::reply<backup_record> backup_keeper::make(backup_record about, backup_wish wish, turn mine, begun_answer begun) {
  const auto now_ms = with_.node.time.unix_ms();
  auto view = co_await take_whole_view(with_.node, about.user, now_ms);
  auto chosen = select(std::move(view), wish.collections);
  if (!chosen) co_return chosen.error();
  const auto& what = **chosen;
  describe(about, what);
  const auto base = co_await base_of(about, wish.kind);
  if (!base) co_return base.error();
  backup_job job{.id = about.id, .user = about.user, .backup_id = about.id, .collections = about.collections, .begun_ms = about.created_ms};
  job.points = about.vectors;
  mine->part = folder_.own_part(about.user, about.id);
  auto begin = [this, &about, &job, &mine, &begun, adds = *base != nullptr, bytes = what.bytes]() -> reply<void> {
    auto may = co_await begin_job(about.user, &job, *mine);
    if (!may) co_return may;
    if (with_.backup.counts && !adds) may = co_await hold(about.user, bytes);
    if (may && begun) begun->put(0, about);
    co_return may;
  };
  auto write = [this, &about, &what, &base, &part = mine->part, watch = work_watch(mine->stop, &mine->points, &pace_)]() -> result<file_facts> {
    if (auto made = folder_.prepare(about.user); !made) return made.error();
    return write_part(part, what, about, base->get(), with_.backup.compression_level, own_graphs(with_.node), watch);
  };
  result<file_facts> facts = file_facts();
  if (*base) {
    // It reserves nothing, and there is little to read, which this node has at hand. If it may not begin, a part is all that has to go.
    const auto here = co_await boost::asio::this_coro::executor;
    meanwhile<void> on_record(here, begin());
    facts = co_await threads_.run(about.user, what.bytes, std::move(write), mine->stop);
    if (const auto may = co_await on_record.end(); !may) facts = may.error();
  } else if (const auto may = co_await begin(); !may) {
    facts = may.error();
  } else {
    bool there = false;
    if (what.bytes >= worth_sending_bytes) there = co_await is_written_elsewhere(about, wish, now_ms, *mine);
    if (there) {
      facts = file_facts{about.bytes, about.checksum};
      job.collections = about.collections;
      job.points = about.vectors;
    } else {
      facts = co_await threads_.run(about.user, what.bytes, std::move(write), mine->stop);
    }
  }
  chosen->reset();  // the snapshot of the store
  if (!facts && mine->claim == 0) {  // it never began
    auto clear = [&part = mine->part] { backup_folder::drop(part); };
    static_cast<void>(co_await run_blocking(with_.node.rt, std::move(clear)));
    co_return facts.error();
  }
  co_return co_await finish_job(std::move(about), std::move(facts), *mine, job);
}

boost::asio::awaitable<bool> backup_keeper::is_written_elsewhere(backup_record& about, const backup_wish& wish, std::int64_t now_ms, work& mine) {
  if (!with_.replicas) co_return false;
  backup_order order{about, wish.collections, now_ms};
  auto there = co_await with_.replicas->write(std::move(order), mine.stop, mine.points);
  if (!there) co_return false;
  if (with_.others) {
    // Whoever leads the user restores and gives out backups. The second copy is made as of any other.
    const auto here = co_await with_.others->fetch(*there, &mine.stop);
    co_await with_.others->forget(*there);
    if (!here) co_return false;
  }
  auto clear = [this, &there] { backup_folder::drop(folder_.meta(there->user, there->id)); };
  static_cast<void>(co_await run_blocking(with_.node.rt, std::move(clear)));
  mine.part = folder_.file(*there);
  about.lsn = there->lsn;
  about.vectors = there->vectors;
  about.collections = std::move(there->collections);
  about.bytes = there->bytes;
  about.checksum = std::move(there->checksum);
  co_return true;
}

backup_keeper::reply<backup_record> backup_keeper::write_for(backup_order order, std::shared_ptr<const kv_snapshot> at,
                                                             std::shared_ptr<backup_replicas::errand> mine) {
  auto& about = order.about;
  auto view = co_await take_whole_view(with_.node, about.user, order.now_ms, std::move(at));
  auto chosen = select(std::move(view), order.collections);
  if (!chosen) co_return chosen.error();
  const auto& what = **chosen;
  describe(about, what);
  const auto part = folder_.own_part(about.user, about.id);
  auto write = [this, &about, &what, &part, watch = work_watch(mine->stop, &mine->points, &pace_)]() -> result<void> {
    if (auto made = folder_.prepare(about.user); !made) return made.error();
    const auto facts = write_part(part, what, about, nullptr, with_.backup.compression_level, with_.replicas->graphs_of_leader(), watch);
    if (facts) {
      about.bytes = facts->bytes;
      about.checksum = facts->sha256;
      about.status = backup_status::active;
      // Nobody else writes to that name: whoever is late, because it stood still, takes no other file's place. Only the leader gives a file its own.
      about.id = new_uuid_v4();
      return folder_.publish(part, about);
    }
    backup_folder::drop(part);
    return facts.error();
  };
  const auto written = co_await threads_.run(about.user, what.bytes, std::move(write), mine->stop);
  chosen->reset();
  if (!written) co_return written.error();
  log_event(log_level::info, "backups", "a backup was written for the node that leads its tenant", {{"tenant", to_string(about.user)}, {"file", about.id}});
  co_return std::move(about);
}

/// The part becomes a backup, or nothing is left of it. What can't be cleared away now stays on record, and is tried again.
backup_keeper::reply<backup_record> backup_keeper::finish_job(backup_record about, result<file_facts> facts, work& mine, backup_job& job) {
  std::string checksum;
  if (facts) {
    checksum = facts->sha256;
    auto kept = co_await keep_file(about, std::move(*facts), mine, job);
    if (kept) co_return kept;
    facts = kept.error();
  }
  const bool cancelled = !settle(mine) && mine.cancelled;
  if (cancelled) facts = failure(ec::conflict, "The backup was cancelled");
  {
    // Before its job says so, too.
    const std::lock_guard guard(lock_);
    if (cancelled) unwritten_.erase(about.id);
    if (const auto failed = unwritten_.find(about.id); failed != unwritten_.end()) failed->second.status = backup_status::failed;
  }
  auto clear = [&mine] { backup_folder::drop(mine.part); };
  static_cast<void>(co_await run_blocking(with_.node.rt, std::move(clear)));
  // Its own record may be there, although nobody heard of it: it must not outlive the file. But who leads the user by now may be making the same
  // backup, or have made it.
  erase_record_op erase{backups_space(about.user), about.id};
  std::vector<operation> changes{std::move(erase)};
  if (const auto forgotten = co_await write_as(about.user, mine, std::move(changes), false); !forgotten) {
    // Its end was written down after all, though the answer to that was lost.
    auto made = co_await find(about.user, about.id);
    if (!made || checksum.empty() || made->checksum != checksum) co_return facts.error();
    if (with_.remote) send_soon(about.user);
    co_await retire(about.user, about.id);
    co_return made;
  }
  auto remove = [this, &about] { return folder_.remove(about.user, about.id); };
  const auto removed = co_await run_blocking(with_.node.rt, std::move(remove));
  const auto held = co_await hold(about.user, 0);
  job.end_with(facts.error(), cancelled, with_.node.time.unix_ms());
  if (removed && held) static_cast<void>(co_await end_job(about.user, std::nullopt, &job, &mine));
  co_return facts.error();
}

/// Its job ends with that, or is still open.
backup_keeper::reply<backup_record> backup_keeper::keep_file(backup_record about, file_facts facts, work& mine, backup_job& job) {
  if (!co_await still_leads(about.user)) co_return another_leads();
  about.bytes = facts.bytes;
  about.checksum = std::move(facts.sha256);
  about.status = backup_status::active;
  if (with_.remote) about.remote = backup_remote::pending;
  auto publish = [this, &about, &mine] { return folder_.publish(mine.part, about); };
  const auto here = co_await boost::asio::this_coro::executor;
  meanwhile<void> placed(here, run_blocking(with_.node.rt, std::move(publish)));
  const auto held = co_await hold(about.user, about.bytes);
  if (const auto published = co_await placed.end(); !published) co_return published.error();
  if (!held) co_return held.error();
  if (with_.others) {
    about.nodes = {with_.others->self()};
    if (const auto second = co_await with_.others->give(about); second > 0) about.nodes.push_back(second);
  }
  if (!settle(mine)) {
    if (with_.others) co_await with_.others->forget(about);
    co_return failure(ec::shutting_down);
  }
  job.end_with(about, with_.node.time.unix_ms());
  std::optional<backup_record> made(about);
  if (const auto ended = co_await end_job(about.user, std::move(made), &job, &mine); !ended) co_return ended.error();
  if (with_.remote) send_soon(about.user);
  co_await retire(about.user, about.id);
  co_return about;
}

}  // namespace waggle
