// What a leader answers to a forwarded log entry.
#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "actors/protocol/peer_wire.hpp"
#include "storage/format_gate.hpp"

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

TEST_CASE("proposal reply: a reason travels whatever the message says") {
  std::ifstream file("tests/golden/proposal_reply_v5.bin", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  CHECK(peer_wire::write_proposal_reply(failure(ec::no_quorum, failure_reason::no_leader, "Later")) == golden);
  CHECK(peer_wire::read_outcome(golden).error().reason == failure_reason::no_leader);
  const auto busy = refused_entry(ec::not_ready, "Later", failure_reason::staged_write_running);
  CHECK(peer_wire::read_outcome(peer_wire::write_proposal_reply(busy)).value().reason == busy.reason);
}

TEST_CASE("proposal reply: release 0.3.0 tells reasons by their sentences") {
  const std::pair<failure_reason, std::string> released[] = {
      {failure_reason::no_leader, "The replication group has no leader; retry"},
      {failure_reason::stale_selection, "The collection's points have moved to new shards; repeat the request"},
      {failure_reason::snapshot_task_running,
       "The collection is busy with a snapshot, a restore or a large write by filter; retry"},
      {failure_reason::staged_write_running, "The collection is busy with a large write; retry"},
      {failure_reason::stale_graph_commit, "The graph has changed since it was read"},
      {failure_reason::collection_offloaded, "The collection is being offloaded or onloaded; retry"},
      {failure_reason::segment_under_repair, "A file of the collection is damaged and is being repaired; retry"},
  };
  const auto gate = format_gate::active_version().exchange(format_gate::release_0_3);
  for (const auto& [reason, sentence] : released) {
    const auto error = peer_wire::write_proposal_reply(failure(ec::not_ready, reason));
    const auto refusal = peer_wire::write_proposal_reply(refused_entry(ec::not_ready, reason));
    CHECK(error == peer_wire::write_proposal_reply(failure(ec::not_ready, sentence)));
    CHECK(refusal == peer_wire::write_proposal_reply(refused_entry(ec::not_ready, sentence)));
    CHECK(peer_wire::read_outcome(error).error().reason == reason);
    CHECK(peer_wire::read_outcome(refusal).value().reason == reason);
  }
  format_gate::active_version() = gate;
}

TEST_CASE("proposal reply: version 3 is below the version floor, and is refused instead of misread") {
  std::ifstream file("tests/golden/proposal_reply_v3.bin", std::ios::binary);
  const std::string golden(std::istreambuf_iterator<char>(file), {});
  REQUIRE(golden.starts_with('\3'));
  const auto read = peer_wire::read_outcome(golden);
  REQUIRE_FALSE(read.has_value());
  CHECK(read.error().code == ec::corrupt_data);
}
