#pragma once
// What a service request may do: no more than the gateway's headers allow, and it obtains no credential unless the
// configuration says so (ADR 0131). Immutable; any thread.
#include <string_view>
#include <utility>

#include "auth/function_names.hpp"
#include "auth/principal.hpp"
#include "base/error.hpp"
#include "net/http/types.hpp"

namespace waggle {

inline constexpr std::string_view permission_header = "x-hivehub-permission";
inline constexpr std::string_view functions_header = "x-hivehub-functions";

class gateway_rights {
 public:
  gateway_rights(function_names known, bool may_obtain_credentials)
      : known_(std::move(known)), may_obtain_credentials_(may_obtain_credentials) {}

  /// `who` itself if the request has neither header. 400 for a name that is unknown, and if `who` is no service:
  /// a header that was meant to narrow is never ignored.
  result<principal_ptr> narrow(principal_ptr who, const http_request& request) const;
  /// FORBIDDEN for a service and a function that creates a credential or widens one.
  result<void> authorize(const principal& who, std::string_view function) const;

 private:
  result<function_list> read_functions(std::string_view list) const;

  const function_names known_;
  const bool may_obtain_credentials_;
};

}  // namespace waggle
