// The usage reports of `hub_sdk::client`.
#include "net/hub/sdk_client.hpp"
#include "net/hub/sdk_usage_plan.hpp"

namespace waggle::hub_sdk {
namespace {

/// The error to report for several calls. A rejection wins, because it needs an operator.
void keep_worst(result<void>& worst, const result<void>& next) {
  if (!next && (worst || (next.error().code == ec::forbidden && worst.error().code != ec::forbidden))) worst = next;
}

result<void> accepted(const result<int>& status, std::string_view what) {
  if (!status) return status.error();
  if (is_success(*status)) return {};
  return rejection(what, *status);
}

}  // namespace

client::reply<void> client::register_new(const hub_totals& totals, const hub_api::totals_source& source,
                                         collection_list& listed) {
  result<void> worst;
  const auto names = unregistered_names(totals, listed.collections);
  if (names.empty()) co_return worst;
  const auto dimensions = co_await source.dimensions();
  if (!dimensions) co_return dimensions.error();
  // The SDK cannot list projects. Vectorizer, too, sends the user's ID for one.
  const uuid project = listed.collections.empty() ? totals.user.bytes : listed.collections.front().project;
  result<void> refused;
  for (const auto& name : names) {
    const auto dimension = dimensions->find(name);
    if (dimension == dimensions->end()) continue;  // deleted since the report began
    if (!source.is_current()) co_return failure(ec::conflict);
    uuid id{};
    hub_call how;
    how.item = to_string(totals.user) + name;
    how.repeatable = false;
    auto creating = send(via_.registry, create_collection(totals.user, project, name, dimension->second),
                         into(id, read_created), std::move(how));
    const auto status = co_await std::move(creating);
    if (!status || *status != status_conflict) keep_worst(status ? refused : worst, accepted(status, "a collection"));
    if (status && *status == status_over_quota) break;
  }
  // The list also has the records of attempts whose response was lost.
  auto relisting = list(via_.report, totals.user);
  auto relisted = co_await std::move(relisting);
  if (!relisted) co_return relisted.error();
  listed = std::move(*relisted);
  if (unregistered_names(totals, listed.collections).empty()) co_return result<void>();
  // A refused collection is billed under another record, if there is one.
  if (listed.collections.empty() && totals.all != vector_totals{}) keep_worst(worst, refused);
  co_return worst;
}

client::reply<void> client::report_vectors(const hub_totals& totals, const hub_api::totals_source& source) {
  const bool holds_nothing = totals.all == vector_totals{};
  auto listing = list(via_.report, totals.user);
  auto listed = co_await std::move(listing);
  if (!listed && listed.error().code == ec::tenant_not_found && holds_nothing) co_return result<void>();
  if (!listed) co_return listed.error();
  auto worst = co_await register_new(totals, source, *listed);
  if (worst && listed->collections.empty() && !holds_nothing)
    co_return failure(ec::forbidden, "HiveHub has no collection to bill the user's storage under");
  const auto updates = plan_usage(totals, listed->collections);
  for (const auto& update : updates) {
    if (!source.is_current()) co_return failure(ec::conflict);
    bool taken = false;
    auto sending =
        send(via_.report, update_usage(update.collection, update.totals), into(taken, read_success), hub_call());
    const auto status = co_await std::move(sending);
    if (!status) keep_worst(worst, status.error());
    if (status && !taken) keep_worst(worst, rejection("a collection's usage", *status));
  }
  co_return worst;
}

client::reply<graph_totals> client::graph_held(tenant_id user) {
  graph_totals held;
  hub_call how;
  how.may_be_denied = true;
  auto sending = send(via_.graph, get_database(user), into(held, read_graph_usage), std::move(how));
  const auto status = co_await std::move(sending);
  if (status && *status == status_not_found) co_return held;
  if (const auto read = accepted(status, "the request for the graph's usage"); !read) co_return read.error();
  co_return held;
}

client::reply<void> client::put_graph(tenant_id user, graph_totals figures, bool repeatable) {
  hub_call how;
  how.may_be_denied = true;
  how.repeatable = repeatable;
  const auto ignore_body = [](std::string_view) { return result<void>(); };
  auto sending = send(via_.graph, update_graph_usage(user, figures), ignore_body, std::move(how));
  const auto status = co_await std::move(sending);
  co_return accepted(status, "the graph's usage");
}

client::reply<void> client::report_graph(tenant_id user, const graph_totals& wanted,
                                         const hub_api::totals_source& source) {
  constexpr graph_meanings all_totals{usage_meaning::totals, usage_meaning::totals};
  // An update that turns out to have replaced a total with an increment is followed by another.
  for (auto known = graph_meanings_.load(); known != all_totals;) {
    const auto before = co_await graph_held(user);
    if (!before) co_return before.error();
    if (!source.is_current()) co_return failure(ec::conflict);
    const auto update = graph_update(wanted, *before, known);
    const auto sent = co_await put_graph(user, update, false);
    if (!sent || (before->nodes == 0 && before->bytes == 0)) co_return sent;
    const auto after = co_await graph_held(user);
    if (!after) co_return after.error();
    const auto learned = learn_meanings(known, *before, update, *after);
    if (!learned) co_return failure(ec::hub_unavailable, "HiveHub does not show the graph's usage as sent");
    graph_meanings_ = *learned;
    const bool was_replaced =
        *learned == all_totals || (learned->bytes == usage_meaning::totals && known.bytes != learned->bytes);
    if (!was_replaced) co_return sent;
    known = *learned;
  }
  if (!source.is_current()) co_return failure(ec::conflict);
  co_return co_await put_graph(user, wanted, true);
}

client::reply<void> client::report(const hub_totals& totals, const hub_api::totals_source& source) {
  auto worst = co_await report_vectors(totals, source);
  if (!totals.graph || (!worst && worst.error().code == ec::tenant_not_found)) co_return worst;
  const auto graph = co_await report_graph(totals.user, *totals.graph, source);
  // HiveHub may have no database for a graph that is gone, or keep it from this service key.
  const bool nothing_to_bill = !graph && graph.error().code == ec::forbidden && totals.graph->bytes == 0;
  if (!nothing_to_bill) keep_worst(worst, graph);
  co_return worst;
}

}  // namespace waggle::hub_sdk
