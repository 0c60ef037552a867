// Collections over several groups: who has a part in them.
#include "actors/operations/shard_questions.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

void node::open_spread() {
  const bool keeps_history = kept_.past.window_ms != 0;
  auto may_spread = [this] { return groups_->control().status->members().size() > 1; };
  auto is_left_alone = [this](const tenant_id& tenant) { return known_.restoring.on() || known_.standings.state_of(tenant) == tenant_state::deleting; };
  // With HiveHub, what has no owner waits for a migration, which reads it at home.
  auto stays_at_home = [this](const collection_record& record) { return record.config.is_graph() || is_unfinished_name(record.config.name) || (config_.hub.enabled && record.owner.is_nil()); };
  cluster_->sharding = std::make_unique<spread_collections>(spread_collections::parts{*services_, *data_->db, *data_->entries, *data_->grants, *data_->jobs, *cluster_->rpc, metrics_, &ops::answer_for_shard,
                                                                           split_policy{{kept_.split_points, kept_.split_bytes}}, may_spread, is_left_alone, stays_at_home, keeps_history});
  data_->db->reach_shards_by(*cluster_->sharding);
  data_->entries->reach_shards_by(*cluster_->sharding);
  services_->pin_shards = [this](const collection_record& record) { return cluster_->sharding->pin(record); };
  tenancy_->keeper->drop_shards_by([this](tenant_context who) { return cluster_->sharding->drop_all(who); });
  cluster_->listener->answer_about_shards([this](std::uint64_t, std::string question) { return cluster_->sharding->answer(std::move(question)); });
  hears_catalog_ = cluster_->sharding.get();
}

}  // namespace waggle
