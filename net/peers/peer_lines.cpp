#include "net/peers/peer_lines.hpp"

#include "actors/cluster/state_copy.hpp"
#include "base/clock.hpp"
#include "base/codec.hpp"
#include "base/log.hpp"
#include "storage/format_gate.hpp"

namespace waggle {
namespace {
constexpr int raft_call_ms_max = 5000;
constexpr std::chrono::milliseconds first_pause{20}, last_pause{500};
constexpr std::size_t answer_bytes_max = std::size_t{256} << 20;

std::int64_t steady_now_us() { return system_clock().steady_us(); }

bool is_recorded_as_too_old(const std::optional<member_book::entry>& known) {
  return known && known->version > 0 && known->member.speaks < format_gate::oldest;
}
}  // namespace

peer_lines::peer_lines(runtime& rt, const member_book& book, std::uint64_t self, std::string mode,
                       std::shared_ptr<boost::asio::ssl::context> tls,
                       metric_registry& metrics)
    : next_transfer_(static_cast<std::uint64_t>(system_clock().unix_ms()) << 20),
      book_(book),
      self_(self),
      mode_(std::move(mode)),
      client_(std::move(tls)),
      sent_bytes_(metrics.counter("vectorizer_replication_bytes_sent_total", "Bytes of log entries and Raft messages sent to other nodes")),
      dropped_(metrics.counter("waggle_peer_messages_dropped_total", "Raft messages that could not be sent; Raft resends them")) {
  for (std::size_t i = 0; i < rt.workers(); ++i) tasks_.emplace_back(rt, "peer_transport", &rt.context(i));
}

boost::asio::awaitable<result<void>> peer_lines::check_release(std::uint64_t peer) {
  if (!is_recorded_as_too_old(book_.find(peer))) co_return result<void>();
  // The record may be out of date, and the peer needs this node to correct it.
  const auto speaks = co_await ask_version(peer);
  if (!speaks) co_return speaks.error();
  if (*speaks < format_gate::oldest) co_return format_gate::too_old(ec::conflict, "Node " + std::to_string(peer));
  co_return result<void>();
}

boost::asio::awaitable<result<http_client_reply>> peer_lines::send_http(std::uint64_t peer, std::string_view call,
                                                                        http_client_request request) {
  const auto known = book_.find(peer);
  if (!known || known->member.address.empty()) co_return failure(ec::io_error, "the node's address is not known");
  if (call != "version" && is_recorded_as_too_old(known))
    if (const auto fit = co_await check_release(peer); !fit) co_return fit.error();
  auto url = parse_http_url("https://" + known->member.address);
  if (!url) co_return url.error();
  if (!request.url.target.empty()) url->target = std::move(request.url.target);
  request.url = std::move(*url);
  request.server_name = name_of_member(peer);
  if (!call.empty()) request.headers.push_back({std::string(peer_wire::call_header), std::string(call)});
  request.headers.push_back({std::string(peer_wire::mode_header), mode_});
  request.answer_bytes_max = answer_bytes_max;
  auto reply = co_await client_.call(std::move(request));
  if (!reply && reply.error().reason == failure_reason::certificate_revoked && !is_revoked_.exchange(true))
    log_event(log_level::error, "cluster", "a member says that this node was removed from its cluster", {{"member", peer}});
  // A release that cannot tell its version is refused, so it does not count as reachable.
  if (reply && (call != "version" || reply->status != peer_reply::unknown_method)) {
    const std::lock_guard guard(lock_);
    lines_[peer].heard_us = steady_now_us();
  }
  co_return reply;
}

boost::asio::awaitable<result<peer_reply>> peer_lines::exchange(std::uint64_t peer, std::string_view method, std::string body, int timeout_ms,
                                                                std::string_view proof) {
  http_client_request request;
  request.body = std::move(body);
  request.timeout_ms = timeout_ms;
  if (!proof.empty()) request.headers.push_back({std::string(peer_wire::proof_header), std::string(proof)});
  auto reply = co_await send_http(peer, method, std::move(request));
  if (!reply) co_return reply.error();
  co_return peer_reply{reply->status, std::move(reply->body), find_header(reply->headers, peer_wire::proof_header)};
}

std::int64_t peer_lines::heard_us(std::uint64_t peer) const {
  const std::lock_guard guard(lock_);
  const auto it = lines_.find(peer);
  return it == lines_.end() ? 0 : it->second.heard_us;
}

bool peer_lines::reaches(std::uint64_t peer) const {
  constexpr std::int64_t silent_us_max = 3'000'000;
  const auto heard = heard_us(peer);
  return peer == self_ || (heard > 0 && steady_now_us() - heard < silent_us_max);
}

// ---- raft's messages ----------------------------------------------------------------------------------------------------

void peer_lines::send(std::uint64_t peer, group_id group, std::string raft_message) { enqueue(peer, {group, std::move(raft_message)}, false); }

void peer_lines::send_ahead(std::uint64_t peer, group_id group, std::string raft_message) { enqueue(peer, {group, std::move(raft_message)}, true); }

bool peer_lines::backlogged(std::uint64_t peer, group_id group) const {
  const std::lock_guard guard(lock_);
  const auto it = lines_.find(peer);
  return it != lines_.end() && it->second.outbox.backlogged(group);
}

void peer_lines::enqueue(std::uint64_t peer, peer_wire::raft_message message, bool ahead) {
  std::unique_lock guard(lock_);
  const auto placed = lines_[peer].outbox.push(std::move(message), ahead);
  guard.unlock();
  if (placed.dropped) dropped_.add();
  // Groups speak in the same moment: the task starts later, so the first one waits for the others.
  if (placed.opened) tasks(peer).supervise([this, peer, lane = placed.lane] { return deliver(peer, lane); });
}

std::vector<peer_wire::raft_message> peer_lines::take(std::uint64_t peer, raft_outbox::lane_id lane) {
  const std::lock_guard guard(lock_);
  return lines_[peer].outbox.take(lane);
}

bool peer_lines::turns(std::uint64_t peer, bool reached) {
  const std::lock_guard guard(lock_);
  return std::exchange(lines_[peer].reached, reached) != reached;
}

void peer_lines::drop(std::uint64_t peer, raft_outbox::lane_id lane) {
  const std::lock_guard guard(lock_);
  dropped_.add(lines_[peer].outbox.clear(lane));
}

boost::asio::awaitable<result<peer_reply>> peer_lines::transmit(std::uint64_t peer, const std::vector<peer_wire::raft_message>& batch) {
  constexpr std::size_t bytes_per_ms_min = 4096;
  const auto size = batch.front().text.size();
  const bool chunked = size > raft_chunk_bytes;
  const auto transfer = next_transfer_++;
  for (std::size_t offset = 0;; offset += raft_chunk_bytes) {
    auto body = chunked ? encode_raft_chunk(batch.front(), transfer, offset) : peer_wire::write_messages(batch);
    const auto bytes = body.size();
    const std::string_view method = chunked ? "raft-chunk" : "raft";
    const int timeout_ms = raft_call_ms_max + static_cast<int>(bytes / bytes_per_ms_min);
    auto reply = co_await exchange(peer, method, std::move(body), timeout_ms);
    if (!reply || reply->status != 200) co_return reply;
    sent_bytes_.add(bytes);
    if (!chunked || offset + raft_chunk_bytes >= size) co_return reply;
  }
}

/// One request at a time: what comes meanwhile goes together in the next.
boost::asio::awaitable<void> peer_lines::deliver(std::uint64_t peer, raft_outbox::lane_id lane) {
  auto pause = first_pause;
  for (auto batch = take(peer, lane); !batch.empty(); batch = take(peer, lane)) {
    const auto reply = co_await transmit(peer, batch);
    if (reply && reply->status == 200) {
      if (turns(peer, true)) log_event(log_level::info, "cluster", "a node can be reached again", {{"member", peer}});
      pause = first_pause;
      continue;
    }
    if (turns(peer, false))
      log_event(log_level::warn, "cluster", "a node can't be reached",
                {{"member", peer}, {"why", !reply ? reply.error().log_text : reply->status == 403 ? reply->body : "status " + std::to_string(reply->status)}});
    dropped_.add(batch.size());
    co_await tasks(peer).sleep(pause);
    pause = std::min(2 * pause, last_pause);
    drop(peer, lane);  // old by now
  }
}

void peer_lines::offer_state(std::uint64_t peer, group_id group, std::uint64_t log_begins) {
  constexpr std::int64_t every_us = 2'000'000;
  {
    const std::lock_guard guard(lock_);
    auto& offered_us = lines_[peer].offered_us[group];
    if (offered_us > 0 && steady_now_us() - offered_us < every_us) return;
    offered_us = steady_now_us();
  }
  std::string body;
  byte_writer w(body);
  w.fixed(group.value);
  w.fixed(log_begins);
  tasks(peer).spawn(ask_to_fetch(peer, std::move(body)));
}

boost::asio::awaitable<void> peer_lines::ask_to_fetch(std::uint64_t peer, std::string body) {
  static_cast<void>(co_await call(peer, "fetch", std::move(body), raft_call_ms_max));
}

bool peer_lines::wants_state(group_id group) const {
  auto* copies = copies_.load();
  return copies && copies->wanted(group);
}

void peer_lines::take_state(group_id group, state_snapshot now) { copies_.load()->take(group, std::move(now)); }

// ---- proposals of this node, made by the leader -------------------------------------------------------------------------

void peer_lines::propose_at(std::uint64_t leader, group_id group, const propose& what, proposed done) {
  tasks(next_worker_++).spawn(carry(leader, peer_wire::write_proposal(group, what), std::move(done)));
}

boost::asio::awaitable<void> peer_lines::carry(std::uint64_t leader, std::string body, proposed done) {
  const auto reply = co_await call(leader, "propose", std::move(body), limits::ask_deadline_ms_max);
  if (reply) {
    done(peer_wire::read_outcome(*reply));
    co_return;
  }
  failure unknown(ec::no_quorum, "The leader did not answer; the write may have happened");
  unknown.retry_after_seconds = 1;
  done(unknown);
}

}  // namespace waggle
