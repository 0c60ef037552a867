#include "actors/backup/backup_create.hpp"

#include <algorithm>

#include "actors/backup/suspended_job.hpp"
#include "actors/backup/whole_view.hpp"
#include "base/log.hpp"
#include "base/uuid.hpp"
#include "storage/backup/archive_writer.hpp"
#include "storage/backup/json_pieces.hpp"
#include "storage/kv/damage_registry.hpp"
#include "storage/kv/kv_store.hpp"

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
      if (!has(name)) return failure::no_collection(name);
  if (out->what.empty()) return failure(ec::validation_error, "No collections to backup");
  return out;
}

void describe(backup_record& about, const selection& what) {
  about.lsn = what.view.lsn();
  about.vectors = what.points;
  about.collections.clear();
  for (const auto* one : what.what) about.collections.push_back(one->record.config.name);
}

/// A graph with lost points is left out whole, because its relationships would lose their nodes.
result<void> leave_out_lost(selection& what, backup_record& about, const std::atomic<bool>& stop) {
  for (const auto* one : what.what) {
    if (auto skipped = what.view.skip_lost(one->record.id, stop); !skipped) return skipped;
    if (one->lost == 0) continue;
    const auto left_out = one->lost + (one->record.config.is_graph() ? one->points : 0);
    about.vectors -= left_out;
    about.lost_points[one->record.config.name] = left_out;
  }
  if (std::erase_if(what.what, [](const auto* one) { return one->record.config.is_graph() && one->lost != 0; }) == 0) return {};
  if (what.what.empty())
    return failure(ec::tenant_unavailable, "Vectors of the graph are damaged on disk; set the damaged embeddings again, or restore a backup");
  std::erase(about.collections, graph_collection_name);
  return {};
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
  if (there->sha256 != written->sha256) return failure(ec::io_error, "The backup's file failed its checksum right after it was written; check the node's disk");
  return written;
}
}  // namespace

backup_reply<backup_record> backup_creator::create(tenant_id user, backup_wish wish, int deadline_ms, bool begun_is_enough) {
  backup_record about;
  about.id = wish.resumed_id.empty() ? job_id_of(user, wish.request_key) : wish.resumed_id;
  about.user = user;
  about.name = wish.name;
  about.description = wish.description;
  about.native = wish.kind.native;
  about.compressed = about.native || with_.backup.compression_level > 0;
  const bool may_be_there = !wish.request_key.empty();
  auto spared = wish.spared;
  auto collections = wish.collections;
  making how = [this, wish = std::move(wish)](backup_record what, backup_work& mine, begun_answer begun) { return make(std::move(what), wish, mine, std::move(begun)); };
  co_return co_await publisher_.begin_making(std::move(about), std::move(how), std::move(spared), std::move(collections), may_be_there, deadline_ms, begun_is_enough);
}

backup_reply<backup_record> backup_creator::make(backup_record about, backup_wish wish, backup_work& mine, begun_answer begun) {
  const auto now_ms = with_.node.time.unix_ms();
  auto view = co_await take_whole_view(with_.node, mine.who, now_ms);
  auto chosen = select(std::move(view), wish.collections);
  if (!chosen) co_return chosen.error();
  const auto& what = **chosen;
  describe(about, what);
  const auto base = co_await files_.base_of(about, wish.kind);
  if (!base) co_return base.error();
  backup_job job{.id = about.id, .user = about.user, .backup_id = about.id, .collections = about.collections, .begun_ms = about.created_ms};
  job.points = about.vectors;
  mine.part = with_.folder.own_part(about.user, about.id);
  mine.suspension = encode_suspended_job({about.id, about.created_ms, wish});
  auto begin = [this, &about, &job, &mine, &begun, adds = *base != nullptr, bytes = what.bytes]() -> backup_reply<void> {
    auto may = co_await journal_.begin_job(about.user, &job, mine);
    if (!may) co_return may;
    if (with_.backup.counts && !adds) may = co_await catalog_.hold(about.user, bytes);
    if (may && begun) begun->put(0, about);
    co_return may;
  };
  auto write = [this, &about, &what, &base, &part = mine.part, watch = work_watch(mine.stop, &mine.points, &with_.pace)]() -> result<file_facts> {
    if (auto made = with_.folder.prepare(about.user); !made) return made.error();
    return write_part(part, what, about, base->get(), with_.backup.compression_level, own_graphs(with_.node), watch);
  };
  result<file_facts> facts = file_facts();
  if (*base) {
    // It reserves nothing, and there is little to read, which this node has at hand. If it may not begin, a part is all that has to go.
    auto write_now = [&]() -> backup_reply<void> {
      facts = co_await with_.threads.run(about.user, what.bytes, std::move(write), mine.stop);
      co_return result<void>();
    };
    auto both = run_both(begin(), write_now());
    if (const auto may = co_await std::move(both); !may) facts = may.error();
  } else if (const auto may = co_await begin(); !may) {
    facts = may.error();
  } else {
    bool there = false;
    if (wish.skip_lost) {
      auto verify = [&] { return leave_out_lost(**chosen, about, mine.stop); };
      const auto verified = co_await with_.threads.run(about.user, what.bytes, std::move(verify), mine.stop);
      if (!verified) facts = verified.error();
      job.collections = about.collections;
      job.points = about.vectors;
    }
    if (!wish.skip_lost && what.bytes >= worth_sending_bytes) there = co_await is_written_elsewhere(about, wish, now_ms, mine);
    if (there) {
      facts = file_facts{about.bytes, about.checksum};
      job.collections = about.collections;
      job.points = about.vectors;
    } else if (facts) {
      facts = co_await with_.threads.run(about.user, what.bytes, std::move(write), mine.stop);
    }
  }
  const auto has_lost = [this](const auto* one) { return with_.node.kv.damage().has(damage_kind::lost_vectors, one->record.owner, one->record.id); };
  if (!facts && facts.error().code == ec::corrupt_data && !wish.skip_lost && std::ranges::any_of(what.what, has_lost)) {
    auto why = facts.error();
    why.message += "; `skip_lost` backs up the rest";
    facts = why;
  }
  chosen->reset();  // the snapshot of the store
  if (!facts && mine.claim == 0) {  // it never began
    static_cast<void>(co_await with_.drop(mine.part));
    co_return facts.error();
  }
  co_return co_await publisher_.finish_job(std::move(about), std::move(facts), mine, job);
}

boost::asio::awaitable<bool> backup_creator::is_written_elsewhere(backup_record& about, const backup_wish& wish, std::int64_t now_ms, backup_work& mine) {
  if (!replicas_) co_return false;
  backup_order order{about, wish.collections, now_ms};
  auto there = co_await replicas_->write(std::move(order), mine.stop, mine.points);
  if (!there) co_return false;
  if (with_.others) {
    // Whoever leads the user restores and gives out backups. The second copy is made as of any other.
    const auto here = co_await with_.others->fetch(*there, &mine.stop);
    co_await with_.others->forget(*there);
    if (!here) co_return false;
  }
  static_cast<void>(co_await with_.drop(with_.folder.meta(there->user, there->id)));
  mine.part = with_.folder.file(*there);
  about.lsn = there->lsn;
  about.vectors = there->vectors;
  about.collections = std::move(there->collections);
  about.bytes = there->bytes;
  about.checksum = std::move(there->checksum);
  co_return true;
}

backup_reply<backup_record> backup_creator::write_for(backup_order order, std::shared_ptr<const kv_snapshot> at,
                                                             std::shared_ptr<backup_replicas::errand> mine) {
  auto& about = order.about;
  const auto who = co_await with_.grants.grant(about.user);
  if (!who) co_return who.error();
  auto view = co_await take_whole_view(with_.node, *who, order.now_ms, std::move(at));
  auto chosen = select(std::move(view), order.collections);
  if (!chosen) co_return chosen.error();
  const auto& what = **chosen;
  describe(about, what);
  const auto part = with_.folder.own_part(about.user, about.id);
  auto write = [this, &about, &what, &part, watch = work_watch(mine->stop, &mine->points, &with_.pace)]() -> result<void> {
    if (auto made = with_.folder.prepare(about.user); !made) return made.error();
    const auto facts = write_part(part, what, about, nullptr, with_.backup.compression_level, replicas_->graphs_of_leader(), watch);
    if (facts) {
      about.bytes = facts->bytes;
      about.checksum = facts->sha256;
      about.status = backup_status::active;
      // Nobody else writes to that name: whoever is late, because it stood still, takes no other file's place. Only the leader gives a file its own.
      about.id = new_uuid_v4();
      return with_.folder.publish(part, about);
    }
    backup_folder::drop(part);
    return facts.error();
  };
  const auto written = co_await with_.threads.run(about.user, what.bytes, std::move(write), mine->stop);
  chosen->reset();
  if (!written) co_return written.error();
  log_event(log_level::info, "backups", "a backup was written for the node that leads its tenant", {{"tenant", to_string(about.user)}, {"file", about.id}});
  co_return std::move(about);
}

}  // namespace waggle
