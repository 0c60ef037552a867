#include "storage/apply/late_changes.hpp"

#include <algorithm>
#include <optional>
#include <string>
#include <utility>

#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
/// Concurrent writes, and leaders whose clocks are synchronized, disagree by less.
constexpr std::int64_t clock_tolerance_ms = 1000;

std::string accepted_time_key(const tenant_id& owner, std::uint64_t position) {
  return tenant_keyspace::of_verified_owner(owner).range({}, {}, 'T', tenant_keyspace::be64(position)).first;
}

/// What the late changes after some position say about a moment.
struct late_evidence {
  std::optional<history_reader::mark> last_before;   ///< of those that no change after the moment precedes
  std::optional<std::uint64_t> first_after;          ///< the position of the next one with a plausible time
  std::optional<history_reader::mark> out_of_order;  ///< the last that claims to be before it, yet follows that one
};

result<late_evidence> read_late_changes(const write_overlay& store, const tenant_id& owner, std::uint64_t after,
                                        std::int64_t at_ms, std::int64_t plausible_until_ms) {
  late_evidence found;
  const auto weigh = [&](std::string_view key, std::string_view value) {
    const history_reader::mark change{tenant_keyspace::read_be64(tenant_keyspace::rest(key)),
                                      static_cast<std::int64_t>(tenant_keyspace::read_be64(value))};
    if (found.first_after) {
      if (change.time_ms < at_ms - clock_tolerance_ms) found.out_of_order = change;
    } else if (change.time_ms <= at_ms) {
      found.last_before = change;
    } else if (change.time_ms <= plausible_until_ms) {
      found.first_after = change.position;
    }
    return true;
  };
  const auto end = tenant_keyspace::of_verified_owner(owner).range({}, {}, 'T').second;
  const auto scanned = store.scan_while(kv_family::points, accepted_time_key(owner, after + 1), end, weigh);
  return scanned ? result<late_evidence>(found) : scanned.error();
}
}  // namespace

void note_accepted_time(write_overlay& store, const tenant_id& owner, const past_change& change,
                        std::int64_t accepted_ms) {
  if (change.time_ms - accepted_ms <= clock_tolerance_ms) return;
  store.put(kv_family::points, accepted_time_key(owner, change.position),
            tenant_keyspace::be64(static_cast<std::uint64_t>(accepted_ms)));
}

result<void> forget_accepted_time(write_overlay& store, const tenant_id& owner, std::uint64_t position) {
  auto key = accepted_time_key(owner, position);
  const auto stored = store.get(kv_family::points, key);
  if (!stored) return stored.error();
  if (*stored) store.erase(kv_family::points, std::move(key));
  return {};
}

result<history_reader::mark> with_accepted_time(const write_overlay& store, const tenant_id& owner,
                                                history_reader::mark change) {
  const auto stored = store.get(kv_family::points, accepted_time_key(owner, change.position));
  if (!stored) return stored.error();
  if (const auto& bytes = *stored) change.time_ms = static_cast<std::int64_t>(tenant_keyspace::read_be64(*bytes));
  return change;
}

result<change_span> locate_time(const write_overlay& store, const tenant_id& owner, const history_reader& history,
                                std::int64_t at_ms, std::int64_t now_ms) {
  const auto plausible_until_ms = std::max(at_ms, now_ms + clock_tolerance_ms);
  const auto stamped = history.find_time(at_ms), plausible = history.find_time(plausible_until_ms);
  if (!stamped || !plausible) return stamped ? plausible.error() : stamped.error();
  const auto late = read_late_changes(store, owner, stamped->position, at_ms, plausible_until_ms);
  if (!late) return late.error();
  // The next change has a plausible time after the moment. If later ones say otherwise, either clock may have been
  // right.
  if (plausible->position > stamped->position || at_ms > now_ms)
    return change_span{*stamped, late->out_of_order.value_or(late->last_before.value_or(*stamped))};
  // All that follow are stamped with the future. Only late changes have a time, and the others are placed by them.
  const auto earliest = late->last_before.value_or(*stamped);
  if (late->out_of_order) return change_span{earliest, *late->out_of_order};
  const auto unplaced = history.find_position(late->first_after ? *late->first_after - 1 : history.position());
  if (!unplaced) return unplaced.error();
  return change_span{earliest, *unplaced};
}

}  // namespace waggle
