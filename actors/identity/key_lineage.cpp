#include "actors/identity/key_lineage.hpp"

#include <algorithm>
#include <iterator>
#include <set>

namespace waggle {

std::vector<live_key_ptr> keys_created_by(const std::vector<live_key_ptr>& all, const live_key& creator) {
  std::vector<live_key_ptr> created;
  std::ranges::copy_if(all, std::back_inserter(created), [&creator](const live_key_ptr& key) {
    return key->record.user_id == creator.id && key->record.tenant == creator.record.tenant;
  });
  return created;
}

std::vector<live_key_ptr> descendants_of(const std::vector<live_key_ptr>& all, std::vector<live_key_ptr> ancestors,
                                         std::string_view stop_at) {
  std::vector<live_key_ptr> found;
  std::set<std::string_view> seen;
  while (!ancestors.empty()) {
    const auto creator = ancestors.back();
    ancestors.pop_back();
    for (const auto& key : keys_created_by(all, *creator)) {
      if (!seen.insert(key->id).second) continue;
      found.push_back(key);
      if (key->id != stop_at) ancestors.push_back(key);
    }
  }
  return found;
}

}  // namespace waggle
