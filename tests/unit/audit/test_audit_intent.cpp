#include <doctest/doctest.h>

#include <fstream>
#include <iterator>

#include "storage/audit/audit_intent.hpp"

using namespace waggle;

namespace {
std::string golden_bytes(const char* path) {
  std::ifstream file(path, std::ios::binary);
  return {std::istreambuf_iterator<char>(file), {}};
}
}  // namespace

TEST_CASE("audit intent: version 1 has the golden bytes, and becomes the golden line") {
  const auto golden = golden_bytes("tests/golden/audit_intent_v1.bin");
  const auto intents = decode_audit_intents(golden).value();
  REQUIRE(intents.size() == 1);
  CHECK(intents[0].file == "audit-2026-01-01.jsonl");
  CHECK(intents[0].offset == 99);
  std::string bytes, line;
  encode_audit_intent(bytes, intents[0]);
  CHECK(bytes == golden);
  chain_head head;
  append_audit_line(line, intents[0].record, "n1", head);
  CHECK(line == golden_bytes("tests/golden/audit_record_v2.jsonl"));
}

TEST_CASE("audit intent: a truncated one and a later version are refused") {
  auto bytes = golden_bytes("tests/golden/audit_intent_v1.bin");
  for (std::size_t size = 1; size < bytes.size(); ++size)
    CHECK(decode_audit_intents(bytes.substr(0, size)).has_error());
  bytes.at(0) = 2;
  CHECK(decode_audit_intents(bytes).has_error());
}
