#include "net/peers/request_forwarder.hpp"

#include <algorithm>
#include <boost/asio/redirect_error.hpp>
#include <boost/asio/steady_timer.hpp>
#include <boost/asio/this_coro.hpp>
#include <boost/asio/use_awaitable.hpp>
#include <charconv>

#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/task_group.hpp"
#include "base/uuid.hpp"
#include "net/http/protocol_header.hpp"
#include "net/http/long_statements.hpp"

namespace waggle {
namespace {
constexpr std::int64_t patience_us = 10'000'000;  ///< for somebody to lead
constexpr std::int64_t farewell_us = 1'000'000;    ///< who led a moment ago may still answer

std::int64_t now_us() { return system_clock().steady_us(); }

bool one_of(std::string_view name, std::initializer_list<std::string_view> list) {
  return std::any_of(list.begin(), list.end(), [name](auto one) { return equals_ignoring_case(name, one); });
}

/// What concerns the connection, and what only nodes say to each other, stays here. So does the page that asks: it was judged here.
bool travels(std::string_view name) {
  return !one_of(name, {"Connection", "Keep-Alive", "Transfer-Encoding", "Content-Length", "Content-Encoding", "Accept-Encoding", "Expect",
                        "Upgrade", "TE", "Trailer", "Origin", "X-Request-Timeout-Ms", "X-Correlation-ID", "X-Request-Id", peer_wire::call_header,
                        peer_wire::client_header, peer_wire::group_header, peer_wire::replica_header, peer_wire::streams_header, protocol_header});
}

/// The server adds these to every answer itself.
bool is_standard(std::string_view name) {
  return one_of(name, {"Date", "Connection", "Content-Length", "Content-Encoding", "Transfer-Encoding", "Vary", "X-Correlation-ID",
                       "X-Content-Type-Options", "X-Frame-Options", "X-XSS-Protection", "Content-Security-Policy", "Referrer-Policy",
                       "Permissions-Policy", "Strict-Transport-Security", endless_header});
}

http_response response_of(http_client_reply reply) {
  http_response out;
  out.status = reply.status;
  out.content_type = {};
  out.body = std::move(reply.body);
  for (auto& h : reply.headers) {
    if (equals_ignoring_case(h.name, "Content-Type") && h.value == "application/json")
      out.content_type = "application/json";
    else if (equals_ignoring_case(h.name, "Content-Type") && h.value == message_content_type)
      out.content_type = message_content_type;
    else if (equals_ignoring_case(h.name, "Cache-Control") && h.value == "no-store")
      out.no_store = true;
    else if (!is_standard(h.name))
      out.headers.push_back(std::move(h));
  }
  return out;
}

/// To the node that has passed a request on: it asks again, whoever leads then.
http_response misdirected() {
  http_response again;
  again.status = 421;
  return again;
}

failure nobody_leads(bool may_have_happened) {
  failure f(ec::no_quorum, may_have_happened ? "The write could not be confirmed; it may have happened. Repeat it with the same request id"
                                             : std::string(sentence_of(failure_reason::no_leader)));
  f.retry_after_seconds = 1;
  return f;
}
}  // namespace

result<std::optional<std::int64_t>> allowed_age_ms(const http_request& request) {
  const auto text = request.parameter("consistency") ? request.parameter("consistency") : request.header("X-Waggle-Consistency");
  if (!text || *text == "strong") return std::optional<std::int64_t>();
  // Qdrant's clients count replicas: 1 is whoever is asked (contract cluster.md §4).
  if (!request.segments.empty() && request.segments.front() == "qdrant") {
    const bool count = !text->empty() && text->size() <= 4 && text->find_first_not_of("0123456789") == text->npos && *text != "0";
    if (*text == "1") return std::optional(any_age_ms);
    if (*text == "majority" || *text == "quorum" || *text == "all" || count) return std::optional<std::int64_t>();
  }
  if (*text == "eventual") return std::optional(any_age_ms);
  constexpr std::string_view bounded = "bounded:";
  std::int64_t ms = 0;
  const auto number = text->starts_with(bounded) ? text->substr(bounded.size()) : std::string_view();
  const auto [end, error] = std::from_chars(number.data(), number.data() + number.size(), ms);
  if (number.empty() || error != std::errc{} || end != number.data() + number.size() || ms < 0)
    return failure::validation("consistency", "must be strong, bounded:<milliseconds> or eventual");
  return std::optional(ms);
}

result<write_concern> read_write_concern(const http_request& request) {
  const auto text = request.parameter("write_concern") ? request.parameter("write_concern") : request.header("X-Waggle-Write-Concern");
  write_concern wanted;
  if (!text || *text == "majority") return wanted;
  wanted.all = *text == "all";
  if (wanted.all) return wanted;
  const auto [end, error] = std::from_chars(text->data(), text->data() + text->size(), wanted.copies);
  if (error != std::errc{} || end != text->data() + text->size() || wanted.copies == 0)
    return failure::validation("write_concern", "must be majority, all or a number of nodes");
  return wanted;
}

/// Gives up a leader that stands still, when another one leads or nobody. An answer that comes while it is made, or is very long, goes on
/// to the client as it comes: then what is given back is its end.
boost::asio::awaitable<result<http_client_reply>> request_forwarder::pass(std::uint64_t leader, const group_status& status, const http_request& request,
                                                                          std::vector<http_header> headers,
                                                                          std::shared_ptr<passed_stream> pieces) {
  http_client_request out;
  out.method = request.grpc_method.empty() ? std::string_view(request.method) : "POST";
  out.url.target = request.grpc_method.empty() ? std::string_view(request.target) : request.grpc_method;
  out.headers = std::move(headers);
  out.body = request.body;
  out.timeout_ms = timeout_ms_until(request.deadline_steady_us);
  if (may_run_in_batches(request))
    out.timeout_ms += batched_statement_ms_max;
  else
    out.headers.push_back({"X-Request-Timeout-Ms", std::to_string(out.timeout_ms)});
  out.sink = pieces;
  struct waiting {
    explicit waiting(const boost::asio::any_io_executor& here) : timer(here) {}
    std::optional<result<http_client_reply>> reply;
    boost::asio::steady_timer timer;  ///< ends early when the reply is there
  };
  const auto here = co_await boost::asio::this_coro::executor;
  const auto state = std::make_shared<waiting>(here);
  auto ask = [this, leader, state, pieces, out = std::move(out)]() mutable -> boost::asio::awaitable<void> {
    result<http_client_reply> reply = failure(ec::internal_error);
    try {
      reply = co_await lines_.send_http(leader, "", std::move(out));
    } catch (const std::exception& e) {
      reply = failure::internal(e.what());
    }
    pieces->all_came();
    state->reply.emplace(std::move(reply));
    state->timer.cancel();
  };
  spawn_logged(here, "request_forwarder", std::move(ask));
  boost::system::error_code ignored;
  for (std::int64_t led_us = now_us(); !state->reply;) {
    if (status.leader == leader) led_us = now_us();
    if (!pieces->begun() && now_us() - led_us > farewell_us) {
      http_client_request hello;
      hello.timeout_ms = static_cast<int>(farewell_us / 1000);
      if (const auto alive = co_await lines_.send_http(leader, "ready", std::move(hello)); !alive && !state->reply && !pieces->begun())
        co_return failure(ec::io_error, "the leader stopped responding");
      led_us = now_us();
      continue;
    }
    // A stream may say nothing for long; its connection tells when the node is gone.
    state->timer.expires_after(pieces->begun() ? std::chrono::milliseconds(60'000) : std::chrono::milliseconds(100));
    co_await state->timer.async_wait(boost::asio::redirect_error(boost::asio::use_awaitable, ignored));
  }
  co_return std::move(*state->reply);
}

/// When nobody leads a group that is elsewhere, old data are there all the same.
request_forwarder::target request_forwarder::whom_to_ask(const group_status& status, bool may_be_old) const {
  if (status.leader != 0 || !may_be_old || !status.elsewhere) return {status.leader, true};
  for (const auto& m : status.members())
    if (m.votes && lines_.reaches(m.id)) return {m.id, false};
  return {0, true};
}

/// Keys that were revoked and tenants that were suspended are group 0's news. Its leader waits so long for whoever does not answer.
bool request_forwarder::knows_who_may_come_in() const {
  const auto& control = *groups_.control().status;
  if (!control.leads) return now_us() - control.fresh_us < doubt_us_;
  // A leader that was paused may have been replaced, unless it is the only voter.
  return now_us() - control.confirmed_us < doubt_us_ || std::ranges::count_if(control.members(), &group_member::votes) < 2;
}

bool request_forwarder::has_leader() const {
  const auto& control = *groups_.control().status;
  return (control.leads || control.leader != 0) && knows_who_may_come_in();
}

boost::asio::awaitable<result<request_forwarder::place>> request_forwarder::find(http_request& request, const tenant_id& about, char permission) {
  // Nodes that a mistaken recovery has given up still have a leader, and go on.
  if (removed_ || (lines_.is_revoked() && !knows_who_may_come_in())) co_return failure(ec::not_ready, "This node was removed from its cluster");
  const auto arrived = now_us();
  const bool leader_first = permission == prefers_leader && !request.from_peer;
  if (permission == prefers_leader) permission = 'R';
  const bool reads = permission == 'R' || permission == 'A' || permission == reads_and_writes;
  const bool writes = permission == 'W' || permission == 'D' || permission == 'C' || permission == reads_and_writes;
  auto age = permission == 'R' ? allowed_age_ms(request) : std::optional<std::int64_t>();
  if (!age) co_return age.error();
  if (request.header("x-hivehub-signature")) age->reset();  // only the leader has seen all of the tenant's nonces
  const auto is_open = [&] { return groups_.door_of(about) == group_set::door::open; };
  const auto as_replica = [&]() -> std::optional<place> {
    if (!*age || !is_open()) return std::nullopt;
    const auto& status = *groups_.home_of(about).status;
    // Since its start it may not have heard anybody: then nobody knows how old its data are.
    const std::int64_t fresh = status.fresh_us;
    const auto staleness = fresh == 0 ? any_age_ms : std::max<std::int64_t>(0, arrived - fresh) / 1000;
    if (status.leads || !status.ready || staleness > **age) return std::nullopt;
    return place{.staleness_ms = fresh == 0 ? std::nullopt : std::optional(staleness)};
  };
  const bool in_doubt = !knows_who_may_come_in();
  if (auto here = as_replica(); here && (!leader_first || in_doubt)) co_return std::move(*here);
  std::vector<http_header> headers;
  const auto until = std::min(arrived + patience_us, request.deadline_steady_us - 100'000);
  for (bool sent = false;;) {
    const bool open = is_open();  // first: when it opens, the home is final
    const auto& group = groups_.home_of(about);
    const auto& status = *group.status;
    const bool led_here = status.leads;
    const std::uint64_t known_leader = status.leader;
    // A write is decided by the log; what is read must be as new as the question.
    const auto can_answer = [&] { return knows_who_may_come_in() && (!reads || status.may_answer(arrived, now_us())); };
    bool retries = age->has_value();  // no event says that another node has become ready, or reachable
    if (!open) {
      // Its tenant crosses into another group.
    } else if (led_here) {
      if (can_answer()) co_return place{.was_in_doubt = in_doubt};
    } else if (request.from_peer) {
      co_return place{.answer = misdirected()};
    } else if (const auto [leader, leads] = whom_to_ask(status, age->has_value()); leader != 0 && leader != lines_.self()) {
      if (headers.empty()) {
        if (request.unread && request.method != "GET")
          if (auto came = co_await request.unread->read(sender::known); !came) co_return came.error();
        // This node's call and the HTTP client each have a copy of the body.
        if (request.memory && request.body.size() > request_memory::free_bytes)
          if (auto room = co_await request.memory->reserve_forwarding(2 * request.body.size()); !room) co_return room.error();
        // With an id it can be sent again, or done here, when the leader is gone, and happens once all the same.
        if (writes && !request.header("X-Waggle-Request-Id")) {
          request.write_id = new_uuid_v4();
          request.headers.push_back({"X-Waggle-Request-Id", request.write_id});
        }
        for (const auto& h : request.headers)
          if (travels(h.name)) headers.push_back({std::string(h.name), std::string(h.value)});
        headers.push_back({"X-Correlation-ID", request.correlation_id});
        headers.push_back({std::string(peer_wire::client_header), request.client_address});
        if (request.protocol == grpc_protocol || request.protocol == bolt_protocol)
          headers.push_back({std::string(protocol_header), std::string(request.grpc_method.empty() ? request.protocol : grpc_message_protocol)});
        if (request.stream) headers.push_back({std::string(peer_wire::streams_header), "1"});
      }
      auto addressed = headers;
      addressed.push_back({std::string(peer_wire::group_header), std::to_string(group.id.value)});
      if (!leads) addressed.push_back({std::string(peer_wire::replica_header), "1"});
      const auto pieces = std::make_shared<passed_stream>(request, &response_of);
      auto reply = co_await pass(leader, status, request, std::move(addressed), pieces);
      pieces->end();
      if (pieces->refused()) co_return failure(ec::not_ready, "Too many streams are open on this node");
      if (pieces->begun()) {
        if (!reply && !pieces->was_left()) co_return reply.error();
        co_return place{.answer = http_response{}};
      }
      if (reply && std::any_of(reply->headers.begin(), reply->headers.end(),
                               [](const auto& h) { return equals_ignoring_case(h.name, peer_wire::refused_header); }))
        co_return failure(ec::not_ready, "The leader refused this node: it was removed from the cluster, or its authentication settings differ from the other nodes'");
      if (reply && reply->status != 421) co_return place{.answer = response_of(std::move(*reply))};
      retries = true;
      sent = sent || (!reply && request.method != "GET");
      if (sent && (permission == 'T' || permission == 'O')) co_return nobody_leads(true);
    }
    if (auto here = as_replica()) co_return std::move(*here);
    if (now_us() >= until) co_return nobody_leads(sent && (writes || !reads));
    const auto changed = [&] {
      return open != is_open() || &group != &groups_.home_of(about) || led_here != status.leads || known_leader != status.leader ||
             (open && led_here && can_answer());
    };
    const auto timeout = retries ? peer_retry_delay(arrived) : wait_time(until - now_us());
    auto waiting = open && led_here ? status.progressed.wait(changed, timeout, &groups_.control().status->progressed) : status.role_changed.wait(changed, timeout);
    co_await std::move(waiting);
  }
}

}  // namespace waggle
