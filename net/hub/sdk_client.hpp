#pragma once
// The call sequences of hub.protocol: sdk. A call that fails spoils no other. `hub_client` owns it and caches its
// results. Any thread.
#include "actors/protocol/hub_api.hpp"
#include "net/hub/hub_line.hpp"
#include "net/hub/sdk_graph_usage.hpp"
#include "net/hub/sdk_wire.hpp"

namespace waggle::hub_sdk {

class client {
 public:
  template <class T>
  using reply = hub_api::reply<T>;
  /// Each purpose has its own circuit breakers and metrics.
  struct channels {
    hub_line &user, &quota, &check, &report, &registry, &graph;
  };

  client(std::string api_url, const channels& via);

  reply<bool> user_exists(tenant_id user, const std::string& trace);
  /// The limits on collections and vectors; none for an unknown user. `last` stands in for those that do not arrive.
  reply<std::optional<hub_quota>> vector_quota(tenant_id user, const std::optional<hub_quota>& last,
                                               const std::string& trace);
  /// Leaves `limits` as they are if HiveHub does not answer.
  boost::asio::awaitable<void> add_graph_quota(tenant_id user, hub_quota& limits, const std::string& trace);
  /// None if HiveHub gives no verdict.
  reply<std::optional<growth_opinion>> may_grow(tenant_id user, std::string_view operation, std::uint64_t size,
                                                const std::string& trace);
  /// Sends every part that it can. The errors are those of `hub_api::report_usage`.
  reply<void> report(const hub_totals& totals, const hub_api::totals_source& source);

 private:
  using body_reader = std::function<result<void>(std::string_view)>;
  /// Returns the status: 2xx, whose body `read` has accepted, or a rejection.
  reply<int> send(hub_line& line, request what, body_reader read, hub_call how);
  /// TENANT_NOT_FOUND for an unknown user.
  reply<collection_list> list(hub_line& line, tenant_id user, std::string trace = {});
  reply<said_limit> vector_limit(tenant_id user, const collection_list& listed, const std::string& trace);
  /// Registers every new collection that HiveHub accepts, and updates `listed`.
  reply<void> register_new(const hub_totals& totals, const hub_api::totals_source& source, collection_list& listed);
  reply<void> report_vectors(const hub_totals& totals, const hub_api::totals_source& source);
  /// Zero if HiveHub has no graph database for the user.
  reply<graph_totals> graph_held(tenant_id user);
  reply<void> put_graph(tenant_id user, graph_totals figures, bool repeatable);
  reply<void> report_graph(tenant_id user, const graph_totals& wanted, const hub_api::totals_source& source);

  std::string api_url_;
  const channels via_;
  std::atomic<graph_meanings> graph_meanings_{graph_meanings{}};
};

}  // namespace waggle::hub_sdk
