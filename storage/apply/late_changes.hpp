#pragma once
// The times in a tenant's history never go back, so after the clock was ahead, changes carry a time that is too late.
// The time at which such a *late* change was accepted is kept beside it, by its position. These records are outside
// of replica digests and of the history's size, so replicas agree whether they write them or not. Any thread.
#include <cstdint>

#include "storage/apply/history_reader.hpp"

namespace waggle {

/// Writes a record only if the change is late.
void note_accepted_time(write_overlay& store, const tenant_id& owner, const past_change& change,
                        std::int64_t accepted_ms);
result<void> forget_accepted_time(write_overlay& store, const tenant_id& owner, std::uint64_t position);
result<history_reader::mark> with_accepted_time(const write_overlay& store, const tenant_id& owner,
                                                history_reader::mark change);

/// The changes between which a moment lies: `earliest` was before it, and all after `latest` were after it.
struct change_span {
  history_reader::mark earliest, latest;
  bool is_exact() const { return earliest.position == latest.position; }
};

/// It takes `now_ms` to be right, and so a time beyond it to be wrong. `earliest` is later than `at_ms` if the history
/// does not reach back that far.
result<change_span> locate_time(const write_overlay& store, const tenant_id& owner, const history_reader& history,
                                std::int64_t at_ms, std::int64_t now_ms);

}  // namespace waggle
