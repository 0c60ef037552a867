#include "net/hub/sdk_client.hpp"

#include <algorithm>

#include "base/log.hpp"
#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_usage_plan.hpp"

namespace waggle::hub_sdk {
namespace {

constexpr int status_not_found = 404, status_conflict = 409, status_over_quota = 429;

bool is_success(int status) { return status / 100 == 2; }

/// A body reader that stores `parse(body, arguments...)` in `out`.
template <class T, class Parse, class... Arguments>
auto into(T& out, Parse parse, Arguments... arguments) {
  return [&out, parse, arguments...](std::string_view body) -> result<void> {
    auto parsed = parse(body, arguments...);
    if (!parsed) return parsed.error();
    out = std::move(*parsed);
    return {};
  };
}

result<std::optional<growth_opinion>> read_opinion(std::string_view body) { return read_check_quota_answer(200, body); }
result<void> ignore_body(std::string_view /*body*/) { return {}; }

failure unavailable(int status) {
  failure f(ec::hub_unavailable);
  f.log_text = "HiveHub answered status " + std::to_string(status);
  return f;
}

void log_rejection(std::string_view call, const tenant_id& user, int status) {
  log_event(log_level::warn, "usage", "HiveHub rejected a call; the next usage report repeats it",
            {{"call", call}, {"tenant", to_string(user)}, {"status", status}});
}

}  // namespace

client::client(std::string api_url, const channels& via) : api_url_(std::move(api_url)), via_(via) {
  while (api_url_.ends_with('/')) api_url_.pop_back();
}

client::reply<int> client::send(hub_line& line, request what, body_reader read, std::string trace) {
  auto url = parse_http_url(api_url_ + what.target);
  if (!url) co_return url.error();
  http_client_request call;
  call.method = what.method;
  call.url = std::move(*url);
  call.body = std::move(what.body);
  int status = 0;
  hub_line::reader take = [&status, read = std::move(read)](const http_client_reply& response) {
    status = response.status;
    return is_success(status) ? read(response.body) : result<void>();
  };
  const auto called = co_await line.call(std::move(call), std::move(take), std::move(trace));
  if (!called) co_return called.error();
  co_return status;
}

client::reply<collection_list> client::list(hub_line& line, tenant_id user, std::string trace) {
  collection_list listed;
  auto sending = send(line, list_collections(user), into(listed, read_collections, user), std::move(trace));
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  if (*status == status_not_found) co_return failure(ec::tenant_not_found, "HiveHub does not know the user");
  if (*status == status_over_quota) co_return unavailable(*status);
  if (!is_success(*status)) co_return failure(ec::forbidden, "HiveHub refuses to list the user's collections");
  co_return listed;
}

client::reply<bool> client::user_exists(tenant_id user, const std::string& trace) {
  auto listing = list(via_.user, user, trace);
  const auto listed = co_await std::move(listing);
  if (listed || listed.error().code == ec::tenant_not_found) co_return listed.has_value();
  // The SDK takes a 403 for a problem with the service key, so it is no verdict on the user.
  co_return listed.error().code == ec::forbidden ? failure(ec::hub_unavailable) : listed.error();
}

client::reply<said_limit> client::vector_limit(tenant_id user, const collection_list& listed,
                                               const std::string& trace) {
  if (!listed.collections.empty()) {
    said_limit limit;
    auto validating = send(via_.quota, validate_collection(listed.collections.front().id, user),
                           into(limit, read_vector_limit, user), trace);
    const auto status = co_await std::move(validating);
    if (!status) co_return status.error();
    if (limit.said) co_return limit;
  }
  // Without a registered collection, only the quota check reveals the limit.
  std::optional<growth_opinion> opinion;
  auto checking = send(via_.quota, check_quota(user, "insert", 0), into(opinion, read_opinion), trace);
  const auto status = co_await std::move(checking);
  if (!status) co_return status.error();
  if (*status == status_over_quota) co_return unavailable(*status);
  co_return opinion && opinion->limit ? said_limit{true, opinion->limit} : said_limit{};
}

client::reply<hub_quota> client::quota(tenant_id user, const std::string& trace) {
  hub_quota limits;
  auto listing = list(via_.quota, user, trace);
  const auto listed = co_await std::move(listing);
  if (!listed && listed.error().code == ec::tenant_not_found) co_return limits;
  if (!listed) co_return listed.error();
  limits.collections = {true, listed->limit};
  const auto vectors = co_await vector_limit(user, *listed, trace);
  if (!vectors) co_return vectors.error();
  limits.points = *vectors;

  graph_totals graph;
  auto sending = send(via_.quota, get_database(user), into(graph, read_graph_limits), trace);
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  if (*status == status_over_quota) co_return unavailable(*status);
  // The user may have no graph database, and the service key may be for vectors only.
  if (!is_success(*status)) co_return limits;
  limits.nodes = {true, graph.nodes};
  limits.relationships = {true, graph.relationships};
  limits.graph_bytes = {true, graph.bytes};
  co_return limits;
}

client::reply<std::optional<growth_opinion>> client::may_grow(tenant_id user, std::string_view operation,
                                                              std::uint64_t size, const std::string& trace) {
  std::optional<growth_opinion> opinion;
  auto sending = send(via_.check, check_quota(user, operation, size), into(opinion, read_opinion), trace);
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  if (*status == status_over_quota) opinion.emplace().allowed = false;
  co_return opinion;
}

client::reply<collection_list> client::register_new(const hub_totals& totals, const hub_api::totals_source& source) {
  auto listing = list(via_.report, totals.user);
  auto listed = co_await std::move(listing);
  if (!listed) co_return listed;
  const auto names = unregistered_names(totals, listed->collections);
  if (names.empty()) co_return listed;
  const auto dimensions = co_await source.dimensions();
  if (!dimensions) co_return dimensions.error();
  // The SDK cannot list projects. Vectorizer, too, sends the user's ID for one.
  const uuid project = listed->collections.empty() ? totals.user.bytes : listed->collections.front().project;
  for (const auto& name : names) {
    const auto dimension = dimensions->find(name);
    if (dimension == dimensions->end()) continue;  // deleted since the report began
    if (!source.is_current()) co_return failure(ec::conflict);
    uuid id{};
    auto creating =
        send(via_.registry, create_collection(totals.user, project, name, dimension->second), into(id, read_created));
    const auto status = co_await std::move(creating);
    if (!status) co_return status.error();
    if (!is_success(*status) && *status != status_conflict) log_rejection("create_collection", totals.user, *status);
    if (*status == status_over_quota) break;
  }
  // The list also has the records of attempts whose response was lost.
  auto relisting = list(via_.report, totals.user);
  co_return co_await std::move(relisting);
}

client::reply<bool> client::report_graph(tenant_id user, const graph_totals& graph) {
  auto sending = send(via_.report, update_graph_usage(user, graph), ignore_body);
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  // Later reports omit a deleted graph, so this one has to arrive.
  if (*status == status_over_quota && graph.bytes == 0) co_return unavailable(*status);
  if (!is_success(*status)) log_rejection("update_graph_usage", user, *status);
  co_return is_success(*status);
}

client::reply<bool> client::report(const hub_totals& totals, const hub_api::totals_source& source) {
  const auto listed = co_await register_new(totals, source);
  if (!listed && listed.error().code != ec::tenant_not_found) co_return listed.error();
  if (!listed) {
    log_rejection("list_collections", totals.user, status_not_found);
    co_return false;
  }
  bool complete = !listed->collections.empty() || totals.all == vector_totals{};
  const auto updates = plan_usage(totals, listed->collections);
  for (const auto& update : updates) {
    if (!source.is_current()) co_return failure(ec::conflict);
    bool accepted = false;
    auto sending = send(via_.report, update_usage(update.collection, update.totals), into(accepted, read_success));
    const auto status = co_await std::move(sending);
    if (!status) co_return status.error();
    if (!accepted) log_rejection("update_usage", totals.user, *status);
    complete = complete && accepted;
  }
  if (!totals.graph) co_return complete;
  if (!source.is_current()) co_return failure(ec::conflict);
  const auto accepted = co_await report_graph(totals.user, *totals.graph);
  if (!accepted) co_return accepted.error();
  co_return complete && *accepted;
}

}  // namespace waggle::hub_sdk
