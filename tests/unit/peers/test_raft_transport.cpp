// The lanes in which Raft messages wait, and the chunks in which large ones travel.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "net/peers/raft_outbox.hpp"

using namespace waggle;

namespace {
peer_wire::raft_message sized(std::uint32_t group, std::size_t bytes) {
  return {group_id(group), std::string(bytes, 'e')};
}
}  // namespace

TEST_CASE("outbox: a large entry delays only its own group's entries, which stay in order") {
  raft_outbox box;
  CHECK(box.push(sized(1, 10), false).opened);
  CHECK_FALSE(box.push(sized(2, 20), false).opened);
  CHECK(box.push(sized(1, 3 * raft_chunk_bytes), false).opened);
  CHECK(box.push(sized(1, 30), false).lane == 1);
  CHECK(box.push(sized(1, 40), true).lane == raft_outbox::shared);
  CHECK_FALSE(box.backlogged(group_id(2)));

  const auto heartbeats = box.take(raft_outbox::shared);
  REQUIRE(heartbeats.size() == 2);
  CHECK(heartbeats[0].text.size() == 20);
  CHECK(heartbeats[1].text.size() == 40);
  for (const auto bytes : {std::size_t{10}, 3 * raft_chunk_bytes, std::size_t{30}}) {
    const auto batch = box.take(1);
    REQUIRE(batch.size() == 1);
    CHECK(batch[0].text.size() == bytes);
    CHECK(box.backlogged(group_id(1)));
  }
  CHECK(box.take(1).empty());
  CHECK_FALSE(box.backlogged(group_id(1)));
}

TEST_CASE("outbox: a full queue drops entries, not heartbeats") {
  raft_outbox box;
  CHECK_FALSE(box.push(sized(1, raft_outbox::bytes_max + 1), false).dropped);
  CHECK(box.push(sized(1, 10'000), false).dropped);
  for (int i = 0; i < 3; ++i) CHECK_FALSE(box.push(sized(1, 50), true).dropped);
  CHECK(box.clear(1) == 1);
  CHECK_FALSE(box.push(sized(1, 10'000), false).dropped);
}

TEST_CASE("chunks: a message is assembled only from its own chunks, in order") {
  auto message = sized(3, 2 * raft_chunk_bytes + 7);
  for (std::size_t i = 0; i < message.text.size(); ++i) message.text[i] = static_cast<char>(i % 251);
  chunk_assembler chunks;
  const auto add = [&](std::uint64_t peer, std::uint64_t transfer, std::size_t n) {
    return chunks.add(peer, encode_raft_chunk(message, transfer, n * raft_chunk_bytes), 0);
  };
  CHECK(add(1, 8, 0).value().empty());
  CHECK(add(1, 9, 0).value().empty());
  CHECK(add(1, 8, 1).has_error());
  CHECK(add(2, 9, 1).has_error());
  CHECK(add(1, 9, 2).has_error());
  CHECK(add(1, 9, 1).value().empty());
  CHECK(add(1, 9, 1).has_error());
  const auto whole = add(1, 9, 2).value();
  REQUIRE(whole.size() == 1);
  CHECK((whole[0].group == message.group && whole[0].text == message.text));

  CHECK(add(1, 10, 0).has_value());
  chunks.expire(60'000'000);
  CHECK(add(1, 10, 1).has_error());
}

TEST_CASE("chunks: version 1 has the golden bytes, and malformed ones are refused") {
  std::ifstream file("tests/golden/raft_chunk_v1.bin", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  const peer_wire::raft_message message{group_id(3), "entry"};
  REQUIRE(encode_raft_chunk(message, 9, 0) == golden);
  chunk_assembler chunks;
  CHECK(chunks.add(1, golden, 0).value().at(0).text == "entry");
  auto huge = golden;
  huge[20] = 1;
  for (const auto& bad : {golden + "x", golden.substr(0, 20), "\2" + golden.substr(1), huge})
    CHECK(chunks.add(1, bad, 0).has_error());
}
