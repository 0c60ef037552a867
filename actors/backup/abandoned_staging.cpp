#include "actors/backup/abandoned_staging.hpp"

#include "actors/backup/built_aside.hpp"
#include "storage/backup/copy_job.hpp"
#include "storage/backup/migration_plan.hpp"

namespace waggle {
namespace {

/// The spaces of node records whose moves may lead to the tenant.
result<std::vector<std::string>> spaces_of_moves(const node_records& records, const tenant_id& to) {
  std::vector<std::string> spaces{std::string(migrations_space)};
  const auto jobs = records.read(copy_jobs_space);
  if (!jobs) return jobs.error();
  for (const auto& record : *jobs) {
    const auto job = decode_copy_job(*record.value);
    if (!job) return job.error();
    if (job->wish.target == to) spaces.push_back(copy_moves_space(job->from));
  }
  return spaces;
}

}  // namespace

result<std::vector<collection_record>> abandoned_staging(const kv_store& kv, const node_records& records,
                                                         const tenant_context& owner) {
  auto staged = all_aside(kv, owner);
  if (!staged || staged->empty()) return staged;
  const auto spaces = spaces_of_moves(records, owner.tenant());
  if (!spaces) return spaces.error();
  for (const auto& space : *spaces) {
    const auto moves = records.read(space);
    if (!moves) return moves.error();
    for (const auto& record : *moves) {
      if (record.key == migration_plan_key) continue;
      const auto move = decode_move(*record.value);
      if (!move) return move.error();
      if (move->owner != owner.tenant() || move->status != move_status::in_progress) continue;
      std::erase_if(*staged, [&move](const collection_record& one) { return one.id == move->copy; });
    }
  }
  return staged;
}

}  // namespace waggle
