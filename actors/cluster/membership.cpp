#include "actors/cluster/membership.hpp"

#include <algorithm>
#include <fstream>
#include <limits>

#include "actors/cluster/group_changes.hpp"
#include "actors/cluster/handover_gate.hpp"
#include "actors/cluster/warm_replicas.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/lanes.hpp"
#include "base/codec.hpp"
#include "base/crypto.hpp"
#include "base/log.hpp"
#include "cluster/control/effects.hpp"
#include "storage/format_gate.hpp"
#include "storage/seal/secret_file.hpp"

namespace waggle {
namespace {
constexpr int goodbye_ms_max = 2000;
constexpr std::size_t token_characters = 40;
constexpr std::size_t name_bytes_max = 128;

std::string first_word_of(const std::filesystem::path& file) {
  std::string word;
  std::ifstream(file) >> word;
  return word;
}

/// Leads it, and is not the only one who can.
bool can_give(const group_set::group& group) {
  const auto all = group.status->members();
  return group.status->leads && std::count_if(all.begin(), all.end(), [](const auto& m) { return m.votes; }) > 1;
}
}  // namespace

// ---- joining ------------------------------------------------------------------------------------------------------------

membership::reply<std::string> membership::make_token(std::int64_t lifetime_seconds) {
  auto token = random_alphanumeric(token_characters);
  const auto expires = with_.time.unix_ms() + 1000 * lifetime_seconds;
  put_record_op put{std::string(join_tokens_space), sha256_hex(token), std::to_string(expires) + " " + join_key(token), std::uint64_t{0}};
  std::vector<operation> changes{std::move(put)};
  if (const auto kept = co_await with_.records.write(std::move(changes), true); !kept) co_return kept.error();
  co_return token;
}

membership::reply<proven_text> membership::pass_on(proven_text asked) {
  const auto leader = status().leader.load();
  if (leader == 0 || leader == with_.lines.self()) co_return failure(ec::no_quorum);
  auto answer = co_await with_.lines.exchange(leader, "join", std::move(asked.text), peer_rpc::default_timeout_ms, asked.proof);
  if (!answer) co_return failure(ec::no_quorum);
  if (answer->status != 200) co_return refusal_of(answer->status, answer->body);
  proven_text given{std::move(answer->body), std::move(answer->proof)};
  co_return given;
}

membership::reply<void> membership::evict_predecessor(const join_request& asked) {
  // A request that its sender has given up on may arrive after the one that succeeded, while that node is still starting.
  constexpr std::int64_t start_ms_max = 10'000;
  constexpr int answer_ms_max = 1000;
  const auto members = with_.book.all();
  const auto name = asked.name.substr(0, name_bytes_max);
  const auto old = std::find_if(members.begin(), members.end(), [&](const cluster_member& m) {
    return !m.removed && (m.name == name || m.address == asked.address);
  });
  if (old == members.end()) co_return result<void>();
  if (old->name != name || old->address != asked.address) {
    const auto number = std::to_string(old->id);
    co_return failure(ec::forbidden, "Join refused: node " + number + " is " + old->name + " at " + old->address +
                                         ". Choose another cluster.node_id and address, or run: wagglectl remove " + number);
  }
  const failure in_use(ec::not_ready, "Node " + std::to_string(old->id) + " has the name " + old->name + " and the address " + old->address +
                                          ", and may still be running");
  if (with_.lines.reaches(old->id) || std::abs(with_.time.unix_ms() - old->joined_ms) < start_ms_max) co_return in_use;
  const auto answer = co_await with_.lines.exchange(old->id, "ready", std::string(), answer_ms_max);
  if (answer) co_return in_use;
  const auto evicted = co_await evict(old->id);
  if (!evicted) co_return evicted;
  log_event(log_level::warn, "cluster", "a node returned without its data and replaces its former self", {{"member", old->id}, {"name", old->name}});
  co_return result<void>();
}

membership::reply<proven_text> membership::admit(proven_text request, std::string mode) {
  // The leader sees only the mode of the node that passes the request on. The sender is unproven, so it is not told the cluster's.
  if (!status().leads && mode != with_.lines.mode())
    co_return failure(ec::forbidden, "All nodes of a cluster must authenticate clients the same way; the cluster differs from the joining node, which has " + mode);
  if (!status().leads) co_return co_await pass_on(std::move(request));
  auto asked = read_join_request(request.text);
  if (!asked) co_return asked.error();
  const bool only_one = ++admitting_ == 1;
  const std::unique_ptr<std::atomic<int>, decltype([](std::atomic<int>* count) { --*count; })> counted(&admitting_);
  const bool shared = !with_.shared_token.empty() && constant_time_equal(asked->token_digest, sha256_hex(with_.shared_token));
  auto token = with_.book.find_token(asked->token_digest);
  if (shared) token = member_book::token{std::numeric_limits<std::int64_t>::max(), join_key(with_.shared_token), 0};
  const bool proven = token && constant_time_equal(prove_request(request.text, token->key).proof, request.proof);
  if (!proven || token->expires_ms < with_.time.unix_ms()) co_return failure(ec::forbidden, "The join token is unknown, used or expired, or the nodes differ in cluster.join_secret");
  if (mode != with_.lines.mode())
    co_return failure(ec::forbidden, "All nodes of a cluster must authenticate clients the same way: the cluster has " + with_.lines.mode() + ", the joining node has " + mode);
  const auto own = digest_of_certificate(first_certificate(with_.identity.certificates));
  if (!with_.book.has_certificate(own)) co_return failure(ec::not_ready);  // not written down yet
  if (!with_.book.has_certificate(asked->shown)) co_return failure(ec::forbidden, "Join refused: the certificate that the joining node saw belongs to no member; check cluster.peers, and that no proxy terminates TLS between the nodes");
  if (asked->speaks < format_gate::oldest) co_return format_gate::too_old(ec::forbidden, "Join refused: the joining node");
  // What the others know may be in the log already.
  if (asked->speaks < format_gate::active_version())
    co_return failure(ec::forbidden, "Join refused: all members run a newer version than the joining node; upgrade it");
  if (!only_one) co_return failure(ec::not_ready, "Another node is joining; this one is next");
  if (shared) {
    const auto evicted = co_await evict_predecessor(*asked);
    if (!evicted) co_return evicted.error();
  }
  for (const auto& m : status().members())  // one at a time; the token stays good
    if (!m.has_joined()) {
      const auto number = std::to_string(m.id);
      co_return failure(ec::not_ready, "Node " + number + " is still joining, and nodes join one at a time. If it is permanently lost, run: wagglectl remove " + number);
    }
  if (defers_join && defers_join()) co_return failure(ec::not_ready, "A rebalance is moving a tenant; the node can join after that move");
  cluster_member fresh{0, asked->name.substr(0, name_bytes_max), asked->address, asked->version, {}, with_.time.unix_ms(), false};
  fresh.speaks = asked->speaks;
  const auto jwt_secret = secret_file::read(with_.node_directory / "jwt_secret.key");
  if (!jwt_secret) co_return jwt_secret.error();
  join_answer answer{{0, {}, {}}, first_word_of(with_.node_directory / "cluster_id"), *jwt_secret, true};
  answer.card.groups = with_.groups.hashed();
  for (const auto& m : with_.book.all()) {
    fresh.id = std::max(fresh.id, m.id);
    if (!m.removed) answer.card.peers.push_back({m.id, m.address, m.certificate});
  }
  answer.card.member = ++fresh.id;
  auto certificates = vouch(with_.identity, fresh.id, asked->public_key);
  if (!certificates) co_return certificates.error();
  fresh.certificate = first_certificate(*certificates);
  answer.card.identity.certificates = std::move(*certificates);
  // Both or neither: a token is used once, a number given once.
  std::vector<operation> changes{put_member(fresh, 0)};
  if (!shared) changes.emplace_back(put_record_op{std::string(join_tokens_space), asked->token_digest, "0", token->version});
  make_room(fresh.id, fresh.joined_ms, changes);
  if (const auto noted = co_await with_.records.write(std::move(changes), true); !noted) co_return noted.error();
  if (const auto added = co_await change_group(with_.groups.control(), change_member::act::add, fresh.id); !added) co_return added.error();
  log_event(log_level::info, "cluster", "a node joins", {{"member", fresh.id}, {"name", fresh.name}, {"address", fresh.address}});
  co_return prove_answer(write_join_answer(answer), token->key, request.proof);
}

void membership::make_room(std::uint64_t fresh, std::int64_t joined_ms, std::vector<operation>& changes) const {
  placement_rules rules{.factor = with_.replication_factor, .able = {fresh}, .leaving = {}, .gone = {}, .evenly = false};
  for (const auto& group : with_.groups) {
    if (group.id == group_id{}) continue;
    auto [placed, version] = with_.placements.find(group.id).value_or(placement_book::entry{});
    if (version == 0)
      for (const auto& m : group.status->members()) move_replica(placed.nodes, {group.id, 0, m.id});
    std::erase_if(placed.nodes, [this](std::uint64_t id) { return with_.book.find(id).value_or(member_book::entry()).member.removed; });
    const auto missing = placed.nodes.empty() ? std::vector<replica_move>() : plan_replicas({{group.id, placed.nodes}}, rules);
    if (missing.empty() && version > 0) continue;
    placed.before = placed.nodes;
    placed.since_ms = joined_ms;  // `placer::is_joining` recognizes the join by it
    for (const auto& move : missing) move_replica(placed.nodes, move);
    if (!placed.nodes.empty()) changes.push_back(put_placement(group.id, placed, version));
  }
}

membership::reply<void> membership::remove(std::uint64_t member) {
  auto known = with_.book.find(member);
  const auto group = status().members();
  const bool takes_part = std::any_of(group.begin(), group.end(), [&](const auto& m) { return m.id == member; });
  const bool struck_off = !known || known->member.removed;
  if (!takes_part && struck_off) co_return failure(ec::node_not_found);
  if (member == with_.lines.self()) co_return failure(ec::conflict, "Node " + std::to_string(member) + " is the leader; transfer leadership with `wagglectl failover` first");
  // Asked again, because only half of it was done: either half may be.
  if (takes_part) {
    static_cast<void>(co_await with_.lines.call(member, "yield", std::string(), goodbye_ms_max));  // else the others elect
    if (const auto removed = co_await change_group(with_.groups.control(), change_member::act::remove, member); !removed) co_return removed.error();
    // As long as this node is believed: afterwards nobody can tell it, and it would go on showing what it has. Not to whom `strike_off` finds:
    // they may be a majority that was given up by mistake.
    static_cast<void>(co_await with_.lines.call(member, "removed", std::string(), goodbye_ms_max));
  }
  // Read again: the controller strikes off a member that has left the group, and may have been faster.
  const auto recorded = [&] {
    known = with_.book.find(member);
    return !known || known->member.removed;
  };
  if (recorded()) co_return result<void>();
  known->member.removed = true;
  std::vector<operation> changes{put_member(known->member, known->version)};
  // It has what proves a token: none that is open may let it in again.
  for (const auto& token : with_.book.open_tokens()) changes.push_back(put_record_op{std::string(join_tokens_space), token, "0", std::nullopt});
  const auto noted = co_await with_.records.write(std::move(changes), false);
  if (!noted) co_return recorded() ? result<void>() : noted;
  log_event(log_level::warn, "cluster", "a node was removed", {{"member", member}, {"name", known->member.name}});
  co_return result<void>();
}

membership::reply<void> membership::moved(std::uint64_t member, std::string address) {
  auto known = with_.book.find(member);
  if (!known || known->version == 0 || known->member.removed || address.empty()) co_return failure(ec::node_not_found);
  log_event(log_level::info, "cluster", "a node has another address", {{"member", member}, {"address", address}});
  with_.book.found_at(member, address);  // to write it down may take its vote
  known->member.address = std::move(address);
  std::vector<operation> changes{put_member(known->member, known->version)};
  co_return co_await with_.records.write(std::move(changes), false);
}

membership::reply<bool> membership::drain(std::uint64_t member, bool on) {
  constexpr int attempts_max = 3;
  constexpr std::chrono::milliseconds patience{5000}, election{100};
  for (int attempt = 1;; ++attempt) {
    auto known = with_.book.find(member);
    if (!known || known->version == 0 || known->member.removed) co_return failure(ec::node_not_found);
    if (std::exchange(known->member.draining, on) == on) break;
    std::vector<operation> changes{put_member(known->member, known->version)};
    const auto noted = co_await with_.records.write(std::move(changes), false);
    // A node that has just been upgraded writes its record, too.
    if (!noted && noted.error().code == ec::conflict && attempt < attempts_max) continue;
    if (!noted) co_return noted.error();
    log_event(log_level::info, "cluster", on ? "a node drains" : "a node drains no longer", {{"member", member}, {"name", known->member.name}});
    break;
  }
  if (!on) co_return false;
  const auto leads = [member](const group_set::group& group) { return group.status->leader == member; };
  const auto elects = [](const group_set::group& group) { return group.status->leader == 0; };
  co_await await_groups(with_.groups, leads, patience);
  co_await await_groups(with_.groups, elects, election);  // the last transfer has only begun
  co_return std::none_of(with_.groups.begin(), with_.groups.end(), leads);
}

membership::reply<void> membership::change_group(const group_set::group& group, change_member::act what, std::uint64_t member) {
  change_member message{what, member, what == change_member::act::add ? "member-" + std::to_string(member) : std::string()};
  const auto asked = co_await ask<bool>(with_.rt, group.actor, std::move(message), limits::ask_deadline_ms_max);
  co_return asked ? result<void>() : asked.error();
}

membership::reply<void> membership::change_replica(effect::change_replica change) {
  if (change.what == change_member::act::lead)
    if (const bool able = co_await can_serve(change.node); !able) co_return failure(ec::not_ready);
  if (change.what == change_member::act::lead && !with_.warm.may_hand_over(change.group, change.node)) co_return failure(ec::not_ready);
  if (change.what == change_member::act::lead) {
    const auto placed = with_.placements.find(change.group).value_or(placement_book::entry()).placed;
    const bool leaves = !placed.nodes.empty() && std::ranges::count(placed.nodes, with_.lines.self()) == 0;
    auto need = leaves || placed.leader == change.node ? handover_need::required : handover_need::optional;
    if (with_.warm.is_waived(change.group, change.node)) need = handover_need::urgent;
    if (const bool begun = co_await handovers().begin(change.group, need); !begun) co_return failure(ec::not_ready);
  }
  auto done = co_await change_group(*with_.groups.find(change.group), change.what, change.node);
  if (const auto known = with_.book.find(change.node); known && done && change.what == change_member::act::vote && change.group == group_id{})
    log_event(log_level::info, "cluster", "a node has caught up and votes", {{"member", change.node}, {"name", known->member.name}});
  co_return done;
}

boost::asio::awaitable<void> membership::resign(wait_time limit) {
  const auto until_us = with_.time.steady_us() + limit.count();
  co_await yield();
  co_await await_groups(with_.groups, can_give, limit);
  // The writes of other nodes' jobs that arrived during the transfer are on their way to the successor.
  while (proposals_.use_count() > 1 && with_.time.steady_us() < until_us) co_await sleep_for(std::chrono::milliseconds(5));
}

bool membership::draining(std::uint64_t member) const {
  const auto known = with_.book.find(member);
  return known && known->member.draining;
}

boost::asio::awaitable<bool> membership::can_serve(std::uint64_t member) {
  const auto reply = co_await with_.lines.call(member, "ready", std::string(), 300);
  co_return reply.has_value();
}

boost::asio::awaitable<void> membership::yield(bool anyway) {
  if (std::none_of(with_.groups.begin(), with_.groups.end(), can_give)) co_return;
  std::set<std::uint64_t> able;
  for (const auto& m : status().members())
    if (m.id != with_.lines.self() && !draining(m.id) && co_await can_serve(m.id)) able.insert(m.id);
  for (const auto& group : with_.groups) {
    if (!can_give(group)) continue;
    group_member to;  // 0: the group knows best
    std::pair<bool, std::uint64_t> best{false, 0};
    for (const auto& m : group.status->members()) {
      if (!m.votes || !able.contains(m.id) || m.matched == 0) continue;
      const std::pair<bool, std::uint64_t> rank{with_.warm.is_warm(group.id, m.id), m.matched};
      if (rank <= best) continue;
      best = rank;
      to = m;
    }
    const bool urgent = anyway || with_.groups.any(&group_status::disk_full);
    if (!urgent && to.id != 0 && !with_.warm.may_hand_over(group.id, to.id)) continue;
    if (to.id == 0 && !anyway) continue;
    // A node that stops has given its jobs their time already.
    bool begun = anyway && (to.id == 0 || group.status->hands_over(with_.time.steady_us()));
    if (!begun) begun = co_await handovers().begin(group.id, urgent ? handover_need::urgent : handover_need::required);
    if (begun) static_cast<void>(co_await hand_over(to.id, group));
  }
}

boost::asio::awaitable<void> membership::spread(std::uint64_t index) {
  const auto begun = with_.time.steady_us();
  auto until = begun;
  const auto wait_for = [&](const cluster_member& m) -> boost::asio::awaitable<void> {
    if (m.removed || m.id == with_.lines.self()) co_return;
    const auto doubt_us = std::max(m.doubt_us, with_.doubt_us);  // its election timeout may be longer
    if (begun - with_.lines.heard_us(m.id) > doubt_us) {
      // In doubt, unless the leader still reaches it: then it hears of this with the next heartbeat.
      if (!status().leads) until = std::max(until, begun + doubt_us / 4);
      co_return;
    }
    std::string body;
    byte_writer(body).fixed(index);
    const auto timeout_ms = static_cast<int>(std::max<std::int64_t>(1, doubt_us / 1000));
    const auto reply = co_await with_.lines.call(m.id, "shown", std::move(body), timeout_ms);
    if (!reply) until = std::max(until, begun + doubt_us);
  };
  const auto members = with_.book.all();
  co_await for_each_at_once(members, wait_for);
  if (const wait_time left(until - with_.time.steady_us()); left.count() > 0) co_await sleep_for(left);
}

boost::asio::awaitable<void> membership::call_members_if_cut_off() {
  if (status().leads || with_.time.steady_us() - status().fresh_us < with_.doubt_us) co_return;
  const auto call = [this](const cluster_member& m) -> boost::asio::awaitable<void> {
    if (!m.removed && m.id != with_.lines.self()) static_cast<void>(co_await with_.lines.ask_version(m.id));
  };
  const auto members = with_.book.all();
  co_await for_each_at_once(members, call);
}

boost::asio::awaitable<void> membership::register_self() {
  const auto known = with_.book.find(with_.lines.self()).value_or(member_book::entry());
  auto now = known.member;
  now.id = with_.lines.self();
  now.name = with_.name;
  now.address = with_.address;
  now.version = with_.version;
  now.speaks = format_gate::newest;
  now.doubt_us = with_.doubt_us;
  now.zone = with_.zone;
  now.certificate = first_certificate(with_.identity.certificates);
  if (now.joined_ms == 0) now.joined_ms = with_.time.unix_ms();
  if ((known.version > 0 && now == known.member) || known.member.removed) co_return with_.registered();
  // Others can't tell it who leads as long as they look for it at the old address.
  if (known.version > 0 && now.address != known.member.address && status().leader == 0) {
    for (const auto& m : with_.book.all()) {
      if (m.removed || m.id == now.id) continue;
      const auto noted = co_await with_.lines.call(m.id, "moved", now.address);
      if (noted) break;
    }
    co_return;
  }
  std::vector<operation> changes{put_member(now, known.version)};
  static_cast<void>(co_await with_.records.write(std::move(changes), false));  // else the next beat
}

}  // namespace waggle
