// A member's part in staged writes, as in actors/data/collection_state.
#include "member.hpp"

namespace waggle::sim {

staging_host member::stager(group_id group, const tenant_id& who) {
  const auto propose_entry = [this, group, who](std::string entry, bool grows, write_answer then) {
    const auto answer = [this, life = life_, then = std::move(then)](result<write_outcome> outcome) {
      if (life == life_) later(0, [then, outcome = std::move(outcome)] { then(outcome); });
    };
    part(group).take({who, std::make_shared<std::string>(std::move(entry)), grows}, answer);
  };
  const auto run_work = [this](call work, call done) {
    const auto unowned = [work = std::move(work)] {
      work();
      return shares();
    };
    return run(job_kind::apply, unowned, std::move(done)).has_value();
  };
  const auto wait = [this](std::chrono::milliseconds pause, call done) { after(pause, std::move(done)); };
  return {*kv_, clock_, propose_entry, run_work, wait, {static_cast<std::uint64_t>(time_.between(1, 2)), 1U << 20, 0}};
}

std::optional<task_kind> member::task_of(const tenant_id& who) const {
  const auto keys = tenant_keyspace::of_verified_owner(who);
  const auto progress = find_snapshot_progress(write_overlay(*kv_), keys, collection_id{1});
  if (!progress) throw violation("a store can't be read: " + progress.error().log_text);
  return *progress ? std::optional((*progress)->kind) : std::nullopt;
}

void member::finish_staged_write(group_id group, const tenant_id& who) {
  if (status(group).leads && task_of(who))
    roll_forward(stager(group, who), who, collection_id{1}, [](const result<write_outcome>&) {});
}

}  // namespace waggle::sim
