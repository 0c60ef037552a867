#pragma once
// Where HiveHub's last word on users outlasts the cache and the process. Any thread; nothing blocks.
#include "base/ids.hpp"

namespace waggle {

class status_memory {
 public:
  virtual bool is_inactive(const tenant_id& user) const = 0;
  virtual void note(const tenant_id& user, bool active) = 0;

 protected:
  ~status_memory() = default;
};

}  // namespace waggle
