#include "actors/cluster/upgrade_registry.hpp"

#include <algorithm>
#include <string>
#include <utility>

#include "base/log.hpp"
#include "storage/format_gate.hpp"

namespace waggle {

upgrade_registry::upgrade_registry(std::filesystem::path data_dir, std::int64_t now_ms)
    : data_dir_(std::move(data_dir)),
      saved_(load_format_version(data_dir_)),
      upgraded_ms_(saved_.program == format_gate::newest ? saved_.upgraded_ms : now_ms) {}

result<void> upgrade_registry::check_supported() {
  const std::uint32_t active = format_gate::active_version();
  if (active <= format_gate::newest) return {};
  return failure(ec::conflict, "A later release has finalized this data at protocol version " + std::to_string(active) +
                                   ", and this one supports " + std::to_string(format_gate::newest) +
                                   "; install that release again, or restore a backup");
}

bool upgrade_registry::may_be_below_floor() const {
  const std::lock_guard lock(mutex_);
  return saved_.active < format_gate::oldest;
}

void upgrade_registry::follow_cluster() {
  const std::lock_guard lock(mutex_);
  if (saved_.program == 0) format_gate::active_version() = format_gate::oldest;
}

void upgrade_registry::take(const std::vector<record_change>& changes) {
  for (const auto& change : changes) {
    if (change.space != upgrade_space || change.key != upgrade_key || !change.value) continue;
    const auto state = decode_upgrade_state(*change.value);
    if (!state) log_event(log_level::error, "upgrade", "the upgrade state cannot be read; the upgrade is held");
    const std::lock_guard lock(mutex_);
    if (change.version < current_.version) continue;
    current_ = {state ? *state : upgrade_state{.held = true}, change.version};
    if (format_gate::allows(current_.state.active)) continue;
    format_gate::active_version() = current_.state.active;
    log_event(log_level::info, "upgrade", "the upgrade is finalized", {{"active_protocol", current_.state.active}});
  }
}

format_version upgrade_registry::to_save() const {
  return {format_gate::active_version(), format_gate::newest, upgraded_ms_};
}

bool upgrade_registry::is_saved() const {
  const std::lock_guard lock(mutex_);
  return saved_ == to_save();
}

void upgrade_registry::save() {
  if (is_saved()) return;
  const auto version = to_save();
  const auto written = save_format_version(data_dir_, version);
  const std::lock_guard lock(mutex_);
  if (written)
    saved_ = version;
  else if (!std::exchange(has_warned_, true))
    log_event(log_level::warn, "upgrade", "the format version cannot be saved", {{"why", written.error().log_text}});
}

upgrade_registry::entry upgrade_registry::current() const {
  const std::lock_guard lock(mutex_);
  return current_;
}

}  // namespace waggle
