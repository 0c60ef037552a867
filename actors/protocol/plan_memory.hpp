#pragma once
// Where HiveHub's client leaves what each fresh answer says about a user's plan. Any thread; nothing blocks.
#include <string_view>

#include "actors/protocol/hub_quota.hpp"
#include "base/ids.hpp"

namespace waggle {

class plan_memory {
 public:
  /// An empty name: the user has no plan.
  virtual void note_plan(const tenant_id& user, std::string_view name) = 0;
  /// Notes which limits HiveHub sets itself.
  virtual void note_limits(const tenant_id& user, const hub_quota& said) = 0;
  /// Whether the configuration has any plan.
  virtual bool has_plans() const = 0;

 protected:
  ~plan_memory() = default;
};

}  // namespace waggle
