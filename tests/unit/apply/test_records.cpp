// Bytes of records: golden files of each version, and that old ones are still read.
#include <doctest/doctest.h>

#include <cstdlib>
#include <fstream>
#include <limits>
#include <sstream>

#include "storage/apply/records.hpp"
#include "storage/apply/spread.hpp"
#include "storage/log/operation.hpp"

using namespace waggle;

namespace {
std::string golden(const std::string& name) {
  std::ifstream in(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary);
  std::ostringstream text;
  text << in.rdbuf();
  REQUIRE_MESSAGE(!text.str().empty(), name, " is missing");
  return text.str();
}

void check_golden(const std::string& name, const std::string& bytes) {
  if (std::getenv("WAGGLE_GOLDEN_WRITE")) std::ofstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary) << bytes;
  CHECK(bytes == golden(name));
}

// Never change what these make: golden files hold its bytes.
usage_mark mark_v2(std::uint64_t n) {
  usage_mark m;
  m.position = n;
  m.time_ms = 1700000000000 + static_cast<std::int64_t>(n);
  m.total = {n + 1, n + 2, n + 3, n + 4, n + 5, n + 6, n + 7, n + 8};
  m.collections = 2;
  m.points = 300;
  m.bytes = 70000;
  return m;
}
usage_mark mark(std::uint64_t n) {
  auto m = mark_v2(n);
  m.total.cpu_us = n + 9;
  m.total.bytes_in = n + 10;
  m.total.bytes_out = n + 11;
  return m;
}

tenant_record tenant_of(usage_mark (*made)(std::uint64_t)) {
  tenant_record r;
  r.last_collection = collection_id(9);
  r.now = made(500);
  r.month = 202611;
  r.month_requests = 77;
  r.limits = {10, 100000, std::nullopt, 0};
  r.limits.said_ms = 1700000000007;
  r.reported = made(100);
  r.reporting = made(300);
  return r;
}

collection_record collection() {
  collection_record c;
  c.owner.bytes.fill(1);
  c.id = collection_id(7);
  c.config.name = "docs";
  c.config.dimension = 3;
  c.created_ms = 1700000000001;
  c.updated_ms = 1700000000002;
  c.uuid = collection_uuid(c.owner, "docs");
  return c;
}

reported_collections two_reported() {
  return {{collection_uuid(collection().owner, "docs"), "docs", 15, 600}, {collection().uuid, "", 70000, 3000000}};
}
}  // namespace

TEST_CASE("tenant: version 3 reads and writes the golden bytes") {
  auto record = tenant_of(mark);
  record.limits.expires_ms = 1700000100000;
  const auto bytes = encode_tenant(record);
  check_golden("tenant_v3.bin", bytes);
  const auto back = decode_tenant(bytes);
  REQUIRE(back.has_value());
  CHECK(back->complete);
  CHECK(encode_tenant(back->record) == bytes);
  CHECK(back->record.now.total == record.now.total);
  CHECK(back->record.limits == record.limits);
}

TEST_CASE("tenant: version 5 has what backups take, and is written only then") {
  auto record = tenant_of(mark);
  record.expires = true;
  record.backup_bytes = 70001;
  const auto bytes = encode_tenant(record);
  check_golden("tenant_v5.bin", bytes);
  CHECK(decode_tenant(bytes)->record.backup_bytes == 70001);
  CHECK(decode_tenant(bytes)->record.expires);
}

TEST_CASE("what is spread over groups reads and writes the golden bytes") {
  const auto check = [](const std::string& name, const auto& value, auto encode, auto decode) {
    const std::string bytes = encode(value);
    check_golden(name, bytes);
    CHECK(encode(*decode(bytes)) == bytes);
    for (std::size_t length = 0; length < bytes.size(); ++length) CHECK(!decode(bytes.substr(0, length)));
  };
  auto tenant = tenant_of(mark_v2);
  tenant.annexes = 0b1010;
  tenant.leased = {300, 70000};
  check("tenant_v6.bin", decoded_tenant{tenant}, [](const decoded_tenant& t) { return encode_tenant(t.record); }, decode_tenant);
  auto record = collection();
  record.config.shard_count = 2;
  record.spread = {collection_id(300), {group_id(1), group_id(3)}, 7};
  check("collection_v4.bin", record, encode_collection, decode_collection);
  const shard_account account{1, {seq_no(2), 3, 4, 5, 6, 7}, 8, 9, 10, 11, 12, 1700000000000};
  check("shard_account_v1.bin", account, encode_shard_account, decode_shard_account);
  const spread_state state{collection_id(5), collection_id(300), spread_state::phase::serving, 1700000000001, 1, true, {{group_id(3), account, {13, true, {14, 70000}}}}};
  check("spread_state_v1.bin", state, encode_spread_state, decode_spread_state);
  auto replaced = state;
  replaced.replaces = collection_id(6);
  replaced.kept_until = 70000;
  replaced.is_dropped = true;
  check("spread_state_v2.bin", replaced, encode_spread_state, decode_spread_state);
  const spread_step step{spread_step::kind::found, collection_id(300), {group_id(3)}, 70000, {{shard_id(1), account, {2, 3}}}, "outcome", record.config, 17};
  CHECK(encode_step(decode_step({golden("spread_step_v1.bin")}).value()).step == encode_step(step).step);
  const spread_step reshard{spread_step::kind::reshard, collection_id(5), {group_id(1), group_id(3)}, 300};
  CHECK(encode_step(decode_step({golden("spread_step_v2.bin")}).value()).step == encode_step(reshard).step);
  spread_step finish{spread_step::kind::finish, collection_id(5), {}, 300};
  finish.snapshots = "digest";
  check("spread_step_v3.bin", finish, [](const spread_step& s) { return encode_step(s).step; }, [](const std::string& b) { return decode_step({b}); });
  const shard_account with_history{.position = 3, .counters = {}, .keeps_history = true, .history_floor = seq_no(300), .history_bytes = 70000};
  check("shard_account_v1_history.bin", with_history, encode_shard_account, decode_shard_account);
  const shard_account with_embeddings{.position = 3, .counters = {}, .embedded_texts = 300, .embedded_bytes = 70000};
  check("shard_account_v1_embeddings.bin", with_embeddings, encode_shard_account, decode_shard_account);
  check("shard_fence_v1.bin", shard_fence{300, true}, encode_shard_fence, decode_shard_fence);
  const shard_terms terms{1, {24, 300, 0}, "sq8", 86400, 4, 70000, std::nullopt, 3};
  check("shard_terms_v1.bin", terms, [](const shard_terms& t) { return encode_terms(t).terms; }, [](const std::string& b) { return decode_terms({b}); });
  CHECK(!decode_terms(encode_terms(terms))->notes);
  for (const std::string notes : {"", R"({"indexes":{"a":"keyword"}})"}) {
    auto with_notes = terms;
    with_notes.notes = notes;
    CHECK(decode_terms(encode_terms(with_notes))->notes == notes);
  }
}

TEST_CASE("tenant: version 2 is still read, without time and bytes") {
  const auto old = decode_tenant(golden("tenant_v2.bin"));
  REQUIRE(old.has_value());
  CHECK(old->complete);
  CHECK(encode_tenant(old->record) == encode_tenant(tenant_of(mark_v2)));
}

TEST_CASE("collection: version 3 reads and writes the golden bytes: one with aliases, notes and an age limit") {
  auto record = collection();
  record.aliases = {"a", "now"};
  record.notes = R"({"vector":"text"})";
  record.ttl_seconds = 86400;
  check_golden("collection_v3.bin", encode_collection(record));
  const auto back = decode_collection(golden("collection_v3.bin"));
  REQUIRE(back.has_value());
  CHECK(back->aliases == record.aliases);
  CHECK(back->notes == record.notes);
  CHECK(back->ttl_seconds == 86400);
}

TEST_CASE("snapshot: version 2 has index schemas; without them it is written as before") {
  snapshot_record record{"s", 1700000000123, 3, 70000};
  check_golden("snapshot_v1.bin", encode_snapshot(record));
  CHECK(!decode_snapshot("s", golden("snapshot_v1.bin")).value().index_schemas);
  record.index_schemas = R"({"t":"text"})";
  check_golden("snapshot_v2.bin", encode_snapshot(record));
  CHECK(decode_snapshot("s", golden("snapshot_v2.bin")).value().index_schemas == record.index_schemas);
}

TEST_CASE("points that end, and what counts them, are version 2; others are written as before") {
  point p;
  p.vector = {1, 2};
  p.payload = "{}";
  check_golden("point_v1.bin", encode_point(seq_no(5), p));
  CHECK_FALSE(has_ended(encode_point(seq_no(5), p), std::numeric_limits<std::int64_t>::max()));
  p.expires_ms = 1700000000123;
  const auto bytes = encode_point(seq_no(5), p);
  check_golden("point_v2.bin", bytes);
  const auto back = decode_point("a", bytes);
  REQUIRE(back.has_value());
  CHECK(back->data.expires_ms == p.expires_ms);
  CHECK(back->data.payload == "{}");
  CHECK(has_ended(bytes, 1700000000123));
  CHECK_FALSE(has_ended(bytes, 1700000000122));
  shard_counters counters{seq_no(9), 8, 7, 600, 50};
  check_golden("counters_v1.bin", encode_counters(counters));
  counters.expiring = 3;
  check_golden("counters_v2.bin", encode_counters(counters));
  const auto counted = decode_counters(encode_counters(counters));
  REQUIRE(counted.has_value());
  CHECK(counted->expiring == 3);
  CHECK(counted->payload_bytes == 50);
}

TEST_CASE("tenant: version 4 is version 3 of one whose points may end") {
  auto record = tenant_of(mark);
  record.expires = true;
  check_golden("tenant_v4.bin", encode_tenant(record));
  const auto back = decode_tenant(golden("tenant_v4.bin"));
  REQUIRE(back.has_value());
  CHECK(back->record.expires);
  CHECK(back->record.now.total == record.now.total);
}

TEST_CASE("collection: one without them is written as version 2; its id stays when the name changes") {
  auto record = collection();
  check_golden("collection_v2.bin", encode_collection(record));
  record.config.name = "other";
  const auto back = decode_collection(encode_collection(record));
  REQUIRE(back.has_value());
  CHECK(back->uuid == collection_uuid(record.owner, "docs"));
  CHECK(back->config.name == "other");
}

TEST_CASE("collection: version 1 is still read, its id is made from its name") {
  const auto old = decode_collection(golden("collection_v1.bin"));
  REQUIRE(old.has_value());
  CHECK(encode_collection(*old) == encode_collection(collection()));
}

TEST_CASE("usage mark: version 3 is still read") {
  const auto back = decode_mark(golden("mark_v3.bin"));
  REQUIRE(back.has_value());
  CHECK(encode_mark(*back) == encode_mark(mark(300)));
  CHECK(back->total == mark(300).total);
}

TEST_CASE("reported collections read and write the golden bytes") {
  check_golden("reported_v1.bin", encode_reported(two_reported()));
  const auto back = decode_reported(encode_reported(two_reported()));
  REQUIRE(back.has_value());
  CHECK(*back == two_reported());
}

TEST_CASE("records that are cut or have bytes left over are refused") {
  const auto refused = [](const auto& decode, const std::string& bytes) {
    for (std::size_t n = 0; n < bytes.size(); ++n) CHECK(decode(bytes.substr(0, n)).has_error());
    CHECK(decode(bytes + '\0').has_error());
  };
  refused(decode_tenant, golden("tenant_v2.bin"));
  refused(decode_tenant, encode_tenant(tenant_of(mark)));
  refused(decode_collection, encode_collection(collection()));
  refused(decode_reported, encode_reported(two_reported()));
  refused(decode_mark, encode_mark(mark(300)));
}
