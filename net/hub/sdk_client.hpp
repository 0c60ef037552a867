#pragma once
// The call sequences of hub.protocol: sdk. A call that fails spoils no other. `hub_client` owns it and caches its
// results. Any thread.
#include "actors/protocol/hub_api.hpp"
#include "actors/protocol/hub_memory.hpp"
#include "net/hub/hub_line.hpp"
#include "net/hub/sdk_graph_usage.hpp"
#include "net/hub/sdk_increments.hpp"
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
  /// Before any call but `user_exists`.
  void remember_in(hub_memory& memory) { memory_ = &memory; }
  void note_project(const tenant_id& user, const uuid& project) { memory_->note_project(user, project); }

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
  struct quota_verdict {
    int status = 0;
    std::optional<growth_opinion> opinion;
  };
  /// A report of vectors in progress.
  struct vector_report {
    const hub_totals& totals;
    const hub_api::totals_source& source;
    record_claims claims;
    std::vector<registration> own;  ///< this database's records, as last listed
  };

  using body_reader = std::function<result<void>(std::string_view)>;
  /// Returns the status: 2xx, whose body `read` has accepted, or a rejection.
  reply<int> send(hub_line& line, request what, body_reader read, hub_call how);
  /// The same for a call that changes something at HiveHub, which `source` is told of.
  reply<int> send_change(const hub_api::totals_source& source, hub_line& line, request what, body_reader read,
                         hub_call how);
  /// TENANT_NOT_FOUND for an unknown user.
  reply<collection_list> list(hub_line& line, tenant_id user, std::string trace = {});
  /// Names the user or one of its projects, whichever HiveHub takes.
  reply<quota_verdict> ask_quota(hub_line& line, tenant_id user, std::string_view operation, std::uint64_t size,
                                 hub_call how);
  /// None if HiveHub names no limit.
  reply<std::optional<vector_allowance>> allowance(tenant_id user, const collection_list& listed,
                                                   const std::string& trace);
  boost::asio::awaitable<void> observe_scope(tenant_id user, const collection_list& listed, std::uint64_t current,
                                             const std::string& trace);
  /// Tries the projects in turn, and moves the one that HiveHub takes to the front. Returns the last status.
  reply<int> register_one(const vector_report& report, std::vector<uuid>& projects, const std::string& name,
                          std::uint32_t dimension);
  /// Registers every new collection that HiveHub accepts, and updates `report.own`.
  reply<void> register_new(vector_report& report, collection_list listed);
  reply<void> put_usage(const vector_report& report, uuid collection, vector_totals figures, bool repeatable);
  reply<void> put_totals(vector_report& report);
  /// `probe`: some record that holds vectors is sent an increment, if only zero. `taken` gets the last such one.
  reply<void> put_increments(vector_report& report, bool probe, increment& taken);
  /// Sends totals or increments, and finds out which if that is unknown.
  reply<void> put_vectors(vector_report& report);
  reply<void> report_vectors(const hub_totals& totals, const hub_api::totals_source& source);
  /// Zero if HiveHub has no graph database for the user.
  reply<graph_totals> graph_held(tenant_id user);
  reply<void> put_graph(tenant_id user, graph_totals figures, bool repeatable, const hub_api::totals_source& source);
  reply<void> report_graph(tenant_id user, const graph_totals& wanted, const hub_api::totals_source& source);

  std::string api_url_;
  const channels via_;
  hub_memory* memory_ = nullptr;
  std::atomic<bool> quota_needs_project_{false};
  std::atomic<graph_meanings> graph_meanings_{graph_meanings{}};
};

}  // namespace waggle::hub_sdk
