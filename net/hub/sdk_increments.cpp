#include "net/hub/sdk_increments.hpp"

#include <algorithm>
#include <cstdint>
#include <utility>

namespace waggle::hub_sdk {
namespace {

std::uint64_t excess(std::uint64_t of, std::uint64_t over) { return of - std::min(of, over); }

/// The vectors tell whether the last increment has arrived. One without vectors is taken to have, lest it count twice.
std::uint64_t bytes_held(std::uint64_t vectors, const record_claim& claim, const vector_totals& all) {
  if (vectors == claim.after.vectors) return claim.after.bytes;
  if (vectors == claim.before.vectors) return claim.before.bytes;
  // The increments are not on record, as after a restore.
  return vectors * (all.bytes / std::max<std::uint64_t>(all.vectors, 1));
}

}  // namespace

std::vector<increment> plan_increments(const std::vector<usage_update>& updates, const vector_totals& all,
                                       const record_claims& claims) {
  std::vector<increment> plan;
  auto missing = all;
  for (const auto& update : updates) {
    const vector_totals held{update.listed, bytes_held(update.listed, claims.at(update.collection), all)};
    missing = {excess(missing.vectors, held.vectors), excess(missing.bytes, held.bytes)};
    plan.push_back({update.collection,
                    held,
                    {excess(update.totals.vectors, held.vectors), excess(update.totals.bytes, held.bytes)}});
  }
  for (auto& one : plan) {
    one.amount = {std::min(one.amount.vectors, missing.vectors), std::min(one.amount.bytes, missing.bytes)};
    missing = {missing.vectors - one.amount.vectors, missing.bytes - one.amount.bytes};
  }
  // Bytes travel with vectors where they can, since only those show that an increment has arrived.
  const auto grown = std::ranges::find_if(plan, [](const increment& one) { return one.amount.vectors > 0; });
  for (auto& one : plan)
    if (grown != plan.end() && one.amount.vectors == 0) grown->amount.bytes += std::exchange(one.amount.bytes, 0);
  return plan;
}

bool shows_replacement(const std::vector<registration>& own, const record_claims& claims) {
  return std::ranges::any_of(own, [&claims](const registration& one) {
    const auto& claim = claims.at(one.id);
    const auto before = claim.before.vectors;
    return before > 0 && one.vectors != before && one.vectors == claim.after.vectors - before;
  });
}

bool shows_addition(const std::vector<registration>& own, const increment& taken) {
  const auto record = std::ranges::find(own, taken.collection, &registration::id);
  return taken.held.vectors > 0 && record != own.end() && record->vectors == taken.held.vectors + taken.amount.vectors;
}

}  // namespace waggle::hub_sdk
