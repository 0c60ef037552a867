#include "actors/tenancy/quarantine_scrub.hpp"

#include <utility>

#include "actors/data/shared_vectors.hpp"
#include "storage/kv/archived_shard.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/kv/quarantined_records.hpp"

namespace waggle {
namespace {
scrub_finding as_history_only(scrub_finding found) {
  found.outcome = scrub_outcome::history_only;
  found.problem =
      "vectors of deleted or replaced points are lost, so a restore to a time that had them may fail; "
      "no action is needed, and this ends with the recovery window or the purge of their collection";
  return found;
}
}  // namespace

scrub_finding classify_finding(const kv_store& kv, scrub_finding found) {
  const auto link = found.outcome == scrub_outcome::damaged ? linked_files::id_of(found.file) : std::nullopt;
  if (link && is_history_only(kv, link->shard, point_key_kind)) return as_history_only(std::move(found));
  return found;
}

result<void> scrub_quarantined_records(kv_store& kv, const std::filesystem::path& data_dir,
                                       const store_scrub::observer& to) {
  const quarantined_records records(kv);
  const auto marks = records.marks();
  if (!marks) return marks.error();
  result<void> status;
  for (const auto& [shard, mark] : *marks) {
    if (!to.pace(0)) return failure(ec::shutting_down);
    const auto key = shard_of_prefix(shard);
    const scrub_finding found{data_dir, key.owner, key.collection, "records with lost vectors are quarantined"};
    for (const char kind : {point_key_kind, snapshot_key_kind, history_key_kind}) {
      const auto keys = records.keys(shard, kind, "");
      if (!keys) status = keys.error();
      if (!keys || keys->empty()) continue;
      to.found(is_history_only(kv, shard, kind) ? as_history_only(found) : found);
      break;
    }
  }
  return status;
}

}  // namespace waggle
