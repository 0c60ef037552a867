#pragma once
// The call sequences of hub.protocol: sdk. Stateless: `hub_client` owns it and caches its results. Any thread.
#include "actors/protocol/hub_api.hpp"
#include "net/hub/hub_line.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle::hub_sdk {

class client {
 public:
  template <class T>
  using reply = hub_api::reply<T>;
  /// Each purpose has its own circuit breaker and metrics.
  struct channels {
    hub_line &user, &quota, &check, &report, &registry;
  };

  client(std::string api_url, const channels& via);

  reply<bool> user_exists(tenant_id user, const std::string& trace);
  /// Up to four calls. An unknown user gets no limits.
  reply<hub_quota> quota(tenant_id user, const std::string& trace);
  /// None if HiveHub gives no verdict.
  reply<std::optional<growth_opinion>> may_grow(tenant_id user, std::string_view operation, std::uint64_t size,
                                                const std::string& trace);
  /// False if HiveHub rejected a part. That is no error, since retrying these totals would hold back newer ones.
  reply<bool> report(const hub_totals& totals, const hub_api::totals_source& source);

 private:
  using body_reader = std::function<result<void>(std::string_view)>;
  /// Returns the status: 2xx, whose body `read` has accepted, or a rejection.
  reply<int> send(hub_line& line, request what, body_reader read, std::string trace = {});
  /// TENANT_NOT_FOUND for an unknown user.
  reply<collection_list> list(hub_line& line, tenant_id user, std::string trace = {});
  reply<said_limit> vector_limit(tenant_id user, const collection_list& listed, const std::string& trace);
  /// The user's records, after registering every new collection that HiveHub accepts.
  reply<collection_list> register_new(const hub_totals& totals, const hub_api::totals_source& source);
  reply<bool> report_graph(tenant_id user, const graph_totals& graph);

  std::string api_url_;
  const channels via_;
};

}  // namespace waggle::hub_sdk
