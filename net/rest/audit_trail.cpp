#include "net/rest/audit_trail.hpp"

#include "base/limits.hpp"
#include "net/identity/credentials.hpp"
#include "net/rest/operator_action.hpp"

namespace waggle::rest {
namespace {

/// Of a header that may hold anything.
std::string_view beginning(std::string_view bytes) { return bytes.substr(0, limits::audit_text_bytes_max); }

/// UTF-8 of which a whole number of characters is kept.
std::string_view shortened(std::string_view text, std::size_t end = limits::audit_text_bytes_max) {
  if (text.size() <= end) return text;
  while (end > 0 && (static_cast<unsigned char>(text[end]) & 0xc0) == 0x80) --end;
  return text.substr(0, end);
}

std::string_view name_of_class(char permission_class) {
  constexpr std::string_view letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZ";
  return letters.substr(letters.find(permission_class), 1);
}

std::string_view action_of(char permission_class) {
  switch (permission_class) {
    case 'P':
    case 'A':
    case 'R': return "read";
    case 'W': return "write";
    case 'D': return "delete";
    case 'C': return "manage";
    default: return "administer";
  }
}

std::string_view result_of(int status) {
  if (status < 400) return "ok";
  return status == 401 || status == 403 || status == 429 ? "denied" : "error";
}

/// The beginning of a key that let nobody in. A short text may be somebody's password: nothing of it is kept.
std::string_view refused_prefix(const http_request& request) {
  constexpr std::size_t key_bytes_min = 24;
  const auto key = find_key(request, false);
  return key && *key && (*key)->size() >= key_bytes_min ? prefix_of_key(**key) : std::string_view();
}

/// The collection, key, user or tenant that the path names.
std::string_view named_target(const route_match& match) {
  const bool named = match.found && !match.values.empty() &&
                     (match.found->path.starts_with("/collections/{name}") || match.found->path.starts_with("/qdrant/collections/{name}") || match.found->path.starts_with("/auth/") ||
                      match.found->path.starts_with("/vectorizer/collections/{name}") || match.found->path.starts_with("/hub/tenant/") ||
                      match.found->path.starts_with("/cluster/tenants/"));
  return named ? std::string_view(match.values.front()) : std::string_view();
}

/// Who wants to be rid of a key may name it by its text, which is longer than any id.
bool may_be_a_key(const audited_request& what) {
  constexpr std::size_t id_bytes_max = 36;
  return what.match.found && what.match.found->path.starts_with("/auth/keys") && named_target(what.match).size() > id_bytes_max;
}

/// What is known of every request, whoever answered it.
audit_record begin_record(const http_request& request, int status, ec why, std::int64_t now_unix_ms,
                          std::int64_t now_steady_us) {
  audit_record record;
  record.unix_ms = now_unix_ms;
  auto& r = record.request.emplace();
  r.actor_kind = "anonymous";
  r.protocol = request.protocol;
  r.method = beginning(request.head ? "HEAD" : request.method);
  r.status = status;
  r.result = result_of(status);
  if (status >= 400) r.reason = info(why).name;
  r.client_ip = request.client_address;
  r.user_agent = beginning(without_key(request.header("user-agent").value_or("")));
  r.correlation_id = without_key(request.correlation_id);
  r.duration_ms = (now_steady_us - request.arrived_steady_us) / 1000;
  return record;
}

audit_record done_by_node(std::string_view event, std::string_view function, std::int64_t now_unix_ms) {
  audit_record record;
  record.unix_ms = now_unix_ms;
  record.event = event;
  auto& r = record.request.emplace();
  r.function = function;
  r.actor_kind = "node";
  r.protocol = "internal";
  r.status = 200;
  r.result = "ok";
  return record;
}

}  // namespace

bool is_recorded_first(const route& to) {
  const char needed = cluster_class(to);
  if (to.function.starts_with("auth.")) return to.method != "GET";
  if (needed == 'T' || needed == 'O') return to.method != "GET";
  return needed == 'W' || needed == 'D' || needed == 'C';
}

audit_record audit_record_of(const http_request& request, int status, ec why, std::int64_t now_unix_ms,
                             std::int64_t now_steady_us) {
  auto record = begin_record(request, status, why, now_unix_ms, now_steady_us);
  record.event = why == ec::ok ? "CORS_PREFLIGHT" : "REQUEST_REFUSED";
  return record;
}

audit_record audit_record_of(const audited_request& what, std::int64_t now_unix_ms, std::int64_t now_steady_us) {
  auto record = begin_record(what.http, what.status, what.code, now_unix_ms, now_steady_us);
  record.event = what.who ? "AUTH_SUCCESS" : what.open_probe ? "OPEN_PROBE" : "AUTH_FAILURE";
  auto& r = *record.request;
  if (const auto* to = what.match.found) {
    r.function = to->function;
    const char needed = cluster_class(*to);
    r.permission_class = name_of_class(needed);
    r.action = action_of(needed);
    r.route = to->path;
  }
  if (what.who) {
    r.actor_kind = to_string(what.who->kind);
    r.actor_id = beginning(what.who->key_id);
    r.actor_key_prefix = what.who->key_prefix;
    r.tenant = what.who->tenant;
    r.on_behalf = what.who->on_behalf;
  } else {
    r.actor_key_prefix = refused_prefix(what.http);
  }
  r.target = shortened(without_key(what.collection.empty() ? named_target(what.match) : what.collection));
  if (may_be_a_key(what)) r.target = shortened(r.target, prefix_of_key(r.target).size());
  return record;
}

void audit_trail::record_answer_of_server(const http_request& request, int status, ec why) {
  log_.append(audit_record_of(request, status, why, time_.unix_ms(), time_.steady_us()));
}

void audit_trail::record_done(std::string_view event, std::string_view function, const tenant_id& tenant, std::string_view outcome) {
  auto record = done_by_node(event, function, time_.unix_ms());
  const auto target = to_string(tenant);
  record.request->target = target;
  record.request->reason = outcome;
  log_.append(record);
}

void audit_trail::record_retirement(const tenant_id& tenant, const std::string& backup) {
  auto record = done_by_node("BACKUP_RETIRED", "backup.delete", time_.unix_ms());
  record.request->action = action_of('D');
  record.request->tenant = tenant;
  record.request->target = backup;
  log_.append(record);
}

audit_record audit_trail::attributed_record(const audited_request& what) {
  auto record = audit_record_of(what, time_.unix_ms(), time_.steady_us());
  const auto action = operator_action_of(what);
  if (action.tenants.empty()) return record;
  auto& r = *record.request;
  r.tenant = action.tenants.front();
  r.on_behalf = true;
  if (!action.name.empty()) r.action = action.name;
  for (const auto& tenant : std::span(action.tenants).subspan(1)) {
    auto copy = record;
    copy.request->tenant = tenant;
    copy.request->target = {};  // it names the first tenant, or what that owns
    log_.append(copy);
  }
  return record;
}

void audit_trail::record_later(const audited_request& what) { log_.append(attributed_record(what)); }

boost::asio::awaitable<result<void>> audit_trail::record(audited_request what, const write_intent& intent) {
  auto record = attributed_record(what);
  const auto details = change_details_of(what);
  if (!details.target.empty()) record.request->target = shortened(without_key(details.target));
  if (!details.reason.empty()) record.request->reason = details.reason;
  record.intent = intent.journaled().number;
  result<void> recorded;
  if (!intent.covers(what)) {
    auto appending = log_.append_durably(record, intent.journaled().page);
    recorded = co_await std::move(appending);
  } else if (!log_.append_journaled(record, intent.journaled().page)) {
    recorded = failure(ec::audit_unavailable);
  }
  if (recorded || !blocks_) co_return result<void>();
  co_return recorded.error();
}

}  // namespace waggle::rest
