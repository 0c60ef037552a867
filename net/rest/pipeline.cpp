#include "net/rest/pipeline.hpp"

#include <algorithm>
#include <exception>

#include "actors/client/damaged_store.hpp"
#include "actors/client/refusal.hpp"
#include "actors/cluster/handover_gate.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/protocol/write_concern.hpp"
#include "actors/runtime/handler_ticket.hpp"
#include "actors/runtime/spare_memory.hpp"
#include "base/limits.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "net/http/error_body.hpp"
#include "net/http/protocol_header.hpp"
#include "net/http/target.hpp"
#include "net/identity/acting_for.hpp"
#include "net/peers/request_forwarder.hpp"
#include "net/rest/archive_waits.hpp"
#include "net/rest/graph_reads.hpp"
#include "net/rest/qdrant_prefix.hpp"
#include "net/rest/response_compression.hpp"
#include "net/rest/route_place.hpp"
#include "net/rest/route_shapes.hpp"
#include "net/rest/vectorizer_prefix.hpp"
#include "storage/apply/annex.hpp"
#include "storage/format_gate.hpp"

namespace waggle::rest {
namespace {
/// `?user_id=`: the operator names the user it acts for.
result<principal_ptr> acting_by_parameter(principal_ptr who, const http_request& request) {
  if (!who->may.operator_scope || who->tenant) return who;
  const auto text = request.parameter("user_id");
  if (!text) return who;
  tenant_id user;
  if (!parse_uuid(*text, user.bytes) || user.is_nil()) return failure(ec::invalid_user_id);
  return acting_for(std::move(who), user);
}

/// The same in the body of what makes and restores backups.
boost::asio::awaitable<result<principal_ptr>> acting_by_body(principal_ptr who, http_request& request, const route_match& match) {
  const bool names_user = match.found && match.found->method != "DELETE" && (match.found->function == "backup.create" || match.found->function == "backup.restore" ||
                                          match.found->function == "backup.set_schedule");
  if (!names_user || !who->may.operator_scope || who->tenant) co_return who;
  if (request.unread)
    if (auto came = co_await request.unread->read(sender::known); !came) co_return came.error();
  auto body = body_json::parse(request);
  if (!body) co_return body.error();
  decoder d(body->root());
  const auto text = d.optional_text({"user_id"});
  if (d.failed()) co_return d.fault();
  tenant_id user;
  if (text && (!parse_uuid(*text, user.bytes) || user.is_nil())) co_return failure(ec::invalid_user_id);
  if (!text) co_return who;
  co_return acting_for(std::move(who), user);
}

/// Drivers wrap even one statement in a transaction. Keeping it open or ending it is no request of its own, and can only follow a counted statement.
bool manages_bolt_transaction(const http_request& request, const route& to) {
  return request.protocol == bolt_protocol && (to.method == "DELETE" || to.path.ends_with("/commit") || to.path.ends_with("/keep-alive"));
}

/// Backups remain after an erasure or the loss of the data directory, and usage counters after an erasure.
bool outlives_tenant(std::string_view function, tenant_state state) {
  if (function.starts_with("usage.")) return state == tenant_state::deleted;
  return function.starts_with("backup.") && function != "backup.create" && function != "backup.upload" && function != "backup.set_schedule";
}

answer answer_not_implemented() { co_return failure(ec::not_implemented); }

/// Who gives a collection away names its owner with it: `user_{uuid}:docs`.
principal_ptr acting_by_name(principal_ptr who, const route_match& match) {
  if (match.found->function != "tenant.set_owner" || !who->may.operator_scope || who->tenant) return who;
  const auto named = read_canonical_name(match.values.front());
  return named && !named->owner.is_nil() && !is_annex(named->owner) ? *acting_for(who, named->owner) : who;
}
}  // namespace

pipeline::pipeline(route_table table, std::vector<std::string_view> tool_functions, database& db, authenticator& door, const settings& config,
                   metric_registry& metrics, const node_state& node, tenant_services& tenants, audit_trail* audit, bool has_local_users, request_forwarder* forwarder, memory_budget& memory)
    : table_(std::move(table)),
      db_(db),
      door_(door),
      config_(config),
      metrics_(metrics),
      node_(node),
      tenants_(tenants),
      audit_(audit),
      admission_(request_config_, {door.mandatory(), door.public_routes_open(), has_local_users, [&door](const tenant_id& id) { return door.suspended(id); }},
                 tenants.standings, tenants.adviser),
      gateway_(rights_of_gateway(std::move(tool_functions))),
      forwarder_(forwarder),
      scrape_token_(config.metrics.scrape_token),
      requests_(metrics.family(metric_kind::counter, "waggle_http_requests_total", "Requests answered",
                               {"endpoint", "method", "status"}, {}, 20000)),
      errors_(metrics.family(metric_kind::counter, "vectorizer_api_errors_total", "Requests answered with an error",
                             {"endpoint", "error_type", "status_code"}, {}, 20000)),
      in_flight_(metrics.gauge("waggle_http_in_flight", "Requests being answered")),
      rejected_(metrics.family(metric_kind::counter, "vectorizer_upsert_rejected_total", "Writes refused by a limit",
                               {"reason"})),
      functions_denied_(metrics.family(metric_kind::counter, "waggle_function_denied_total",
                                       "Requests refused because the function is not in the key's function list", {"function"})),
      work_(metrics),
      fronts_(metrics),
      budget_(memory, metrics),
      by_route_(table_.all().size() + 1) {
  if (config.cluster.enabled)
    quota_seconds_ = &metrics.histogram("vectorizer_hub_quota_check_latency_seconds", "Time to look up a tenant's limits and count its request",
                                        {1e-6, 1e-5, 1e-4, 1e-3, .01, .1});
  for (const auto code : {ec::queue_full, ec::concurrency_limit, ec::storage_full})
    rejected_.counter({error_type_of(code)});
  auto& seconds = metrics.family(metric_kind::histogram, "waggle_http_request_duration_seconds",
                                 "Request latency, from the request's headers to its response", {"endpoint"}, latency_bounds());
  auto m = by_route_.begin();
  for (const auto& to : table_.all()) {
    m->seconds = &seconds.histogram({to.path});
    m->work = work_kind_of(to.function);
    m->labels = {to.method, to.path, to.function};
    ++m;
  }
  m->seconds = &seconds.histogram({"unmatched"});
}

boost::asio::awaitable<http_response> pipeline::handle_encoded(http_request& request, request_codec& codec) {
  encoded_request encoded(request, codec, db_.rt(), config_.server.body_bytes_max);
  co_return co_await serve(request, &encoded);
}

boost::asio::awaitable<http_response> pipeline::serve(http_request& request, encoded_request* encoded) {
  request.memory = budget_.open(request);
  in_flight_.add(1);
  resolve_vectorizer_prefix(table_, request);
  const bool off = !config_.qdrant.enabled && !request.segments.empty() && request.segments.front() == "qdrant";
  auto match = off ? route_match() : table_.match(request.method, request.segments);
  request_outcome outcome;
  http_response response;
  std::exception_ptr thrown;  // recorded and counted like any answer
  try {
    response = co_await answer_route(request, encoded, match, outcome);
  } catch (...) {
    thrown = std::current_exception();
    response.status = 500;
  }
  std::unique_ptr<std::pair<route, route_match>> raised;
  const auto& ran = as_it_ran(match, outcome, raised);
  auto audited = to_record(request, ran, outcome, response.status);
  const bool first = audited && is_recorded_first(*audited);
  if (first) {
    audited->response = response.body;
    if (const auto recorded = co_await audit_->record(*audited, outcome.intent); !recorded) response = refuse(recorded.error(), request, match, outcome);
  }
  in_flight_.add(-1);
  const auto owner = outcome.who ? outcome.who->tenant.value_or(tenant_id()) : tenant_id();
  if (encoded && response.content_type != message_content_type)
    if (const auto done = co_await encoded->encode(response, owner); !done) response = refuse(done.error(), request, match, outcome);
  if (outcome.billed) {
    tenants_.meter.count_bytes(*outcome.billed, outcome.body_bytes, response.body.size());
    tenants_.metrics.bytes(*outcome.billed, outcome.body_bytes, response.body.size());
  }
  request.memory->handled(response.body.size());
  count(match, request, response.status, outcome);
  tell_hub(request, ran, response.status, outcome);
  if (const auto coding = large_response_coding(request, response); coding != body_coding::identity)
    co_await compress_response(db_.rt(), owner, coding, response);
  if (audited && !first) {
    if (request.stream && !thrown) request.stream->answer(response);  // nobody waits for this record
    audit_->record_later(*audited);
  }
  if (thrown) std::rethrow_exception(thrown);
  co_return response;
}

http_response pipeline::refuse(const failure& why, const http_request& request, const route_match& match,
                               request_outcome& outcome) const {
  outcome.code = why.code;
  auto shown = why;
  if (why.code == ec::quota_exceeded && why.retry_after_seconds == 0)
    shown.retry_after_seconds = config_.quotas.retry_after_seconds;
  auto response = table_.error_for(shown, request);
  // A route that is there and refuses the method does so for what a GET asks of it.
  if (why.code == ec::method_not_allowed) response.headers.push_back({"Allow", match.found ? "POST" : match.allow});
  tell_tenant(outcome, response);
  return response;
}

void pipeline::discard(std::string body) {
  constexpr std::size_t unmapped_bytes = std::size_t{16} << 20;  // mimalloc returns smaller blocks to their own thread
  // The budget no longer counts it, so it goes at once under pressure, or while another waits for the pool.
  if (body.size() <= unmapped_bytes || memory_is_scarce || discarding_.use_count() > 1) return;
  static_cast<void>(db_.rt().submit(work_class::read, {}, [waiting = discarding_, unused = std::move(body)] {}));
}

void pipeline::answered_by_server(const http_request& request, int status, ec why) {
  if (audit_) audit_->record_answer_of_server(request, status, why);
}

boost::asio::awaitable<http_response> pipeline::answer_route(http_request& request, encoded_request* encoded, route_match& match,
                                                             request_outcome& outcome) {
  do {
    outcome = {};
    auto answer = co_await answer_once(request, encoded, match, outcome);
    if (!outcome.was_in_doubt) co_return answer;
  } while (true);
}

boost::asio::awaitable<http_response> pipeline::answer_once(http_request& request, encoded_request* encoded, route_match& match,
                                                            request_outcome& outcome) {
  // A log-in's own credential is all that counts, and what is well-known is the same for everybody.
  if (!is_well_known(request) && (!match.found || !ops::is_log_in(match.found->function) || !is_open(match))) {
    principal_ptr shown;
    auto who = co_await identify(request, shown);
    const auto owner = who ? (*who)->tenant.value_or(tenant_id()) : tenant_id();
    if (db_.rt().activity().is_shared() && !fits_round(owner)) co_await next_round(owner);
    if (shown && !who && who.error().code == ec::ip_denied) {
      outcome.who = std::move(shown);
      co_return refuse(who.error(), request, match, outcome);
    }
    if (!who && who.error().code == ec::forbidden) {
      auto refusal = refuse(who.error(), request, match, outcome);
      outcome.who = request.refused_as;
      co_return refusal;
    }
    if (who) who = co_await acting_by_body(*who, request, match);
    const bool nothing_shown = !who && who.error().code == ec::auth_missing_key;
    const bool may_be_nobody = is_open(match) && (!door_.public_routes_open() || nothing_shown);
    if (!who && !may_be_nobody) co_return refuse(who.error(), request, match, outcome);
    if (who) outcome.who = *who;
  }
  // With a scrape token the metrics are not public, in any mode.
  if (match.found && match.found->function == "metrics" && !config_.metrics.scrape_token.empty() && !config_.cluster.enabled) {
    if (!outcome.who || (!door_.mandatory() && !scrape_token_.owner_of(request, door_)))
      co_return refuse(failure(ec::auth_missing_key, "The metrics need metrics.scrape_token as a Bearer token"), request, match, outcome);
    if (auto may = check_rights(outcome.who->may, 'O', "metrics", true); !may) co_return refuse(may.error(), request, match, outcome);
  }
  static const auto nobody = std::make_shared<const principal>();
  principal_ptr as = outcome.who ? outcome.who : nobody;
  auto answer = co_await answer_as(std::move(as), request, encoded, match, outcome);
  if (!answer) co_return refuse(answer.error(), request, match, outcome);
  // Responses that nobody reads must not pile up. A write has happened by now, so its response is always sent.
  // Building a response takes twice its size, and this one is built. Encoding it takes its parsed form and the message.
  if (match.found && match.found->permission == 'R' && outcome.seen.permission_class == 0 && !(outcome.elsewhere && uses_graph(*match.found)))
    if (const auto room = request.memory->reserve_answer(encoded && answer->content_type != message_content_type ? 2 * answer->body.size() : answer->body.size() / 2); !room)
      co_return refuse(room.error(), request, match, outcome);
  if (!outcome.elsewhere) tell_tenant(outcome, *answer);
  co_return std::move(*answer);
}

/// `shown`: whose credential it is, also when it may not come in from its address.
boost::asio::awaitable<result<principal_ptr>> pipeline::identify(http_request& request, principal_ptr& shown) const {
  if (door_.mandatory()) shown = scrape_token_.owner_of(request, door_);
  if (!shown) {
    auto who = co_await door_.identify(request);
    if (who) who = narrow(*who, request);
    if (!who) co_return who;
    shown = std::move(*who);
  }
  if (!door_.admits_address(*shown, request.client)) co_return failure(ec::ip_denied);
  co_return acting_by_parameter(shown, request);
}

boost::asio::awaitable<result<principal_ptr>> pipeline::who_now(handler_context& outer) {
  auto& request = outer.http();
  request.identified_before = true;
  principal_ptr shown;
  auto who = co_await identify(request, shown);
  if (!who) co_return who;
  if (auto may = admit(**who, *table_.match(request.method, request.segments).found); !may) co_return may.error();
  co_return who;
}

/// What is answered to nobody in particular, too.
bool pipeline::is_open(const route_match& match) const {
  return match.found ? admission_.is_open(match.found->permission, match.found->function) : door_.public_routes_open();
}

/// An operator who acts for nobody has no limits and no bill; outside cluster mode the routes without data have none.
bool pipeline::is_billed(const principal& who, const route& to) const {
  return config_.cluster.enabled ? who.tenant.has_value() : ops::needs_tenant(to.permission, to.function) || calls_routes(to);
}

/// Only cluster mode has rate limits for tenants; an operator has none, and uses up nobody's.
std::optional<rate_limits> pipeline::rates_of(const principal& who) const {
  if (!config_.cluster.enabled || !ops::is_metered(who, request_config_)) return std::nullopt;
  return who.rate_limits_of_key;
}

boost::asio::awaitable<tenant_limits> pipeline::limits_of(const tenant_id& tenant, const http_request& request) {
  if (auto known = tenants_.limits.known(tenant)) co_return std::move(*known);
  co_return co_await tenants_.limits.find(tenant, trace_parent(request));
}

boost::asio::awaitable<result<http_response>> pipeline::answer_as(principal_ptr who, http_request& request, encoded_request* encoded,
                                                                  route_match& match, request_outcome& outcome) {
  if (config_.qdrant.enabled)
    if (auto placed = check_qdrant_prefix(table_, request, match); !placed) co_return placed.error();
  if (!match.found) co_return missing_route(request, match);
  if (auto admitted = admit(*who, *match.found); !admitted) co_return admitted.error();
  // Ignoring it would put the data of all the caller's tenants into one space.
  if (!config_.cluster.enabled && request.header("x-hivehub-user-id"))
    co_return failure::validation("x-hivehub-user-id", "names a tenant, but this node is single-tenant; omit it, or set cluster.enabled");
  if (auto fits = check_method(*match.found, request); !fits) co_return fits.error();
  if (auto owner = acting_by_name(who, match); owner != who) outcome.who = who = std::move(owner);
  if (outcome.who) request.memory->set_owner(who->tenant.value_or(tenant_id()));
  const auto from = outcome.who ? sender::known : sender::unproven;
  if (encoded) {
    auto decoding = encoded->decode(from, who->tenant.value_or(tenant_id()), table_, match);
    if (const auto decoded = co_await std::move(decoding); !decoded) co_return decoded.error();
    // A node of 0.3.0 takes a forwarded call only as JSON, and binds a request id to the hash of that.
    if (!format_gate::allows(format_gate::release_0_4) && !request.from_peer && (forwarder_ || request.header("X-Waggle-Request-Id")))
      if (const auto done = co_await encoded->translate(); !done) co_return done.error();
  }
  const auto waits_for = forwarder_ && !is_for_any_node(*match.found, node_) ? std::optional(subject_of(match, *who, request)) : std::nullopt;
  if (waits_for) {
    const bool any_class = calls_routes(*match.found) || uses_graph(*match.found);
    char access = any_class ? request_forwarder::reads_and_writes : match.found->permission;
    if (any_class && uses_graph(*match.found)) {
      const auto stale = co_await is_stale_graph_read(*match.found, request);
      if (!stale) co_return stale.error();
      if (*stale) access = request_forwarder::prefers_leader;
    }
    auto where = co_await forwarder_->find(request, *waits_for, access);
    if (!where) co_return where.error();
    outcome.elsewhere = where->answer.has_value();
    if (where->answer) co_return std::move(*where->answer);
    outcome.staleness_ms = where->staleness_ms;
    outcome.was_in_doubt = where->was_in_doubt;
    if (outcome.was_in_doubt) co_return failure(ec::not_ready);
  }
  std::shared_ptr<void> keeps_leader;
  if (waits_for && starts_job(*match.found)) {
    keeps_leader = co_await node_.members->handovers().admit(*waits_for);
    outcome.was_in_doubt = !keeps_leader;
    if (outcome.was_in_doubt) co_return failure(ec::not_ready);
  }
  if (audit_ && audit_->must_refuse(*match.found)) co_return failure(ec::audit_unavailable);
  if (node_.archive && node_.archive->holds_tenants())
    if (const auto restored = co_await await_restore(*node_.archive, match, *who, request); !restored) co_return restored.error();
  bool tenant_is_absent = false;
  if (ops::is_backend_for_tenant(*who, request_config_)) {
    const auto exists = co_await door_.tenant_exists(*who->tenant, {});
    if (!exists) co_return exists.error();
    tenant_is_absent = !*exists;
    if (tenant_is_absent && !outlives_tenant(match.found->function, tenants_.standings.state_of(*who->tenant)))
      co_return failure(ec::tenant_not_found, "Tenant " + to_string(*who->tenant) + " does not exist; check the ID, or create the tenant first");
  }
  // The first is the client's. A proxy may append another, which differs for each retry.
  const auto key = request.header("X-Waggle-Request-Id");
  if (key && !is_header_id(*key, limits::correlation_id_bytes_max))
    co_return failure::validation("X-Waggle-Request-Id", "must be 1 to 128 visible ASCII characters");
  const auto access = admission_.access_of(*who, match.found->permission, match.found->function);
  const auto copies = copies_wanted(*match.found, request, subject_of(match, *who, request));
  if (!copies) co_return copies.error();
  request_scope scope(request, context_of(*who), match.values, access);
  const bool is_free = manages_bolt_transaction(request, *match.found);
  if (who->own_rate && !is_free)
    if (const auto own = who->own_rate->admit(system_clock().unix_ms()); !own.admitted) co_return refusal_of(own);
  const bool counts = is_billed(*who, *match.found);
  const auto& tenant = scope.who().tenant();
  const auto began_us = system_clock().steady_us();
  const bool is_exempt = is_free || tenant_is_absent || ops::administers_tenant(*who, request_config_, match.found->function);
  const admission_options options{activity::request, counts, is_exempt ? std::nullopt : rates_of(*who), waits_for,
                                  !is_exempt && ops::is_metered(*who, request_config_)};
  admission_ticket mine;
  const auto admitted = co_await tenants_.ledgers.admit(scope, options, mine);
  outcome.was_in_doubt = mine.moving;
  outcome.limits = mine.limits.quota;
  outcome.rate = mine.rate;
  scope.set_limits(outcome.limits);
  scope.set_rate(outcome.rate);
  if (!mine.rate.admitted) tenants_.metrics.rate_limited(tenant);
  if (counts && mine.rate.admitted && !mine.moving) {
    if (quota_seconds_) quota_seconds_->observe(static_cast<double>(system_clock().steady_us() - began_us) / 1e6);
    if (!admitted)
      note_quotas(tenant, scope.seen().quotas, mine.limits.origin);
    else if (options.metered)
      outcome.billed = tenant;
  }
  if (!admitted) co_return admitted.error();
  // Who only waits for news is no work.
  const auto most = config_.limits.inflight_per_tenant_max;
  if (mine.permit.depth > most && mine.permit.depth > most + tenants_.ledgers.in_flight(tenant, activity::listener) && match.found->permission != 'P') {
    failure f(ec::concurrency_limit);
    f.retry_after_seconds = 1;
    if (counts) tenants_.metrics.rate_limited(tenant);
    co_return f;
  }
  // No GET has a use for one, whoever sends it.
  if (request.unread && match.found->method != "GET")
    if (auto came = co_await request.unread->read(from); !came) co_return came.error();
  if (encoded && encoded->needs_translation())
    if (const auto done = co_await encoded->translate(); !done) co_return done.error();
  outcome.body_bytes = encoded ? encoded->message_bytes() : request.body.size();
  const auto json_bytes = encoded ? encoded->json().bytes : outcome.body_bytes;
  // Public routes refuse a large body without parsing it.
  if (json_bytes > request_memory::free_bytes && match.found->permission != 'P') {
    const std::size_t converted = calls_routes(*match.found) ? 2 * outcome.body_bytes : 0;
    const auto needed = encoded ? decoding_bytes(json_bytes, encoded->json().values) : decoding_bytes(request.body) + converted;
    if (const auto room = co_await request.memory->reserve_decoding(needed); !room) co_return room.error();
  }
  handler_context context{{scope, db_, request_config_, std::move(who), admission_}, scope, *this};
  journal_writes(scope, match, outcome);
  auto running = run(*match.found, context, *copies, counts ? &mine.limits : nullptr, outcome, encoded ? encoded->server() : nullptr);
  if (may_stream(*match.found)) co_return co_await std::move(running);
  const handler_ticket ticket(db_.rt(), tenant, match.found->function, json_bytes);
  auto scheduled = ticket.run(std::move(running));
  co_return co_await std::move(scheduled);
}

result<write_concern> pipeline::copies_wanted(const route& to, const http_request& request, const tenant_id& about) const {
  const auto copies = is_write(to.permission) ? read_write_concern(request) : result<write_concern>();
  if (!copies || copies->copies <= 1) return copies;
  const std::size_t nodes = node_.members ? copies_of(*node_.members->groups().home_of(about).status) : 1;
  if (copies->copies > nodes) return failure(ec::no_quorum, "write_concern exceeds the number of replicas, which is " + std::to_string(nodes));
  return copies;
}

boost::asio::awaitable<result<void>> pipeline::count_another(handler_context& outer) {
  const auto& who = *outer.who;
  if (who.own_rate)
    if (const auto own = who.own_rate->admit(system_clock().unix_ms()); !own.admitted) co_return refusal_of(own);
  if (!config_.cluster.enabled || !who.tenant) co_return result<void>();
  const admission_options options{.rates = rates_of(who), .metered = ops::is_metered(who, request_config_)};
  admission_ticket mine;
  co_return co_await tenants_.ledgers.admit(outer.scope, options, mine);
}

/// What the written collection asks of each write; when there are fewer nodes, all of them.
boost::asio::awaitable<write_concern> pipeline::with_factor(request_scope& scope, write_concern wanted) {
  const auto written = scope.seen().collection;
  if (written.empty()) co_return wanted;
  const auto reader = co_await db_.open_catalog(scope, written);
  if (!reader) co_return wanted;  // it is gone
  const std::size_t factor = (*reader)->record().config.write_consistency_factor;
  const auto& home = *node_.members->groups().home_of(scope.who().tenant()).status;
  wanted.copies = std::max(wanted.copies, std::min(factor, copies_of(home)));
  co_return wanted;
}

boost::asio::awaitable<result<http_response>> pipeline::run(const route& to, handler_context& context, write_concern copies,
                                                            const tenant_limits* limits, request_outcome& outcome, request_codec* server) {
  auto& scope = context.scope;
  const auto& tenant = scope.who().tenant();
  const auto began_us = system_clock().steady_us();
  context.called = &to;
  if (const auto* shape = to.shape.get()) {
    if (shape->body) context.body_shape = &*shape->body;
    if (!context.http().parameters.empty() || !shape->reads_body)
      if (const auto checked = co_await check_unread_input(context, *shape); !checked) co_return checked.error();
  }
  if (const auto read = scope.read_allow_partial(); !read) co_return read.error();
  auto handling = server ? server->serve(context) : to.handler ? to.handler(context) : answer_not_implemented();
  auto answer = co_await std::move(handling);
  if (answer && !scope.only_reads() && node_.archive && is_decision(to)) co_await await_decision(*node_.archive, *answer);
  // Encoding the hits has read their segments too.
  if (scope.only_reads() && scope.segments().met_damage()) answer = segment_reads::refusal();
  if (!answer && scope.only_reads() && node_.members) answer = until_store_is_rebuilt(answer.error());
  outcome.seen = scope.seen();
  if (const auto& seen = outcome.seen; seen.searches > 0)
    tenants_.slow.note(tenant, system_clock().steady_us() - began_us, seen.collection, seen.k);
  if (answer && answer->status == 400) outcome.code = ec::bad_request;  // in the protocol's own words
  if (ops::is_log_in(to.function) && answer) outcome.who = context.who;
  // A statement that takes too long is its author's matter.
  const bool too_slow = !answer && answer.error().code == ec::deadline_exceeded && uses_graph(to);
  const bool is_off = !answer && (answer.error().code == ec::not_implemented || answer.error().code == ec::hub_disabled);
  if (!answer && info(answer.error().code).http_status >= 500 && !is_off && !too_slow)
    log_event(log_level::error, "http", "request failed",
              {{"endpoint", to.path}, {"code", info(answer.error().code).name}, {"why", answer.error().log_text},
               {"correlation_id", context.http().correlation_id}, {"traceparent", trace_parent(context.http())}});
  if (const auto stale_ms = std::max(outcome.staleness_ms, scope.seen().staleness_ms); answer && stale_ms)
    answer->headers.push_back({"X-Waggle-Staleness-Ms", std::to_string(*stale_ms)});
  if (answer && scope.seen().lost_points != 0) answer->headers.push_back({"X-Waggle-Lost-Points", std::to_string(scope.seen().lost_points)});
  if (answer && node_.members && (is_write(to.permission) || outcome.seen.permission_class != 0)) {
    const auto& members = *node_.members;
    if (!is_write(to.permission)) copies = read_write_concern(context.http()).value();  // checked by raise_class
    const auto wanted = co_await with_factor(scope, copies);
    if (wanted.more_than_majority())
      if (const auto there = co_await wait_for_copies(wanted, *members.groups().home_of(tenant).status, members.lines(),
                                                      context.http().deadline_steady_us - 100'000);
          !there)
        answer = there.error();
  }
  if (limits && ops::is_metered(*context.who, request_config_)) {
    tenants_.meter.count_searches(tenant, scope.seen().searches);
    if (scope.seen().models.any()) tenants_.meter.count_models(tenant, scope.seen().models);
  }
  if (limits) note_quotas(tenant, scope.seen().quotas, limits->origin);
  co_return answer;
}

}  // namespace waggle::rest
