#include "actors/client/tenant_grants.hpp"

#include "actors/runtime/ask.hpp"

namespace waggle {

boost::asio::awaitable<result<tenant_context>> tenant_grants::grant(tenant_id tenant) const {
  return ask<tenant_context>(rt_, directory_, grant_tenant{tenant}, limits::ask_deadline_ms_max);
}

}  // namespace waggle
