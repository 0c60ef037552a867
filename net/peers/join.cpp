#include "net/peers/join.hpp"

#include <map>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <fstream>
#include <thread>
#include <utility>

#include "base/crypto.hpp"
#include "base/log.hpp"
#include "cluster/control/bootstrap_protocol.hpp"
#include "cluster/control/node_secrets.hpp"
#include "cluster/control/peer_card.hpp"
#include "net/http/client.hpp"
#include "net/peers/first_contact.hpp"
#include "actors/protocol/peer_headers.hpp"
#include "storage/format_gate.hpp"

namespace waggle {
namespace {
result<void> keep(const std::filesystem::path& file, const std::string& word) {
  return word.empty() ? result<void>() : write_file(file, word + '\n');
}

result<void> keep_secret(const std::filesystem::path& file, const join_answer& answer) {
  if (answer.jwt_secret.empty()) return {};
  return save_node_secret(file, answer.jwt_secret);
}

/// One node of the cluster, asked by one that is alone.
class host_to_be {
 public:
  host_to_be(std::string address, std::string mode) : address_(std::move(address)), mode_(std::move(mode)) {}

  result<http_client_reply> call(http_client_request request) {
    auto url = parse_http_url("https://" + address_ + "/");
    if (!url) return url.error();
    request.url = std::move(*url);
    request.headers.push_back({std::string(peer_wire::call_header), "join"});
    request.headers.push_back({std::string(peer_wire::mode_header), mode_});
    result<http_client_reply> reply = failure(ec::io_error);
    boost::asio::io_context context;
    http_client client(contact_.context());
    boost::asio::co_spawn(
        context, [&]() -> boost::asio::awaitable<void> { reply = co_await client.call(std::move(request)); },
        [](std::exception_ptr) {});
    context.run();
    return reply;
  }
  const std::string& shown() const { return contact_.digest; }

 private:
  const std::string address_, mode_;
  first_contact contact_;
};

failure still_waiting(const std::string& peer, const waiting_node& other, const std::string& founder) {
  if (other.address != peer) return {ec::not_ready, peer + ": the node advertises " + other.address + ", and cluster.peers must name it so"};
  if (other.founder != founder)
    return {ec::not_ready, peer + ": the node's cluster.peers begins with " + other.founder + ", and this node's with " + founder};
  return {ec::not_ready, peer + ": the node is waiting for " + founder + " to create the cluster"};
}

/// Sets `agrees` if the peer has no data and waits for `founder`.
result<join_answer> ask_once(const std::string& peer, const newcomer& who, const std::string& public_key, const std::string& founder, bool& agrees) {
  host_to_be host(peer, who.mode);
  http_client_request hello;
  hello.method = "GET";
  if (const auto met = host.call(std::move(hello)); !met) return met.error();
  const auto key = join_key(who.token);
  join_request asked{sha256_hex(who.token), who.name, who.address, who.version, public_key, host.shown(), format_gate::newest};
  const auto question = prove_request(write_join_request(asked), key);
  http_client_request request;
  request.body = question.text;
  request.headers.push_back({std::string(peer_wire::proof_header), question.proof});
  const auto reply = host.call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status == 200) {
    const auto proof = find_header(reply->headers, peer_wire::proof_header);
    if (!constant_time_equal(prove_answer(reply->body, key, question.proof).proof, proof))
      return failure(ec::not_ready, peer + ": the response is not from the cluster that issued the join token; check cluster.peers");
    return read_join_answer(reply->body);
  }
  if (const auto other = read_waiting_answer({reply->body, find_header(reply->headers, peer_wire::proof_header)}, question, who.token)) {
    agrees = other->address == peer && other->founder == founder;
    return still_waiting(peer, *other, founder);
  }
  auto refused = refusal_of(reply->status, reply->body);
  refused.message.insert(0, peer + ": ");
  return refused;
}

/// `founder`: the node that may create the cluster; "" if none may.
result<std::optional<peer_card>> ask_in_turn(const std::vector<std::string>& peers, const newcomer& who, const std::string& founder,
                                             const std::filesystem::path& node_directory, int patience_ms, bool (*give_up)()) {
  using steady = std::chrono::steady_clock;
  const auto until = steady::now() + std::chrono::milliseconds(patience_ms);
  auto key = new_peer_key();
  const auto public_key = key ? public_key_of(*key) : result<std::string>(key.error());
  if (!public_key) return public_key.error();
  failure last(ec::not_ready, "No cluster member to join was given; set cluster.peers");
  std::map<std::string, std::string> logged;  // by peer
  do {
    bool all_agree = true;
    for (const auto& peer : peers) {
      bool agrees = false;
      auto answer = ask_once(peer, who, *public_key, founder, agrees);
      all_agree = all_agree && agrees;
      // Only this answer tells, and a node without data has nothing to lose by it.
      if (answer && !answer->finalized)
        return format_gate::too_old(ec::conflict, "Join given up; run `wagglectl remove " + std::to_string(answer->card.member) + "`. The cluster");
      if (answer) {
        answer->card.identity.key = std::move(*key);
        if (auto kept = keep(node_directory / "cluster_id", answer->cluster_id); !kept) return kept.error();
        if (auto kept = keep_secret(node_directory / "jwt_secret.key", *answer); !kept) return kept.error();
        if (auto kept = save_card(node_directory, answer->card); !kept) return kept.error();
        return std::optional(std::move(answer->card));
      }
      const auto& why = answer.error();
      if (why.code == ec::forbidden) return why;
      const auto& text = why.log_text.empty() ? why.message : why.log_text;
      if (std::exchange(logged[peer], text) != text) log_event(log_level::warn, "cluster", "can't join yet; it is tried again", {{"peer", peer}, {"why", text}});
      last = why;
    }
    if (all_agree && who.address == founder) return std::optional<peer_card>();
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  } while (steady::now() < until && !give_up());
  if (logged.empty()) return last;
  last.message = "The node at " + who.address + " could not join through any of cluster.peers";
  for (const auto& [peer, text] : logged) last.message += ". " + (text.starts_with(peer) ? text : peer + ": " + text);
  last.log_text = last.message;
  return last;
}
}  // namespace

result<peer_card> join_cluster(const std::vector<std::string>& peers, const newcomer& who, const std::filesystem::path& node_directory,
                               int patience_ms, bool (*give_up)()) {
  auto card = ask_in_turn(peers, who, "", node_directory, patience_ms, give_up);
  if (!card) return card.error();
  return std::move(**card);
}

result<std::optional<peer_card>> join_or_bootstrap(const std::vector<std::string>& peers, const newcomer& who,
                                                   const std::filesystem::path& node_directory, int patience_ms, bool (*give_up)()) {
  auto others = peers;
  std::erase(others, who.address);
  return ask_in_turn(others, who, peers.front(), node_directory, patience_ms, give_up);
}

}  // namespace waggle
