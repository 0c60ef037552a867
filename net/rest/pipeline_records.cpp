// What is left of a request when it has its answer: its tenant's headers, its record, its metrics, and what HiveHub is told.
#include <charconv>

#include "actors/protocol/account_board.hpp"
#include "base/hex.hpp"
#include "base/log.hpp"
#include "net/http/error_body.hpp"
#include "net/http/target.hpp"
#include "net/rest/item_report.hpp"
#include "net/rest/pipeline.hpp"

namespace waggle::rest {
namespace {
/// What kind of operation HiveHub is told of.
std::string_view type_of(const route& to) {
  if (to.permission == 'D' || to.method == "DELETE") return "delete";
  if (to.permission == 'W' || to.permission == 'C') return "write";
  return to.permission == 'T' || to.permission == 'O' ? "admin" : "read";
}

/// Somebody, or nobody at all, who was not let in: of who is let in and may not do this, other metrics tell.
bool is_auth_failure(ec code) {
  switch (code) {
    case ec::auth_missing_key:
    case ec::auth_invalid_format:
    case ec::auth_invalid_key:
    case ec::auth_key_expired:
    case ec::auth_signature_invalid:
    case ec::auth_service_rejected:
    case ec::auth_rate_limit:
    case ec::invalid_credentials:
    case ec::tenant_suspended:
    case ec::ip_denied: return true;
    default: return false;
  }
}

/// Outside cluster mode only what concerns identity is recorded, and what can't be undone (auth.md §13).
bool is_recorded_standalone(const route_match& match, int status) {
  if (status == 401 || status == 403) return true;
  if (!match.found) return false;
  const auto& to = *match.found;
  return (ops::is_about_identity(to.function) && to.method != "GET") || to.function == "delete_collection" || to.function == "delete_graph" ||
         to.function == "restore_collection" ||
         to.function == "cleanup_empty_collections" || (to.permission == 'O' && to.method != "GET");
}

/// The routes that it called have records, and these show its failure if it had one.
bool is_told_by_calls(const call_context::observations& seen, int status) { return seen.calls > 0 && (status < 400 || seen.call_failed); }

/// Status and reason for a record. A batch in which no item has succeeded is recorded with its first item's error.
std::pair<int, ec> recorded_outcome(const call_context::observations& seen, int status, ec code) {
  const auto of_items = seen.batch_outcome.value_or(ec::ok);
  if ((status >= 400 && status != no_item_succeeded) || of_items == ec::ok) return {status, code};
  return {info(of_items).http_status, of_items};
}
}  // namespace

void pipeline::tell_tenant(const request_outcome& outcome, http_response& response) const {
  if (!outcome.who || !door_.mandatory()) return;
  const auto& who = *outcome.who;
  const auto& rate = outcome.rate;
  char lines[512];  // all of them have less than 300 bytes
  char* end = lines;
  const auto put = [&end](std::string_view text) { end += text.copy(end, text.size()); };
  const auto add = [&]<std::size_t bytes>(const char (&name)[bytes], auto number) {
    constexpr int digits_max = 20;
    put({name, bytes - 1});
    end = std::to_chars(end, end + digits_max, number).ptr;
    put("\r\n");
  };
  if (who.tenant && !who.tenant->is_nil()) {
    put("X-Tenant-ID: ");
    put(uuid_text(who.tenant->bytes).view());
    put("\r\n");
    if (const auto bytes = tenants_.accounts.bytes_of(*who.tenant)) add("X-Storage-Used: ", *bytes);
    if (outcome.limits.bytes) add("X-Storage-Quota: ", *outcome.limits.bytes);
  }
  if (rate.limit > 0) {
    add("X-RateLimit-Limit: ", rate.limit);
    add("X-RateLimit-Remaining: ", rate.remaining);
    add("X-RateLimit-Reset: ", rate.reset_unix_s);
  }
  if (who.deprecated) put("X-API-Key-Deprecated: true\r\n");
  if (who.deprecated && !who.deprecated_until.empty()) response.headers.push_back({"X-API-Key-Expires", who.deprecated_until});
  response.header_lines.append(lines, end);
  response.no_store = true;
}

void pipeline::tell_tenant(const handler_context& outer, http_response& head) const {
  request_outcome so_far;
  so_far.who = outer.who;
  so_far.rate = outer.scope.rate();
  so_far.limits = outer.scope.limits();
  tell_tenant(so_far, head);
}

/// What called other routes is recorded as these; what another node has answered, there.
std::optional<audited_request> pipeline::to_record(const http_request& request, const route_match& match, const request_outcome& outcome, int status) const {
  if (!audit_ || outcome.elsewhere || is_told_by_calls(outcome.seen, status)) return std::nullopt;
  if (!config_.cluster.enabled && !is_recorded_standalone(match, status)) return std::nullopt;
  const bool open = is_well_known(request) || (is_open(match) && !(match.found && ops::is_log_in(match.found->function)));
  const auto [recorded, why] = recorded_outcome(outcome.seen, status, outcome.code);
  return audited_request{request, match, outcome.who.get(), open, recorded, why, outcome.seen.named};
}

void pipeline::journal_writes(request_scope& scope, const route_match& match, request_outcome& outcome) const {
  if (!audit_ || !config_.cluster.enabled) return;
  scope.observe_writes([this, &scope, &match, &outcome] {
    outcome.seen.permission_class = scope.seen().permission_class;
    std::unique_ptr<std::pair<route, route_match>> raised;
    outcome.intent.announce(*audit_, {scope.http(), as_it_ran(match, outcome, raised), outcome.who.get(), false, 0, ec::ok, scope.seen().named});
  });
}

/// Of what a tenant asked for, or somebody for it.
void pipeline::tell_hub(const http_request& request, const route_match& match, int status, const request_outcome& outcome) const {
  if (outcome.elsewhere || is_told_by_calls(outcome.seen, status)) return;
  if (!tenants_.operations || !match.found || !outcome.who || !outcome.who->tenant) return;
  operation_record record;
  record.tenant = *outcome.who->tenant;
  record.operation = match.found->function;
  record.type = type_of(*match.found);
  // What failed may have named anything.
  const auto& seen = outcome.seen;
  record.collection = seen.collection.empty() && status < 400 ? seen.named : seen.collection;
  record.unix_ms = system_clock().unix_ms();
  record.duration_ms = (system_clock().steady_us() - request.arrived_steady_us) / 1000;
  if (const auto [recorded, why] = recorded_outcome(seen, status, outcome.code); recorded >= 400) record.error = info(why).name;
  tenants_.operations->add(std::move(record));
}

void pipeline::count(const route_match& match, const http_request& request, int status, const request_outcome& outcome) {
  const bool matched = match.found != nullptr;
  const auto number = matched ? static_cast<std::size_t>(match.found - table_.all().data()) : table_.all().size();
  auto& m = by_route_[number];
  auto& by_status = m.by_status[static_cast<std::size_t>(status < 600 && status > 0 ? status : 500)];
  auto* cell = by_status.load(std::memory_order_acquire);
  if (!cell) {
    // Two threads may do this at once: they get the same cell.
    const auto text = std::to_string(status);
    cell = matched ? &requests_.counter({match.found->path, match.found->method, text})
                   : &requests_.counter({"unmatched", "other", text});
    by_status.store(cell, std::memory_order_release);
  }
  cell->add();
  if (outcome.billed && matched) tenants_.metrics.answered(*outcome.billed, m.labels, status);
  const auto answered_us = request.answered_steady_us > 0 ? request.answered_steady_us : system_clock().steady_us();
  const auto us = answered_us - request.arrived_steady_us;
  const double seconds = static_cast<double>(us) / 1e6;
  m.seconds->observe(seconds);
  if (m.work != work_kind::none) {
    const auto& seen = outcome.seen;
    std::string label;
    if (config_.metrics.collection_labels && !seen.collection.empty() && outcome.who)
      label = canonical_name(context_of(*outcome.who).tenant(), seen.collection);
    const auto kind = seen.function.empty() ? m.work : work_kind_of(seen.function);
    work_.count({kind, label, status < 400, seconds, seen.results, seen.visited_nodes});
  }
  if (constexpr std::string_view backups = "backup."; matched && outcome.who && !outcome.elsewhere && match.found->function.starts_with(backups))
    count_backup_operation(metrics_, match.found->function.substr(backups.size()), status < 400);
  if (status >= 400) {
    const auto type = error_type_of(outcome.code);
    errors_.counter({matched ? match.found->path : "unmatched", type, std::to_string(status)}).add();
    if (is_auth_failure(outcome.code))
      tenants_.metrics.auth_failed(outcome.who ? outcome.who->tenant : std::nullopt, type);
    if (outcome.code == ec::function_not_allowed && matched)
      functions_denied_.counter({match.found->function}).add();
    const bool limit = outcome.code == ec::queue_full || outcome.code == ec::concurrency_limit ||
                       outcome.code == ec::storage_full;
    if (limit && matched && is_write(match.found->permission)) rejected_.counter({type}).add();
  }
  if (log_enabled(log_level::debug))
    log_event(log_level::debug, "http", "request",
              {{"method", request.method}, {"path", without_key(request.raw_path)}, {"status", status}, {"us", us},
               {"correlation_id", without_key(request.correlation_id)}, {"traceparent", trace_parent(request)},
               {"client", request.client_address}});
}

void pipeline::note_quotas(const tenant_id& tenant, const quota_decisions& decided, limits_origin limits) const {
  tenants_.metrics.quotas(tenant, decided, limits);
  if (!log_enabled(log_level::debug)) return;
  for (std::size_t type = 0; type < quota_types; ++type)
    if (const auto allowed = decided.allowed[type], refused = decided.refused[type]; allowed + refused > 0)
      log_event(log_level::debug, "quota", "Quota check for tenant",
                {{"tenant", to_string(tenant)}, {"quota_type", name_of(static_cast<quota_type>(type))},
                 {"allowed", allowed}, {"refused", refused}, {"limits", name_of(limits)}});
}

}  // namespace waggle::rest
