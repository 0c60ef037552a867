// Conditional entries see what earlier entries of their own batch have done.
#include "machine_world.hpp"
#include "storage/apply/preconditions.hpp"

using namespace waggle;
using namespace apply_test;

TEST_CASE("precondition: a write or a snapshot in the same batch refuses the entry") {
  machine_world w;
  const auto who = owner(1);
  const auto docs = make(w, who, "docs");
  const auto observe = [&] {
    return observe_collection(write_overlay(w.kv()), tenant_keyspace::of_verified_owner(who), "docs").value().unchanged;
  };
  const auto delete_after = [&](const operation& first, const precondition_op& only_if) {
    std::vector<log_entry> batch{entry(who, docs, first), entry(who, docs, only_if)};
    batch.back().parts.front().ops.emplace_back(delete_collection_op{});
    return w.apply(std::move(batch)).outcomes.back().code;
  };
  CHECK(delete_after(upsert({make_point("a", 1)}), observe()) == ec::precondition_failed);
  CHECK(delete_after(create_snapshot_op{"s"}, precondition_op{}) == ec::precondition_failed);
  CHECK(delete_after(create_snapshot_op{"t"}, observe()) == ec::precondition_failed);
  CHECK(delete_after(delete_snapshot_op{"s"}, observe()) == ec::precondition_failed);
  auto same_snapshots = observe();
  same_snapshots.version.reset();
  CHECK(delete_after(upsert({make_point("b", 1)}), same_snapshots) == ec::ok);
}
