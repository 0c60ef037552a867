// A chain of incremental backups becomes one full backup, at the same position.
#include "actors/backup/backup_create.hpp"
#include "actors/runtime/jobs.hpp"
#include "storage/backup/native_join.hpp"

namespace waggle {

backup_reply<backup_record> backup_creator::consolidate(backup_record top, std::string request_key, spared_backups spared, int deadline_ms,
                                                               bool begun_is_enough) {
  if (top.base_id.empty()) co_return top;
  const bool may_be_there = !request_key.empty();
  if (may_be_there) request_key.insert(0, "consolidate ");  // a new backup may have the same key
  backup_record about;
  about.id = job_id_of(top.user, request_key);
  about.user = top.user;
  about.name = top.name;
  about.description = top.description;
  about.native = true;
  std::optional collections(top.collections);
  making how = [this, top = std::move(top)](backup_record what, backup_work& mine, begun_answer begun) {
    return join_chain(std::move(what), top, mine, std::move(begun));
  };
  co_return co_await publisher_.begin_making(std::move(about), std::move(how), std::move(spared), std::move(collections), may_be_there, deadline_ms, begun_is_enough);
}

backup_reply<backup_record> backup_creator::join_chain(backup_record about, backup_record top, backup_work& mine, begun_answer begun) {
  const auto there = co_await catalog_.find(top.user, top.id);
  if (!there) co_return there.error();  // it was deleted while this one waited for its turn
  about.collections = top.collections;
  about.vectors = top.vectors;
  about.lsn = top.lsn;
  backup_job job{.id = about.id, .user = about.user, .backup_id = about.id, .collections = about.collections, .begun_ms = about.created_ms};
  job.points = about.vectors;
  about.created_ms = top.created_ms + 1;  // as old as what is in it, and in front of that one: the next incremental one adds to it
  mine.part = with_.folder.own_part(about.user, about.id);
  if (const auto on_record = co_await journal_.begin_job(about.user, &job, mine); !on_record) co_return on_record.error();
  const auto chain = co_await files_.whole_chain(top);
  result<void> may = chain ? result<void>() : chain.error();
  if (may) may = co_await catalog_.hold(about.user, with_.backup.counts ? chain->bytes : 0);
  result<file_facts> facts = may ? result<file_facts>(file_facts()) : may.error();
  if (may) {
    if (begun) begun->put(0, about);
    auto write = [this, &about, &chain, &part = mine.part, watch = work_watch(mine.stop, &mine.points, &with_.pace)]() -> result<file_facts> {
      if (auto made = with_.folder.prepare(about.user); !made) return made.error();
      constexpr int as_it_is = 0;
      const auto out = packed_output::create(part, as_it_is);
      if (!out) return out.error();
      auto inside = about;
      inside.status = backup_status::active;
      const auto joined = write_joined(chain->paths, with_.bounds, inside, **out, watch);
      if (!joined) return joined.error();
      auto written = (*out)->finish();
      if (!written) return written;
      if (auto same = compare_joined(part, with_.bounds, *joined, watch); !same) return same.error();
      return written;
    };
    facts = co_await with_.threads.run(about.user, chain->bytes, std::move(write), mine.stop);
  }
  co_return co_await publisher_.finish_job(std::move(about), std::move(facts), mine, job);
}

}  // namespace waggle
