// Collections over several groups: who has a part in them.
#include "net/qdrant/shard_questions.hpp"
#include "tools/waggled/node.hpp"

namespace waggle {

void node::open_spread() {
  constexpr std::uint32_t known_since = 9;  // peer_wire::speaks
  // Shards keep no past (ADR 0028): where users are promised one, collections stay at home.
  auto may_spread = [this] { return kept_.past.window_ms == 0 && groups_->control().status->members().size() > 1 && membership_->who_lacks(known_since) == 0; };
  auto is_left_alone = [this](const tenant_id& tenant) { return restoring_.on() || standings_.state_of(tenant) == tenant_state::deleting; };
  // With HiveHub, what has no owner waits for a migration, which reads it at home.
  auto stays_at_home = [this](const collection_record& record) { return is_unfinished_name(record.config.name) || (hub_ && record.owner.is_nil()); };
  spread_ = std::make_unique<spread_collections>(spread_collections::parts{*services_, *database_, *ledger_, *lines_, metrics_, &qdrant::answer_for_shard,
                                                                           kept_.split_points, may_spread, is_left_alone, stays_at_home});
  database_->reach_shards_by(*spread_);
  ledger_->reach_shards_by(*spread_);
  services_->pin_shards = [this](const collection_record& record) { return spread_->pin(record); };
  keeper_->drop_shards_by([this](tenant_id tenant) { return spread_->drop_all(tenant); });
  peer_door_->answer_about_shards([this](std::uint64_t, std::string question) { return spread_->answer(std::move(question)); });
  hears_catalog_ = spread_.get();
}

}  // namespace waggle
