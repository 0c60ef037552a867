// The pipeline's check of a principal's rights, with what HiveHub's gateway takes away from them.
#include <string_view>
#include <utility>
#include <vector>

#include "net/rest/pipeline.hpp"
#include "storage/format_gate.hpp"

namespace waggle::rest {

gateway_rights pipeline::rights_of_gateway(std::vector<std::string_view> functions) const {
  for (const auto& to : table_.all()) functions.push_back(to.function);
  // Without local accounts there is no credential to obtain, and the routes say so themselves.
  return {function_names(std::move(functions)), config_.inbound.allow_key_creation || !config_.auth.enabled};
}

result<principal_ptr> pipeline::narrow(const principal_ptr& who, const http_request& request) const {
  auto narrowed = gateway_.narrow(who, request);
  // A leader of release 0.3.0 would ignore the headers.
  if (narrowed && *narrowed != who && forwarder_ != nullptr && !format_gate::allows(format_gate::release_0_4))
    return format_gate::not_finalized("A narrowed service request");
  return narrowed;
}

result<void> pipeline::admit(const principal& who, const route& to) const {
  if (auto may = admission_.authorize(who, to.permission, to.function); !may) return may;
  return gateway_.authorize(who, to.function);
}

}  // namespace waggle::rest
