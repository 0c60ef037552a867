// What a reload changes in a running configuration.
#include <map>
#include <string>

#include "config/config.hpp"
#include "config/values.hpp"

namespace waggle {

void config::take_reloadable(const config& fresh) {
  for (const auto& key : keys())
    if (key.spec->reload) entries_.erase(key.path);
  for (const auto& key : fresh.keys())
    if (key.spec->reload) entries_[key.path] = fresh.at(key.path);
}

config_difference compare(const config& running, const config& fresh) {
  config_difference d;
  std::map<std::string, config_value> before;
  for (const auto& key : running.keys()) before[key.path] = running.get(key.path);
  const auto judge = [&](const named_key& key, const config_value& now) {
    const auto was = before.extract(key.path);
    if (now != (was ? was.mapped() : default_value(*key.spec)))
      (key.spec->reload ? d.reloadable : d.restart_required).push_back(key.path);
  };
  for (const auto& key : fresh.keys()) judge(key, fresh.get(key.path));
  for (const auto& key : running.keys())
    if (before.contains(key.path)) judge(key, default_value(*key.spec));  // its entry is gone
  return d;
}

}  // namespace waggle
