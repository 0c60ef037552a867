#include "net/peers/peer_door.hpp"

#include <charconv>
#include <map>

#include "actors/cluster/cluster_audit.hpp"
#include "actors/cluster/cluster_roll.hpp"
#include "actors/cluster/membership.hpp"
#include "actors/cluster/state_comparison.hpp"
#include "actors/cluster/state_copy.hpp"
#include "actors/protocol/peer_wire.hpp"
#include "actors/runtime/ask.hpp"
#include "base/clock.hpp"
#include "base/codec.hpp"
#include "net/http/error_body.hpp"
#include "net/http/protocol_header.hpp"
#include "net/peers/peer_lines.hpp"
#include "storage/format_gate.hpp"

namespace waggle {
namespace {
http_response plain(int status, std::string body = {}) {
  http_response response;
  response.status = status;
  response.content_type = "application/octet-stream";
  response.body = std::move(body);
  return response;
}

http_response body_or(int error_status, result<std::string>&& body) { return body ? plain(200, std::move(*body)) : plain(error_status); }

/// Whose leader a client's request is for; null: no such group.
const group_set::group* group_of(const http_request& request, const group_set& groups) {
  const auto text = request.header(peer_wire::group_header).value_or("0");
  std::uint32_t number = 0;
  const auto [end, error] = std::from_chars(text.data(), text.data() + text.size(), number);
  return error == std::errc{} && end == text.data() + text.size() ? groups.find(group_id(number)) : nullptr;
}
}  // namespace

peer_door::peer_door(runtime& rt, const group_set& groups, peer_lines& lines, const peer_trust& trust, state_copy& copies, metric_registry& metrics)
    : rt_(rt),
      groups_(groups),
      lines_(lines),
      trust_(trust),
      copies_(copies),
      received_bytes_(metrics.counter("vectorizer_replication_bytes_received_total",
                                      "Bytes of log entries and Raft messages received from other nodes")) {}

void peer_door::open(http_handler& clients, membership& members, cluster_roll& roll, cluster_audit* audit, state_comparison& states,
                     who_is_awake awake) {
  awake_ = std::move(awake);
  roll_ = &roll;
  audit_ = audit;
  states_ = &states;
  clients_ = &clients;
  members_ = &members;
}

/// Anybody may ask; the first question, with GET, only finds out who answers here.
boost::asio::awaitable<http_response> peer_door::join(http_request& request) {
  const auto refuse = [&](const failure& why) { return error_response(why, request.correlation_id, error_style::native); };
  if (request.method == "GET") co_return plain(200);
  auto* members = members_.load();
  if (!members) co_return refuse(failure(ec::not_ready));
  if (request.unread)
    if (auto came = co_await request.unread->read(sender::unproven); !came) co_return refuse(came.error());
  proven_text asked{request.body, std::string(request.header(peer_wire::proof_header).value_or(""))};
  auto joined = co_await members->admit(std::move(asked), std::string(request.header(peer_wire::mode_header).value_or("nothing")));
  if (!joined) co_return refuse(joined.error());
  auto answer = plain(200, std::move(joined->text));
  answer.headers.push_back({std::string(peer_wire::proof_header), std::move(joined->proof)});
  co_return answer;
}

boost::asio::awaitable<http_response> peer_door::handle(http_request& request) {
  const auto call = request.header(peer_wire::call_header).value_or("");
  if (call == "join") co_return co_await join(request);
  const auto from = trust_.sender_of(request);
  const auto theirs = request.header(peer_wire::mode_header).value_or("nothing");
  if (from == 0 || theirs != lines_.mode()) {
    // It would decide for tenants whom it does not know.
    auto refused = from == 0 ? error_response(failure(ec::forbidden), request.correlation_id, error_style::native)
                             : plain(403, "the other node has " + lines_.mode() + ", this one " + std::string(theirs));
    refused.headers.push_back({std::string(peer_wire::refused_header), "1"});
    co_return refused;
  }
  if (call != "version")
    if (const auto fit = co_await lines_.check_release(from); !fit) {
      if (fit.error().code != ec::conflict) co_return plain(call.empty() ? 421 : 503);
      auto refused = plain(403, fit.error().message);
      refused.headers.push_back({std::string(peer_wire::refused_header), "1"});
      co_return refused;
    }
  if (call.empty()) {
    // Whoever leads now knows better; the sender asks again.
    auto* clients = clients_.load();
    const auto* group = group_of(request, groups_);
    if (!clients || !group || !(group->status->leads || request.header(peer_wire::replica_header))) co_return plain(421);
    request.from_peer = true;
    for (const auto protocol : {grpc_protocol, bolt_protocol})
      if (request.header(protocol_header) == protocol) request.protocol = protocol;
    if (!request.header(peer_wire::streams_header)) request.stream = nullptr;
    const auto* members = members_.load();
    const auto ticket = members && request.method != "GET" ? members->proposal_ticket() : nullptr;
    if (request.header(protocol_header) != grpc_message_protocol) co_return co_await clients->handle(request);
    request.protocol = grpc_protocol;
    co_return co_await grpc_(request);
  }
  if (request.unread)
    if (auto came = co_await request.unread->read(sender::known); !came) co_return plain(400);
  const bool is_chunk = call == "raft-chunk";
  if (call == "raft" || is_chunk) co_return co_await take_messages(from, request.body, is_chunk);
  if (call == "propose") co_return co_await propose_for(request.body);
  if (call == "fetch") {
    byte_reader r(request.body);
    const auto* group = groups_.find(group_id(r.fixed<std::uint32_t>()));
    const auto log_begins = r.fixed<std::uint64_t>();
    if (!r.done() || !group) co_return plain(400);
    // Said before this node began with a copy, it may come after. Without a term the log is not read yet.
    if (group->status->term > 0 && group->status->applied < log_begins) copies_.fetch(from, group->id);
    co_return plain(200);
  }
  if (call == "state") co_return body_or(503, co_await copies_.part(std::move(request.body)));
  if (call == "news") co_return co_await take_news(from, request.body);
  if (call == "awake" && members_.load()) co_return co_await tell_awake(request.body);
  if (call == "roll" && members_.load()) co_return body_or(503, co_await roll_->answer(std::move(request.body)));
  if (call == "audit" && members_.load() && audit_) co_return body_or(503, co_await audit_->tell(std::move(request.body)));
  if (call == "digest" && members_.load()) {
    auto told = co_await states_->digest(std::move(request.body));
    co_return told ? plain(200, std::move(*told)) : plain(told.error().code == ec::conflict ? 409 : 503);
  }
  if (call == "copy" && members_.load()) co_return body_or(400, states_->take_order(request.body));
  if (call == "backup" && members_.load() && backups_) co_return body_or(503, co_await backups_(from, std::move(request.body)));
  if (call == "exports" && members_.load()) co_return body_or(503, co_await exports_(from, std::move(request.body)));
  if (call == "cluster-backup" && !members_.load()) co_return plain(503);  // 404 means that backups are off
  if (call == "cluster-backup" && cluster_backups_) co_return body_or(400, co_await cluster_backups_(from, std::move(request.body)));
  if ((call == "move" || call == "shard") && members_.load()) {
    const auto& answer = call == "move" ? moves_ : shards_;
    auto told = co_await answer(from, std::move(request.body));
    co_return told ? plain(200, std::move(*told)) : plain(400);
  }
  if (call == "damage" && members_.load()) co_return body_or(503, co_await damage_(from, std::move(request.body)));
  if (call == "costs" && members_.load()) co_return body_or(503, co_await costs_(from, std::move(request.body)));
  if (call == "usage" && members_.load()) co_return body_or(503, co_await usage_(from, std::move(request.body)));
  if (call == "segments" && members_.load()) co_return body_or(503, co_await segments_(from, std::move(request.body)));
  if (call == "ready")
    co_return plain(clients_.load() && groups_.count_stalled() == 0 && !groups_.any(&group_status::failed) && !groups_.any(&group_status::disk_full) ? 200 : 503);
  if (call == "shown") co_return co_await wait_until_shown(request.body);
  if (call == "version") {
    std::string version;
    byte_writer(version).fixed(format_gate::newest);
    co_return plain(200, std::move(version));
  }
  auto* members = members_.load();
  if (members && call == "yield") {
    co_await members->yield();
    co_return plain(200);
  }
  if (members && call == "moved") {
    const auto noted = co_await members->moved(from, request.body);
    co_return plain(noted ? 200 : 503);
  }
  if (members && call == "removed") {
    members->leave();
    co_return plain(200);
  }
  co_return plain(404);
}

/// Answered when the core has them: a node that can't keep up gets no more than one request at a time.
boost::asio::awaitable<http_response> peer_door::take_messages(std::uint64_t from, std::string_view body, bool is_chunk) {
  const auto arrived_us = system_clock().steady_us();
  chunks_.expire(arrived_us);
  auto messages = is_chunk ? chunks_.add(from, body, arrived_us) : peer_wire::read_messages(body);
  if (!messages) co_return plain(400);
  received_bytes_.add(body.size());
  std::map<group_id, std::vector<std::string>> by_group;
  for (auto& m : *messages) by_group[m.group].push_back(std::move(m.text));
  bool taken = true;
  for (auto& [id, texts] : by_group) {
    const auto* group = groups_.find(id);
    if (!group) continue;  // added to the cluster a moment ago
    peer_said said{from, std::make_shared<const std::vector<std::string>>(std::move(texts))};
    const auto heard = co_await ask<bool>(rt_, group->actor, std::move(said), limits::ask_deadline_ms_max);
    taken = taken && heard;
  }
  co_return plain(taken ? 200 : 503);
}

boost::asio::awaitable<http_response> peer_door::take_news(std::uint64_t from, std::string_view body) {
  auto list = peer_wire::read_news(body);
  if (!list) co_return plain(400);
  for (auto& [id, news] : *list) {
    const auto* group = groups_.find(id);
    if (news.leader != from) co_return plain(400);
    if (!group) continue;  // it was added, and this node has not applied that yet
    group_is_elsewhere told{std::make_shared<const group_news>(std::move(news))};
    static_cast<void>(co_await ask<bool>(rt_, group->actor, std::move(told), limits::ask_deadline_ms_max));
  }
  co_return plain(200);
}

boost::asio::awaitable<http_response> peer_door::propose_for(std::string_view body) {
  auto asked = peer_wire::read_proposal(body);
  const auto* group = asked ? groups_.find(asked->group) : nullptr;
  if (!group) co_return plain(400);
  const auto* members = members_.load();
  const auto ticket = members ? members->proposal_ticket() : nullptr;
  const auto outcome = co_await ask<write_outcome>(rt_, group->actor, std::move(asked->what), limits::ask_deadline_ms_max);
  co_return plain(200, peer_wire::write_proposal_reply(outcome));
}

boost::asio::awaitable<http_response> peer_door::wait_until_shown(std::string_view body) {
  byte_reader r(body);
  const auto index = r.fixed<std::uint64_t>();
  if (!r.done()) co_return plain(400);
  const auto& status = *groups_.control().status;
  auto waiting = status.progressed.wait([&] { return status.applied >= index; }, std::chrono::seconds(1));
  const bool shown = co_await std::move(waiting);
  co_return plain(shown ? 200 : 503);
}

boost::asio::awaitable<http_response> peer_door::tell_awake(std::string_view body) {
  auto tenants = peer_wire::read_tenants(body);
  if (!tenants) co_return plain(400);
  const auto awake = co_await awake_(std::move(*tenants));
  if (!awake) co_return plain(503);
  co_return plain(200, std::string(awake->begin(), awake->end()));
}

}  // namespace waggle
