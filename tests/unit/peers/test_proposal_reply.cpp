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

void check_golden_reply(const char* path, std::uint32_t speaks) {
  CAPTURE(speaks);
  std::ifstream file(path, std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  REQUIRE(peer_wire::write_proposal_reply(refused_by_quota(), speaks) == golden);
  const auto read = peer_wire::read_outcome(golden);
  CHECK(read.value().code == ec::quota_exceeded);
  CHECK(peer_wire::write_proposal_reply(read, speaks) == golden);
  auto unknown_quota = golden;
  unknown_quota[golden.size() - 10] = 99;
  for (const auto& bad : {golden + "x", golden.substr(0, golden.size() - 1), unknown_quota})
    CHECK(peer_wire::read_outcome(bad).has_error());
}
}  // namespace

TEST_CASE("proposal reply: versions 3 and 4 have the golden bytes, and malformed ones are refused") {
  check_golden_reply("tests/golden/proposal_reply_v3.bin", 16);
  check_golden_reply("tests/golden/proposal_reply_v4.bin", 17);
}

TEST_CASE("proposal reply: an older node gets version 2") {
  const auto reply = peer_wire::write_proposal_reply(refused_by_quota(), peer_wire::quota_refusals_since - 1);
  CHECK(reply.front() == 2);
  CHECK(peer_wire::write_proposal_reply(write_outcome(), peer_wire::whole_outcomes_since - 1).front() == 2);
  CHECK(peer_wire::read_outcome(reply).value().code == ec::quota_exceeded);
}

TEST_CASE("proposal reply: it says whether the request was a repetition") {
  for (const bool repeated : {false, true}) {
    write_outcome outcome;
    outcome.ids = {"a"};
    outcome.repeated = repeated;
    const auto read = peer_wire::read_outcome(peer_wire::write_proposal_reply(outcome, peer_wire::speaks));
    CHECK(read.value().repeated == repeated);
    CHECK(read.value().ids == outcome.ids);
    CHECK(!read.value().quota);
  }
}
