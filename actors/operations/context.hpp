#pragma once
// What every operation takes first: one admitted call. Operations are coroutines on the caller's thread, and arguments
// that they take by reference must outlive them.
#include <functional>

#include "actors/client/database.hpp"
#include "config/request_settings.hpp"

namespace waggle {
class growth_adviser;
}

namespace waggle::ops {

template <class T>
using reply = database::reply<T>;
using reader_ptr = std::shared_ptr<const collection_reader>;
/// Serializes a result inside the job that computed it, so that the tenant is charged for the time. It may run twice.
template <class... Result>
using encoder = std::function<result<std::string>(const Result&...)>;

/// The check that admitted the call. Operations come back to it for decisions that depend on the data.
class gate {
 public:
  virtual result<void> authorize(const principal& who, char permission_class, std::string_view function) const = 0;
  /// Null without hub.use_check_quota.
  virtual growth_adviser* adviser() const = 0;

 protected:
  ~gate() = default;
};

struct context {
  call_context& scope;
  database& db;
  const request_settings& config;
  principal_ptr who;  ///< null where nobody has to be authenticated
  const gate& checks;
};

}  // namespace waggle::ops
