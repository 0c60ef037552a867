// What a leader answers to a forwarded log entry.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "actors/protocol/peer_wire.hpp"

using namespace waggle;

namespace {
write_outcome refused_by_quota() {
  write_outcome outcome;
  outcome.index = log_index(300);
  outcome.code = ec::quota_exceeded;
  outcome.quota = {quota_type::vector_count, 10, 11, 12, 13, 14, 15, 16, false, true};
  return outcome;
}
}  // namespace

TEST_CASE("proposal reply: it has the golden bytes, and malformed ones are refused") {
  std::ifstream file("tests/golden/proposal_reply_v4.bin", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  REQUIRE(peer_wire::write_proposal_reply(refused_by_quota()) == golden);
  const auto read = peer_wire::read_outcome(golden);
  CHECK(read.value().code == ec::quota_exceeded);
  CHECK(peer_wire::write_proposal_reply(read) == golden);
  auto unknown_quota = golden;
  unknown_quota[golden.size() - 10] = 99;
  for (const auto& bad : {golden + "x", golden.substr(0, golden.size() - 1), unknown_quota})
    CHECK(peer_wire::read_outcome(bad).has_error());
}

TEST_CASE("proposal reply: it says whether the request was a repetition") {
  for (const bool repeated : {false, true}) {
    write_outcome outcome;
    outcome.ids = {"a"};
    outcome.repeated = repeated;
    const auto read = peer_wire::read_outcome(peer_wire::write_proposal_reply(outcome));
    CHECK(read.value().repeated == repeated);
    CHECK(read.value().ids == outcome.ids);
    CHECK(!read.value().quota);
  }
}
