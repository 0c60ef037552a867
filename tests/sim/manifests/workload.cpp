#include "workload.hpp"

#include <array>

namespace waggle::sim::manifests {
namespace {

constexpr std::int64_t ids_per_shard = 24;
constexpr std::size_t shards_max = 5;

operation draw_operation(timeline& time) {
  using enum operation;
  constexpr auto percents = std::to_array<std::pair<operation, int>>({{upsert, 34},
                                                                      {erase, 8},
                                                                      {set_vector, 8},
                                                                      {patch_payload, 24},
                                                                      {seal, 10},
                                                                      {merge, 6},
                                                                      {fold_payloads, 4},
                                                                      {fork, 1},
                                                                      {snapshot, 2},
                                                                      {restore, 1}});
  auto drawn = time.between(0, 99);
  for (const auto& [what, percent] : percents) {
    if (drawn < percent) return what;
    drawn -= percent;
  }
  return drop;
}

std::string random_text(timeline& time) { return std::to_string(time.number() % 1'000'000); }

/// Reads the point on the proposer, as apply will not. False: it is absent or cannot be read.
bool resolve(cluster& all, node& proposer, entry& change, const std::string& suffix) {
  const auto found = proposer.parts().read_by_id(proposer.applied().shards.at(change.shard));
  const auto old = found.find(change.id);
  if (old == found.end()) return false;
  change.payload = old->second.payload + suffix;
  if (all.with != mutant::unguarded_patch) change.if_version = old->second.version;
  ++all.events["patches resolved by the proposer"];
  return true;
}

}  // namespace

node* leader_of(cluster& all) {
  node* best = nullptr;
  for (const auto& [id, one] : all.nodes)
    if (one->alive() && one->core().is_leader() && (best == nullptr || one->core().term() > best->core().term()))
      best = one.get();
  return best;
}

void propose_any(cluster& all) {
  auto& time = all.time;
  auto& proposer = all.any();
  if (!proposer.alive() || !proposer.core().is_leader()) return;
  const auto& shards = proposer.applied().shards;
  const auto& [number, held] = *std::next(shards.begin(), time.between(0, std::ssize(shards) - 1));
  entry change{draw_operation(time), number, std::to_string(time.between(1, ids_per_shard)), random_text(time),
               random_text(time)};
  std::string suffix;
  switch (change.what) {
    case operation::patch_payload: suffix = "+" + std::to_string(time.between(0, 9)); [[fallthrough]];
    case operation::set_vector:
      if (!resolve(all, proposer, change, suffix)) return;
      break;
    case operation::merge:
    case operation::fold_payloads:
      if (held.segments.empty()) return;
      change.first_row = held.segments[time.number() % held.segments.size()].last_row;
      change.last_row = change.first_row + static_cast<std::uint64_t>(time.between(0, 60));
      break;
    case operation::fork:
    case operation::snapshot:
      if (shards.size() >= shards_max) return;
      break;
    default: break;
  }
  // Other writes overtake it.
  time.after(time.between(0, 50'000), [&all, id = proposer.id(), bytes = all.truth.add(change, suffix)] {
    const auto found = all.nodes.find(id);
    if (found != all.nodes.end() && found->second->alive()) (void)found->second->core().propose({bytes});
  });
}

void rewrite_everything(cluster& all, node& leader) {
  std::vector<std::string> entries;
  for (const auto& [number, held] : leader.applied().shards)
    entries.push_back(all.truth.add({operation::drop, number}));
  for (const auto& [id, record] : leader.applied().shards.at(1).ids)
    entries.push_back(all.truth.add({operation::upsert, 1, id, random_text(all.time), random_text(all.time)}));
  entries.push_back(all.truth.add({operation::seal, 1}));
  entries.push_back(all.truth.add({.what = operation::merge, .shard = 1, .last_row = ~std::uint64_t{0}}));
  if (!leader.core().propose(std::move(entries))) throw violation("a healed group takes no writes");
}

}  // namespace waggle::sim::manifests
