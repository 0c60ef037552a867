#pragma once
// A protection that is configured is in force: its settings need its switch, and an allowlist denies all others. Pure.
#include <map>
#include <string>
#include <string_view>
#include <vector>

#include "config/config.hpp"

namespace waggle {

/// Values for those keys that no source has set, by canonical path. None without `security.ip.global_allowlist`.
std::map<std::string_view, config_value> allowlist_defaults(const config& merged);

struct idle_setting {
  std::string path;
  std::string_view needs;  ///< what would put it in force
};
/// The settings of protections that are switched off.
std::vector<idle_setting> settings_without_switch(const config& merged);

}  // namespace waggle
