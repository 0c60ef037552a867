#include "cluster/control/upgrade_state.hpp"

#include <algorithm>

#include "base/text_out.hpp"
#include "storage/format_gate.hpp"
#include "storage/json/record_reader.hpp"

namespace waggle {

std::string encode_upgrade_state(const upgrade_state& state) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("active", state.active).member("held", state.held).member("ready_ms", state.ready_ms);
  w.end_object();
  return out;
}

result<upgrade_state> decode_upgrade_state(std::string_view json) {
  record_reader in(json);
  const upgrade_state state{static_cast<std::uint32_t>(in.number<std::uint64_t>("active")), in.flag("held"),
                            in.number<std::int64_t>("ready_ms")};
  if (state.active == 0) in.fail();
  return in.finish(state, "upgrade state");
}

upgrade_state reconcile_upgrade(upgrade_state state, const upgrade_observation& seen) {
  state.active = std::max({state.active, std::min(seen.gate, seen.supported), format_gate::oldest});
  if (seen.supported <= state.active)
    state.ready_ms = 0;
  else  // A rollback may leave the time of the earlier attempt in the record.
    state.ready_ms = std::max(state.ready_ms == 0 ? seen.now_ms : state.ready_ms, seen.upgraded_ms);
  return state;
}

std::int64_t finalization_due_ms(const upgrade_state& state, std::int64_t wait_ms, std::int64_t started_ms) {
  if (state.held || state.ready_ms == 0 || wait_ms == 0) return 0;
  // If the time ran out while the node was stopped, the operator can still hold the upgrade.
  constexpr std::int64_t after_start_ms = 3'600'000;
  return std::max(state.ready_ms + wait_ms, started_ms + std::min(wait_ms, after_start_ms));
}

}  // namespace waggle
