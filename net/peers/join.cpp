#include "net/peers/join.hpp"

#include <sys/stat.h>

#include <boost/asio/co_spawn.hpp>
#include <boost/asio/io_context.hpp>
#include <chrono>
#include <fstream>
#include <thread>

#include "base/crypto.hpp"
#include "base/json.hpp"
#include "base/log.hpp"
#include "base/text_out.hpp"
#include "net/http/client.hpp"
#include "net/peers/first_contact.hpp"
#include "actors/protocol/peer_headers.hpp"

namespace waggle {
namespace {
/// False when it is missing or no string.
bool read_text(json_value root, std::string_view name, std::string& to) {
  const auto v = root[name];
  if (v.is_string()) to = v.as_string();
  return v.is_string();
}

result<void> keep(const std::filesystem::path& file, const std::string& word) {
  if (word.empty()) return {};
  std::ofstream out(file);
  ::chmod(file.c_str(), 0600);
  out << word << '\n';
  out.close();
  if (out) return {};
  return failure(ec::io_error, file.string() + " can't be written");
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

result<join_answer> ask_once(const std::string& peer, const newcomer& who, const std::string& public_key) {
  host_to_be host(peer, who.mode);
  http_client_request hello;
  hello.method = "GET";
  if (const auto met = host.call(std::move(hello)); !met) return met.error();
  const auto key = join_key(who.token);
  join_request asked{sha256_hex(who.token), who.name, who.address, who.version, public_key, host.shown(), peer_wire::speaks};
  const auto question = prove_request(write_join_request(asked), key);
  http_client_request request;
  request.body = question.text;
  request.headers.push_back({std::string(peer_wire::proof_header), question.proof});
  const auto reply = host.call(std::move(request));
  if (!reply) return reply.error();
  if (reply->status == 200) {
    const auto proof = find_header(reply->headers, peer_wire::proof_header);
    if (!constant_time_equal(prove_answer(reply->body, key, question.proof).proof, proof))
      return failure(ec::not_ready, peer + ": the answer does not come from the cluster that made the token");
    return read_join_answer(reply->body);
  }
  auto refused = refusal_of(reply->status, reply->body);
  refused.message.insert(0, peer + ": ");
  return refused;
}
}  // namespace

std::string join_key(std::string_view token) { return hmac_sha256_hex(token, "join"); }

proven_text prove_request(std::string text, std::string_view key) {
  auto proof = hmac_sha256_hex(key, "request\n" + text);
  return {std::move(text), std::move(proof)};
}

proven_text prove_answer(std::string text, std::string_view key, std::string_view proof_of_request) {
  auto proof = hmac_sha256_hex(key, std::string("answer\n").append(proof_of_request).append("\n").append(text));
  return {std::move(text), std::move(proof)};
}

std::string write_join_request(const join_request& r) {
  std::string out;
  json_writer(out).begin_object().member("token_digest", r.token_digest).member("name", r.name).member("address", r.address)
      .member("version", r.version).member("public_key", r.public_key).member("shown", r.shown).member("speaks", r.speaks).end_object();
  return out;
}

result<join_request> read_join_request(std::string_view body) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return root.error();
  join_request r;
  for (const auto& [name, to] : {std::pair("token_digest", &r.token_digest), std::pair("name", &r.name), std::pair("address", &r.address),
                                 std::pair("version", &r.version), std::pair("public_key", &r.public_key), std::pair("shown", &r.shown)})
    if (!read_text(*root, name, *to)) return failure::validation(name, "must be a string");
  if (std::uint64_t speaks = 0; (*root)["speaks"].get_uint64(speaks)) r.speaks = static_cast<std::uint32_t>(speaks);
  if (r.address.empty()) return failure::validation("address", "must say where the node can be reached");
  return r;
}

std::string write_join_answer(const join_answer& a) {
  std::string out;
  json_writer(out).begin_object().member_raw("card", write_card(a.card)).member("cluster_id", a.cluster_id)
      .member("jwt_secret", a.jwt_secret).end_object();
  return out;
}

result<join_answer> read_join_answer(std::string_view body) {
  json_parser parser;
  const auto root = parser.parse(body);
  if (!root) return root.error();
  auto card = read_card((*root)["card"].to_text());
  if (!card) return card.error();
  join_answer a{std::move(*card), {}, {}};
  if (!read_text(*root, "cluster_id", a.cluster_id) || !read_text(*root, "jwt_secret", a.jwt_secret)) return failure(ec::corrupt_data);
  return a;
}

failure refusal_of(int status, std::string_view body) {
  json_parser parser;
  std::string why = "status " + std::to_string(status);
  if (const auto root = parser.parse(body)) static_cast<void>(read_text(*root, "message", why));
  return failure(status == 403 ? ec::forbidden : ec::not_ready, std::move(why));
}

result<peer_card> join_cluster(const std::vector<std::string>& peers, const newcomer& who, const std::filesystem::path& node_directory,
                               int patience_ms, bool (*give_up)()) {
  using steady = std::chrono::steady_clock;
  const auto until = steady::now() + std::chrono::milliseconds(patience_ms);
  auto key = new_peer_key();
  const auto public_key = key ? public_key_of(*key) : result<std::string>(key.error());
  if (!public_key) return public_key.error();
  failure last(ec::not_ready, "No node of the cluster was named");
  do {
    for (const auto& peer : peers) {
      auto answer = ask_once(peer, who, *public_key);
      if (answer) {
        answer->card.identity.key = std::move(*key);
        if (auto kept = keep(node_directory / "cluster_id", answer->cluster_id); !kept) return kept.error();
        if (auto kept = keep(node_directory / "jwt_secret.key", answer->jwt_secret); !kept) return kept.error();
        if (auto kept = save_card(node_directory, answer->card); !kept) return kept.error();
        return std::move(answer->card);
      }
      const auto& why = answer.error();
      if (why.code == ec::forbidden) return why;
      if (why.message + why.log_text != last.message + last.log_text)
        log_event(log_level::warn, "cluster", "can't join yet; it is tried again", {{"peer", peer}, {"why", why.log_text.empty() ? why.message : why.log_text}});
      last = why;
    }
    std::this_thread::sleep_for(std::chrono::milliseconds(200));
  } while (steady::now() < until && !give_up());
  return last;
}

}  // namespace waggle
