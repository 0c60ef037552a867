// The usage reports of `hub_sdk::client`.
#include <algorithm>

#include "net/hub/sdk_claims.hpp"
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

/// After those that the cluster knows come those that HiveHub lists, and the user's ID, which Vectorizer sends.
std::vector<uuid> projects_to_try(std::vector<uuid> projects, const collection_list& listed, const tenant_id& user) {
  const auto add = [&projects](const uuid& id) {
    if (std::ranges::find(projects, id) == projects.end()) projects.push_back(id);
  };
  for (const auto& one : listed.collections) add(one.project);
  add(user.bytes);
  return projects;
}

}  // namespace

client::reply<int> client::send_change(const hub_api::totals_source& source, hub_line& line, request what,
                                       body_reader read, hub_call how) {
  auto sending = send(line, what, std::move(read), std::move(how));
  const auto status = co_await std::move(sending);
  if (source.sent) source.sent(what.method, what.target, what.body, status ? *status : 0);
  co_return status;
}

client::reply<int> client::register_one(const vector_report& report, std::vector<uuid>& projects,
                                        const std::string& name, std::uint32_t dimension) {
  const auto& user = report.totals.user;
  result<int> status = status_not_found;
  for (auto project = projects.begin(); project != projects.end(); ++project) {
    uuid id{};
    hub_call how;
    how.item = to_string(user) + name;
    how.repeatable = false;
    auto creating = send_change(report.source, via_.registry, create_collection(user, *project, name, dimension),
                                into(id, read_created), std::move(how));
    status = co_await std::move(creating);
    if (status && is_success(*status)) std::rotate(projects.begin(), project, project + 1);
    if (!status || !may_reject_project(*status)) break;
  }
  co_return status;
}

client::reply<void> client::register_new(vector_report& report, collection_list listed) {
  const auto& totals = report.totals;
  result<void> worst, refused;
  const auto names = unregistered_names(totals, listed.collections);
  if (!names.empty()) {
    const auto dimensions = co_await report.source.dimensions();
    if (!dimensions) co_return dimensions.error();
    const auto known = co_await memory_->projects(totals.user);
    if (!known) co_return known.error();
    auto projects = projects_to_try(*known, listed, totals.user);
    for (const auto& name : names) {
      const auto dimension = dimensions->find(name);
      if (dimension == dimensions->end()) continue;  // deleted since the report began
      if (!report.source.is_current()) co_return failure(ec::conflict);
      const auto status = co_await register_one(report, projects, name, dimension->second);
      auto outcome = status && *status == status_conflict ? result<void>() : accepted(status, "a collection");
      if (status && may_reject_project(*status))
        outcome = failure(ec::forbidden, outcome.error().message + "; it may need the tenant's project");
      keep_worst(status ? refused : worst, outcome);
      if (status && *status == status_over_quota) break;
    }
    // The list also has the records of attempts whose response was lost.
    auto relisting = list(via_.report, totals.user);
    auto relisted = co_await std::move(relisting);
    if (!relisted) co_return relisted.error();
    listed = std::move(*relisted);
    if (unregistered_names(totals, listed.collections).empty()) worst = {};
  }
  report.own = claim_records(totals, listed.collections, report.claims);
  // With nothing to bill, this is the only sign that a default stands in for the user's vector limit.
  if (!refused && listed.collections.empty() && totals.all == vector_totals{}) {
    hub_call how;
    how.item = to_string(totals.user);
    auto checking = ask_quota(via_.quota, totals.user, "insert", 0, std::move(how));
    const auto verdict = co_await std::move(checking);
    if (!verdict) co_return verdict.error();
    if (may_reject_project(verdict->status))
      co_return failure(ec::forbidden, rejection("the request for the vector limit", verdict->status).message +
                                           "; it may need the tenant's project");
  }
  // A refused collection is billed under another record, if there is one.
  if (!report.own.empty() || totals.all == vector_totals{}) co_return worst;
  keep_worst(worst, refused);
  co_return worst ? failure(ec::forbidden, "HiveHub has no collection to bill the user's storage under")
                  : worst.error();
}

client::reply<void> client::put_usage(const vector_report& report, uuid collection, vector_totals figures,
                                      bool repeatable) {
  if (!report.source.is_current()) co_return failure(ec::conflict);
  bool taken = false;
  hub_call how;
  how.repeatable = repeatable;
  auto sending = send_change(report.source, via_.report, update_usage(collection, figures), into(taken, read_success),
                             std::move(how));
  const auto status = co_await std::move(sending);
  if (!status) co_return status.error();
  if (!taken) co_return rejection("a collection's usage", *status);
  co_return result<void>();
}

client::reply<void> client::put_totals(vector_report& report) {
  const auto updates = plan_usage(report.totals, report.own);
  for (const auto& update : updates)
    if (!update.vacant) report.claims.at(update.collection).vacated_ms = 0;
  // A record is claimed before it is written, or a crash could leave figures that nobody clears.
  auto worst = co_await report.source.keep_claims(report.claims);
  if (!worst) co_return worst;
  for (const auto& update : updates) {
    const auto sent = co_await put_usage(report, update.collection, update.totals, true);
    keep_worst(worst, sent);
    auto& vacated_ms = report.claims.at(update.collection).vacated_ms;
    if (sent && update.vacant && vacated_ms == 0) vacated_ms = report.totals.rules.now_ms;
  }
  const auto kept = co_await report.source.keep_claims(report.claims);
  keep_worst(worst, kept);
  co_return worst;
}

client::reply<void> client::put_increments(vector_report& report, bool probe, increment& taken) {
  auto worst = co_await report.source.keep_claims(report.claims);
  if (!worst) co_return worst;
  const auto plan = plan_increments(plan_usage(report.totals, report.own), report.totals.all, report.claims);
  for (const auto& one : plan) {
    const bool reveals = one.held.vectors > 0;
    if (one.amount == vector_totals{} && !(probe && reveals)) continue;
    auto& claim = report.claims.at(one.collection);
    claim = {0, one.held, {one.held.vectors + one.amount.vectors, one.held.bytes + one.amount.bytes}};
    if (const auto kept = co_await report.source.keep_claims(report.claims); !kept) co_return kept;
    const auto sent = co_await put_usage(report, one.collection, one.amount, false);
    keep_worst(worst, sent);
    // These two are known not to have arrived.
    if (!sent && (sent.error().code == ec::forbidden || sent.error().code == ec::conflict)) claim.after = claim.before;
    if (!sent || !reveals) continue;
    taken = one;
    probe = false;
  }
  const auto kept = co_await report.source.keep_claims(report.claims);
  keep_worst(worst, kept);
  co_return worst;
}

client::reply<void> client::put_vectors(vector_report& report) {
  const auto is_empty = [](const registration& one) { return one.vectors == 0; };
  result<void> sent;
  increment taken;
  // Each pass sends increments, which bill too much under neither meaning, and reads them back. An empty record reveals
  // nothing, so it may take a second pass.
  for (int passes = 0;; ++passes) {
    if (shows_replacement(report.own, report.claims))
      memory_->learn(usage_meaning::totals);
    else if (shows_addition(report.own, taken))
      memory_->learn(usage_meaning::increments);
    const auto meanings = co_await memory_->meanings();
    const auto meaning = meanings.vector_usage;
    const bool unknown = meaning == usage_meaning::unknown;
    const bool has_no_vectors = report.totals.all.vectors == 0 && std::ranges::all_of(report.own, is_empty);
    if (meaning == usage_meaning::totals || report.own.empty() || (unknown && has_no_vectors)) break;
    if (unknown && passes == 2 && sent) break;  // HiveHub does not show what it takes: the SDK's names say totals
    if (passes >= (unknown ? 2 : 1)) co_return sent;
    sent = co_await put_increments(report, unknown, taken);
    if (!unknown && taken.held.vectors == 0) co_return sent;
    auto listing = list(via_.report, report.totals.user);
    const auto listed = co_await std::move(listing);
    if (!listed) co_return listed.error();
    report.own = claim_records(report.totals, listed->collections, report.claims);
  }
  co_return co_await put_totals(report);
}

client::reply<void> client::report_vectors(const hub_totals& totals, const hub_api::totals_source& source) {
  auto listing = list(via_.report, totals.user);
  auto listed = co_await std::move(listing);
  if (!listed && listed.error().code == ec::tenant_not_found && totals.all == vector_totals{})
    co_return co_await source.keep_claims(totals.claims);
  if (!listed) co_return listed.error();
  vector_report report{totals, source, totals.claims, {}};
  // These records are reported even if no other can be registered.
  report.own = claim_records(totals, listed->collections, report.claims);
  auto worst = co_await register_new(report, std::move(*listed));
  const auto sent = co_await put_vectors(report);
  keep_worst(worst, sent);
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

client::reply<void> client::put_graph(tenant_id user, graph_totals figures, bool repeatable,
                                      const hub_api::totals_source& source) {
  hub_call how;
  how.may_be_denied = true;
  how.repeatable = repeatable;
  const auto ignore_body = [](std::string_view) { return result<void>(); };
  auto sending = send_change(source, via_.graph, update_graph_usage(user, figures), ignore_body, std::move(how));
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
    const auto sent = co_await put_graph(user, update, false, source);
    if (!sent || (before->nodes == 0 && before->bytes == 0)) co_return sent;
    const auto after = co_await graph_held(user);
    if (!after) co_return after.error();
    const auto learned = learn_meanings(known, *before, update, *after);
    if (!learned) {
      failure why(ec::hub_unavailable);
      why.subject = "HiveHub does not show the graph's usage as sent";
      co_return why;
    }
    graph_meanings_ = *learned;
    const bool was_replaced =
        *learned == all_totals || (learned->bytes == usage_meaning::totals && known.bytes != learned->bytes);
    if (!was_replaced) co_return sent;
    known = *learned;
  }
  if (!source.is_current()) co_return failure(ec::conflict);
  co_return co_await put_graph(user, wanted, true, source);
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
