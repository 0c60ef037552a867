#pragma once
// From a decoded HTTP request to an answer. One ordered list of steps (contract auth.md §11; what standalone mode has):
//   identity → its tenant's addresses → suspended → route → class and function → rate limit → monthly usage → concurrency → body → memory → handler
//   (validation, look-up, quotas, execute) → usage → error body → audit of changes → metrics → log → HiveHub's log
//   → the answer leaves → audit of the rest
// Up to the body the head decides: nobody's bytes are held before it is known whose they are. An unknown path is told
// from a known one only after the identity is known. A request in another encoding has its names in its body, which is
// therefore read and decoded right after class and function.
// Owned by the node; called on the connections' threads.
#include <array>
#include <atomic>
#include <vector>

#include "actors/client/database.hpp"
#include "actors/metering/work_metrics.hpp"
#include "actors/protocol/write_concern.hpp"
#include "config/settings.hpp"
#include "metrics/metrics.hpp"
#include "net/http/types.hpp"
#include "net/identity/authenticator.hpp"
#include "net/identity/gateway_rights.hpp"
#include "net/identity/scrape_token.hpp"
#include "net/rest/audit_trail.hpp"
#include "net/rest/encoded_request.hpp"
#include "net/rest/front_metrics.hpp"
#include "net/rest/node_state.hpp"
#include "net/rest/request_budget.hpp"
#include "net/rest/route_caller.hpp"
#include "net/rest/routes.hpp"
#include "net/rest/tenant_services.hpp"

namespace waggle {
class request_forwarder;
}  // namespace waggle

namespace waggle::rest {

class pipeline final : public http_handler, public codec_handler, public route_caller {
 public:
  /// `table`: complete. `audit`: none in standalone mode. `forwarder`: none on a single node.
  pipeline(route_table table, std::vector<std::string_view> tool_functions, database& db, authenticator& door, const settings& config,
           metric_registry& metrics, const node_state& node, tenant_services& tenants, audit_trail* audit, bool has_local_users, request_forwarder* forwarder, memory_budget& memory);
  const route_table& table() const override { return table_; }
  boost::asio::awaitable<http_response> handle(http_request& request) override { return serve(request, nullptr); }
  boost::asio::awaitable<http_response> handle_encoded(http_request& request, request_codec& codec) override;
  void answered_by_server(const http_request& request, int status, ec why) override;
  void discard(std::string body) override;
  boost::asio::awaitable<result<void>> run_part(handler_context& outer, const operation_call& call,
                                                const operation_body& body) override;
  boost::asio::awaitable<void> refused(handler_context& outer, const route& to, ec why, std::string_view collection) override;
  boost::asio::awaitable<result<void>> count_another(handler_context& outer) override;
  boost::asio::awaitable<result<principal_ptr>> who_now(handler_context& outer) override;
  boost::asio::awaitable<result<void>> recheck_credential(http_request& request) override;
  std::function<boost::asio::awaitable<bool>()> revocation_check(handler_context& outer) override;
  void tell_tenant(const handler_context& outer, http_response& head) const override;
  result<void> admit(const principal& who, const route& to) const override;
  result<void> raise_class(handler_context& c, char permission_class) const override;
  front_metrics& counted() override { return fronts_; }

 private:
  tenant_services& accounting() override { return tenants_; }
  /// Counts of one route; cells are looked up once per status.
  struct route_metrics {
    std::array<std::atomic<counter_cell*>, 600> by_status{};
    histogram_cell* seconds = nullptr;
    work_kind work = work_kind::none;
    endpoint_labels labels;
  };
  /// What is counted of a request besides its answer.
  struct request_outcome {
    ec code = ec::internal_error;  ///< why it failed, if it did
    principal_ptr who;             ///< none when nobody was identified
    request_scope::observations seen;
    write_intent intent;
    rate_verdict rate;
    quota_limits limits;
    std::optional<tenant_id> billed;  ///< whose request it counts as
    std::size_t body_bytes = 0;
    std::optional<std::int64_t> staleness_ms;  ///< of what was read, in a cluster
    bool was_in_doubt = false;  ///< this node did not know then who may come in, and does now: identify anew
    bool elsewhere = false;  ///< another node has answered, counted and recorded it
  };
  // `encoded` is null for a request in JSON.
  boost::asio::awaitable<http_response> serve(http_request& request, encoded_request* encoded);
  boost::asio::awaitable<http_response> answer_route(http_request& request, encoded_request* encoded, route_match& match,
                                                     request_outcome& outcome);
  boost::asio::awaitable<http_response> answer_once(http_request& request, encoded_request* encoded, route_match& match, request_outcome& outcome);
  boost::asio::awaitable<result<http_response>> answer_as(principal_ptr who, http_request& request, encoded_request* encoded,
                                                          route_match& match, request_outcome& outcome);
  boost::asio::awaitable<result<principal_ptr>> identify(http_request& request, principal_ptr& shown) const;
  /// `functions`: those that are no route's.
  gateway_rights rights_of_gateway(std::vector<std::string_view> functions) const;
  result<principal_ptr> narrow(const principal_ptr& who, const http_request& request) const;
  bool is_open(const route_match& match) const;
  bool is_billed(const principal& who, const route& to) const;
  std::optional<rate_limits> rates_of(const principal& who) const;
  boost::asio::awaitable<tenant_limits> limits_of(const tenant_id& tenant, const http_request& request);
  /// Counts and logs what was decided about the tenant's growth.
  void note_quotas(const tenant_id& tenant, const quota_decisions& decided, limits_origin limits) const;
  void tell_tenant(const request_outcome& outcome, http_response& response) const;
  /// NO_QUORUM when there are not so many nodes.
  result<write_concern> copies_wanted(const route& to, const http_request& request, const tenant_id& about) const;
  boost::asio::awaitable<write_concern> with_factor(request_scope& scope, write_concern wanted);
  /// `limits`: of the tenant, if its work is counted.
  boost::asio::awaitable<result<http_response>> run(const route& to, handler_context& context, write_concern copies, const tenant_limits* limits,
                                                    request_outcome& outcome, request_codec* server = nullptr);
  boost::asio::awaitable<result<void>> admit_part(handler_context& outer, const operation_call& call, http_request& head,
                                                  const route_match& match, request_outcome& outcome);
  /// Of a route that another one has called, or was about to.
  boost::asio::awaitable<result<void>> record_call(const http_request& request, const route_match& match, const request_outcome& outcome, int status);
  /// The match with the class that the request turned out to need. It may point to `raised`.
  static const route_match& as_it_ran(const route_match& match, const request_outcome& outcome, std::unique_ptr<std::pair<route, route_match>>& raised);
  /// Has the request's first log entry carry its audit intent.
  void journal_writes(request_scope& scope, const route_match& match, request_outcome& outcome) const;
  /// None: it gets no record.
  std::optional<audited_request> to_record(const http_request& request, const route_match& match, const request_outcome& outcome, int status) const;
  http_response refuse(const failure& why, const http_request& request, const route_match& match,
                       request_outcome& outcome) const;
  void tell_hub(const http_request& request, const route_match& match, int status, const request_outcome& outcome) const;
  void count(const route_match& match, const http_request& request, int status, const request_outcome& outcome);

  const route_table table_;
  database& db_;
  authenticator& door_;
  const settings& config_;
  const request_settings request_config_{config_};
  metric_registry& metrics_;
  const node_state& node_;
  tenant_services& tenants_;
  audit_trail* const audit_;
  const ops::admission admission_;
  const gateway_rights gateway_;
  request_forwarder* const forwarder_;
  const scrape_token scrape_token_;
  metric_family& requests_;
  metric_family& errors_;
  gauge_cell& in_flight_;
  histogram_cell* quota_seconds_ = nullptr;  ///< none outside cluster mode
  metric_family& rejected_;
  metric_family& functions_denied_;
  work_metrics work_;
  front_metrics fronts_;
  request_budget budget_;
  std::vector<route_metrics> by_route_;  ///< one per route, then one for what matched none
  const std::shared_ptr<char> discarding_ = std::make_shared<char>();  ///< shared with each body that waits to be freed
};

}  // namespace waggle::rest
