// Nodes know each other by certificates: TLS handshakes in memory between members, newcomers, removed ones and strangers.
#include <doctest/doctest.h>
#include <openssl/ssl.h>

#include <fstream>

#include "base/crypto.hpp"
#include "net/peers/join.hpp"
#include "net/peers/peer_trust.hpp"

using namespace waggle;

namespace {

struct node {
  peer_card card;
  std::unique_ptr<member_book> book = std::make_unique<member_book>();

  void knows(const node& other, bool removed = false, std::uint64_t version = 7) {
    const cluster_member member{other.card.member, "n", "a:1", "1", first_certificate(other.card.identity.certificates), 1, removed};
    book->take({{std::string(members_space), std::to_string(member.id), encode_member(member), version}});
  }
};

node founder(std::uint64_t number = 1) {
  node made;
  auto card = first_card(number);
  REQUIRE(card.has_value());
  made.card = std::move(*card);
  return made;
}

node vouched_for(const node& by, std::uint64_t number) {
  node made;
  made.card.member = number;
  made.card.identity.key = new_peer_key().value();
  made.card.identity.certificates = vouch(by.card.identity, number, public_key_of(made.card.identity.key).value()).value();
  return made;
}

/// Whether both agree; `expected`: whom the client wants to reach.
bool meet(const node& client, const node& server, std::uint64_t expected = 0) {
  metric_registry metrics;
  const peer_trust of_client(client.card, *client.book, metrics), of_server(server.card, *server.book, metrics);
  const auto asks = of_client.context().value(), answers = of_server.context().value();
  const std::unique_ptr<SSL, decltype([](SSL* s) { SSL_free(s); })> a(SSL_new(asks->native_handle())), b(SSL_new(answers->native_handle()));
  BIO *left = nullptr, *right = nullptr;
  BIO_new_bio_pair(&left, 0, &right, 0);
  SSL_set_bio(a.get(), left, left);
  SSL_set_bio(b.get(), right, right);
  SSL_set_connect_state(a.get());
  SSL_set_accept_state(b.get());
  SSL_set1_host(a.get(), name_of_member(expected == 0 ? server.card.member : expected).c_str());
  bool ours = false, theirs = false;
  for (int i = 0; i < 10; ++i) {
    ours = SSL_do_handshake(a.get()) == 1;
    theirs = SSL_do_handshake(b.get()) == 1;
  }
  return ours && theirs;
}

}  // namespace

TEST_CASE("peer trust: members that know each other") {
  auto one = founder();
  auto two = vouched_for(one, 2);
  one.knows(two);
  two.knows(one);
  CHECK(meet(one, two));
  CHECK(meet(two, one));
  CHECK_FALSE(meet(one, two, 3));  // another one than was called
}

TEST_CASE("peer trust: whoever was away believes those whom it knows") {
  auto one = founder(), two = vouched_for(one, 2), three = vouched_for(two, 3), four = vouched_for(three, 4);
  one.knows(two);
  for (auto* other : {&one, &two, &three}) four.knows(*other);
  CHECK(meet(four, one));
  CHECK(meet(one, four));
}

TEST_CASE("peer trust: removed, or vouched for by one that was removed") {
  auto one = founder(), two = vouched_for(one, 2);
  two.knows(one);
  one.knows(two, true);
  CHECK_FALSE(meet(two, one));
  CHECK_FALSE(meet(one, two));
  auto friend_of_two = vouched_for(two, 9);
  friend_of_two.knows(one);
  CHECK_FALSE(meet(friend_of_two, one));
}

TEST_CASE("peer trust: those whom a member admitted stay when it is removed") {
  auto one = founder(), two = vouched_for(one, 2), three = vouched_for(one, 3), four = vouched_for(two, 4);
  for (auto* node : {&two, &three, &four}) {
    node->knows(one, true);
    for (auto* other : {&two, &three, &four}) node->knows(*other);
  }
  CHECK(meet(two, three));
  CHECK(meet(three, two));
  CHECK(meet(four, three));
  CHECK_FALSE(meet(one, two));
  auto late = vouched_for(three, 5);  // nobody has heard of it
  for (auto* other : {&two, &three, &four}) late.knows(*other);
  CHECK(meet(late, two));
  two.knows(three, true, 9);
  CHECK_FALSE(meet(late, two));
}

TEST_CASE("peer trust: a newcomer's open connection ends with whoever vouched for it") {
  metric_registry metrics;
  auto one = founder(), two = vouched_for(one, 2), three = vouched_for(two, 3);
  one.knows(two);
  const peer_trust trust(one.card, *one.book, metrics);
  const auto shown = [](const node& of) {
    return shown_certificate{name_of_member(of.card.member), digest_of_certificate(first_certificate(of.card.identity.certificates))};
  };
  http_request request;
  request.certificate = std::make_shared<const shown_certificate>(shown(three));
  CHECK(trust.sender_of(request) == 0);
  CHECK(trust.meet({shown(three), shown(two), shown(one)}));
  CHECK(trust.sender_of(request) == 3);
  one.knows(two, true, 8);
  CHECK(trust.sender_of(request) == 0);
}

TEST_CASE("peer trust: a number with another key, another cluster, nobody") {
  auto one = founder(), two = vouched_for(one, 2), again = vouched_for(one, 2);
  one.knows(two);
  again.knows(one);
  CHECK_FALSE(meet(again, one));
  auto stranger = founder(5);
  stranger.knows(one);
  CHECK_FALSE(meet(stranger, one));
  auto same_number = founder();
  CHECK_FALSE(meet(same_number, one));
}

TEST_CASE("peer trust: a request's sender is asked for each time") {
  metric_registry metrics;
  auto one = founder(), two = vouched_for(one, 2);
  one.knows(two);
  const peer_trust trust(one.card, *one.book, metrics);
  http_request request;
  CHECK(trust.sender_of(request) == 0);
  const auto digest = digest_of_certificate(first_certificate(two.card.identity.certificates));
  request.certificate = std::make_shared<const shown_certificate>(shown_certificate{"waggle-member-2", digest});
  CHECK(trust.sender_of(request) == 2);
  one.knows(two, true, 8);
  CHECK(trust.sender_of(request) == 0);
  request.certificate = std::make_shared<const shown_certificate>(shown_certificate{"somebody", digest});
  CHECK(trust.sender_of(request) == 0);
}

TEST_CASE("join: proofs hold for one text, one token and one question") {
  const auto key = join_key("token");
  const auto asked = prove_request("text", key);
  CHECK(prove_request("text", key).proof == asked.proof);
  CHECK(prove_request("texu", key).proof != asked.proof);
  CHECK(prove_request("text", join_key("tokem")).proof != asked.proof);
  const auto answer = prove_answer("yes", key, asked.proof);
  CHECK(prove_answer("yes", key, prove_request("other", key).proof).proof != answer.proof);
  CHECK(answer.proof != prove_request("yes", key).proof);
}

TEST_CASE("card: written and read, and what is none") {
  auto one = founder(3);
  one.card.peers.push_back({1, "10.0.0.1:15003", first_certificate(one.card.identity.certificates)});
  const auto read = read_card(write_card(one.card));
  REQUIRE(read.has_value());
  CHECK(read->member == 3);
  CHECK(read->identity.key == one.card.identity.key);
  CHECK(read->identity.certificates == one.card.identity.certificates);
  CHECK(read->peers.front().certificate == one.card.peers.front().certificate);
  for (const auto* text : {"", "{}", R"({"member":1,"secret":"x","peers":[]})", R"({"member":0,"key":"","certificates":"","peers":[]})"})
    CHECK_FALSE(read_card(text).has_value());
  CHECK_FALSE(vouch(one.card.identity, 4, "no key").has_value());
  CHECK(digest_of_certificate("nothing").empty());
}

TEST_CASE("member records keep their format") {
  const auto check = [](const std::string& name, const cluster_member& member) {
    std::string golden;
    std::getline(std::ifstream("tests/golden/" + name), golden);
    CHECK(encode_member(member) == golden);
    CHECK(decode_member("2", golden).value() == member);
  };
  check("member_v10.json", {2, "n2", "192.0.2.2:15003", "0.1.0", "PEM", 1, false, false, 10});
  check("member_v11.json", {2, "n2", "192.0.2.2:15003", "0.1.0", "PEM", 1, false, false, 11, 3'000'000});
}
