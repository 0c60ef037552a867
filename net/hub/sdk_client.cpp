#include "net/hub/sdk_client.hpp"

#include "net/hub/hub_wire.hpp"
#include "net/hub/sdk_vector_limit.hpp"

namespace waggle::hub_sdk {
namespace {

result<std::optional<growth_opinion>> read_opinion(std::string_view body) { return read_check_quota_answer(200, body); }

failure unavailable(int status) {
  failure f(ec::hub_unavailable);
  f.log_text = "HiveHub answered status " + std::to_string(status);
  return f;
}

hub_call traced(std::string trace, std::string item = {}) { return {std::move(item), std::move(trace)}; }

}  // namespace

client::client(std::string api_url, const channels& via) : api_url_(std::move(api_url)), via_(via) {
  while (api_url_.ends_with('/')) api_url_.pop_back();
}

client::reply<int> client::send(hub_line& line, request what, body_reader read, hub_call how) {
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
  how.reads_rejections = true;
  how.protocol = hub_protocol::sdk;
  const auto called = co_await line.call(std::move(call), std::move(take), std::move(how));
  if (!called) co_return called.error();
  co_return status;
}

client::reply<collection_list> client::list(hub_line& line, tenant_id user, std::string trace) {
  collection_list listed;
  auto sending = send(line, list_collections(user), into(listed, read_collections, user), traced(std::move(trace)));
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  if (*status == status_not_found) co_return failure(ec::tenant_not_found, "HiveHub does not know the user");
  if (*status == status_over_quota) co_return unavailable(*status);
  if (!is_success(*status)) co_return rejection("the request for the user's collections", *status);
  co_return listed;
}

client::reply<bool> client::user_exists(tenant_id user, const std::string& trace) {
  auto listing = list(via_.user, user, trace);
  const auto listed = co_await std::move(listing);
  if (listed || listed.error().code == ec::tenant_not_found) co_return listed.has_value();
  // The SDK takes a 403 for a problem with the service key, so it is no verdict on the user.
  co_return listed.error().code == ec::forbidden ? failure(ec::hub_unavailable) : listed.error();
}

client::reply<client::quota_verdict> client::ask_quota(hub_line& line, tenant_id user, std::string_view operation,
                                                       std::uint64_t size, hub_call how) {
  quota_verdict verdict;
  const bool project_first = quota_needs_project_;
  for (int turn = 0; turn < 2; ++turn) {
    const bool by_project = project_first == (turn == 0);
    // Vectorizer sends the user's ID for the project.
    result<std::vector<uuid>> ids = std::vector<uuid>(1, user.bytes);
    if (by_project) ids = co_await memory_->projects(user);
    if (!ids) co_return ids.error();
    for (const auto& id : *ids) {
      auto sending = send(line, check_quota(id, operation, size), into(verdict.opinion, read_opinion), how);
      const auto status = co_await std::move(sending);
      if (!status) co_return status.error();
      verdict.status = *status;
      if (may_reject_project(*status)) continue;
      quota_needs_project_ = by_project;
      co_return verdict;
    }
  }
  co_return verdict;
}

boost::asio::awaitable<void> client::observe_scope(tenant_id user, const collection_list& listed, std::uint64_t current,
                                                   const std::string& trace) {
  const auto shown = scope_shown(listed, current);
  if (shown == limit_scope::unknown) co_return;
  if (const auto known = co_await memory_->meanings(); known.vector_limit == shown) co_return;
  // A report between the list and the validation can make either look like the other.
  auto listing = list(via_.quota, user, trace);
  const auto again = co_await std::move(listing);
  if (again && again->collections == listed.collections) memory_->learn(shown);
}

client::reply<std::optional<vector_allowance>> client::allowance(tenant_id user, const collection_list& listed,
                                                                 const std::string& trace) {
  std::optional<vector_allowance> allowed;
  if (!listed.collections.empty()) {
    const auto& record = telling_record(listed);
    if (record.project != user.bytes) {
      const auto projects = co_await memory_->projects(user);
      if (projects && projects->empty()) memory_->note_project(user, record.project);
    }
    auto validating =
        send(via_.quota, validate_collection(record.id, user), into(allowed, read_allowance, user), traced(trace));
    const auto status = co_await std::move(validating);
    if (status && allowed) {
      co_await observe_scope(user, listed, allowed->current, trace);
      co_return allowed;
    }
  }
  // Without an answer about a collection, only the quota check reveals the limit.
  auto checking = ask_quota(via_.quota, user, "insert", 0, traced(trace, to_string(user)));
  const auto verdict = co_await std::move(checking);
  if (!verdict) co_return verdict.error();
  if (verdict->status == status_over_quota) co_return unavailable(verdict->status);
  if (verdict->opinion && verdict->opinion->limit) allowed = vector_allowance{*verdict->opinion->limit};
  co_return allowed;
}

client::reply<std::optional<hub_quota>> client::vector_quota(tenant_id user, const std::optional<hub_quota>& last,
                                                             const std::string& trace) {
  auto listing = list(via_.quota, user, trace);
  const auto listed = co_await std::move(listing);
  if (!listed && listed.error().code == ec::tenant_not_found) co_return std::optional<hub_quota>();
  if (!listed) co_return listed.error();
  const auto allowed = co_await allowance(user, *listed, trace);
  // A default must not replace the limit that an earlier process has stored.
  if (!allowed && !last) co_return allowed.error();
  const auto meanings = co_await memory_->meanings();
  auto limits = last.value_or(hub_quota{});
  limits.collections = {true, listed->limit};
  limits.plan = listed->plan;
  if (allowed) limits.points = limits.collection_points = {};
  if (allowed && *allowed) set_vector_limits(limits, **allowed, *listed, meanings.vector_limit);
  co_return std::optional(limits);
}

boost::asio::awaitable<void> client::add_graph_quota(tenant_id user, hub_quota& limits, const std::string& trace) {
  graph_totals graph;
  auto how = traced(trace);
  how.may_be_denied = true;
  auto sending = send(via_.graph, get_database(user), into(graph, read_graph_limits), std::move(how));
  const auto status = co_await std::move(sending);
  if (!status || *status == status_over_quota) co_return;
  // The user may have no graph database, and the service key may be for vectors only.
  const auto limit = [said = is_success(*status)](std::uint64_t most) {
    return said ? said_limit{true, most} : said_limit{};
  };
  limits.nodes = limit(graph.nodes);
  limits.relationships = limit(graph.relationships);
  limits.graph_bytes = limit(graph.bytes);
}

client::reply<std::optional<growth_opinion>> client::may_grow(tenant_id user, std::string_view operation,
                                                              std::uint64_t size, const std::string& trace) {
  auto how = traced(trace, to_string(user));
  how.inline_only = true;
  auto verdict = co_await ask_quota(via_.check, user, operation, size, std::move(how));
  if (!verdict) co_return verdict.error();
  if (verdict->status == status_over_quota) verdict->opinion.emplace().allowed = false;
  co_return verdict->opinion;
}

}  // namespace waggle::hub_sdk
