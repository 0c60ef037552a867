// Request ids are kept by time, for each tenant within its own bound.
#include <fstream>
#include <sstream>

#include "base/limits.hpp"
#include "machine_world.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/group_scan.hpp"
#include "storage/apply/request_queue.hpp"

using namespace apply_test;

namespace request_queue_test {
namespace {
constexpr std::int64_t minute = 60'000;
constexpr std::uint64_t roomy = 1 << 20, room_for_three = 400;

log_entry keyed(int tenant, int id, std::int64_t time_ms, std::uint64_t bytes_max = roomy) {
  auto made = entry(owner(tenant), {}, hold_backups_op{1});
  made.request.bytes[0] = static_cast<std::uint8_t>(id);
  made.request.bytes[1] = static_cast<std::uint8_t>(id >> 8);
  made.time_ms = time_ms;
  made.retention = {1800, bytes_max};
  return made;
}

/// More than a whole window of other entries passes between two of its own.
struct busy_log : machine_world {
  using machine_world::machine_world;
  write_outcome write(const log_entry& e) {
    entries.push_back({log_index((entries.size() + 1) * 2 * limits::dedup_window_entries), encode_entry(e)});
    return machine().apply({entries.back()}).value().outcomes.front();
  }
  bool knows(int tenant, int id) {
    std::string value;
    return kv().get(kv_family::meta, outcome_key({}, owner(tenant), keyed(tenant, id, 0).request), value).value();
  }
  std::vector<committed_entry> entries;
};

/// The values of a tenant's queue and of its items.
std::string stored_queue(machine_world& w, int tenant) {
  const auto key = tenant_keyspace::of_verified_owner(owner(tenant)).request_queue_record();
  std::string values;
  const auto add = [&values](std::string_view, std::string_view value) { values += value; };
  REQUIRE(write_overlay(w.kv()).scan(kv_family::meta, key, tenant_keyspace::after_prefix(key), add).has_value());
  return values;
}

state_digest digest_in(machine_world& w, std::uint32_t groups = 1) {
  return digest_of_group(w.kv(), nullptr, group_id{}, groups, [] { return false; }).value();
}

std::string golden_file(const std::string& name) {
  std::ostringstream bytes;
  bytes << std::ifstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary).rdbuf();
  return bytes.str();
}
}  // namespace

TEST_CASE("request ids: one lasts for the retention in a busy log, and then expires") {
  for (const bool apart : {false, true}) {
    busy_log w(apart);
    for (int n = 1; n <= 30; ++n) REQUIRE(w.write(keyed(1, n, n * minute)).code == ec::ok);
    CHECK(w.write(keyed(1, 1, 30 * minute)).repeated);
    w.write(keyed(1, 31, 31 * minute));
    CHECK(!w.knows(1, 1));
    CHECK(w.knows(1, 2));
  }
}

TEST_CASE("request ids: a quiet log keeps them longer") {
  machine_world w;
  for (int n = 1; n <= 100; ++n) w.one(keyed(1, n, n * minute));
  CHECK(w.one(keyed(1, 1, 100 * minute)).repeated);
}

TEST_CASE("request ids: a full queue refuses only its tenant's new writes, until ids expire") {
  for (const bool apart : {false, true}) {
    machine_world w(apart);
    for (int n = 1; n <= 3; ++n) REQUIRE(w.one(keyed(1, n, 0, room_for_three)).code == ec::ok);
    for (int m = 0; m < 30; ++m) CHECK(w.one(keyed(1, 4, m * minute, room_for_three)).code == ec::rate_limit_exceeded);
    CHECK(w.one(keyed(1, 1, 29 * minute, room_for_three)).repeated);
    CHECK(w.one(keyed(2, 4, 29 * minute, room_for_three)).code == ec::ok);
    const auto admitted = w.one(keyed(1, 4, 30 * minute, room_for_three));
    CHECK((admitted.code == ec::ok && !admitted.repeated));
  }
}

TEST_CASE("request ids: wrong clocks neither expire them early nor keep them for ever") {
  busy_log w;
  for (int n = 1; n <= 40; ++n) w.write(keyed(1, n, n % 2 == 0 ? 10'000 * minute : 0));
  CHECK(w.knows(1, 1));
  for (int m = 0; m <= 30; ++m) w.write(keyed(1, 100 + m, m * minute));
  CHECK(!w.knows(1, 1));
}

TEST_CASE("request ids: the state does not depend on how the log was cut into batches") {
  busy_log one_by_one;
  for (int n = 1; n <= 300; ++n)
    one_by_one.write(keyed(n % 3, 1 + n % 70, n * minute, n % 3 == 1 ? room_for_three : roomy));
  machine_world at_once;
  REQUIRE(at_once.machine().apply(one_by_one.entries).has_value());
  CHECK(digest_in(at_once) == digest_in(one_by_one));
}

TEST_CASE("request ids: those from before an upgrade last for the retention, and are then deleted") {
  busy_log w;
  auto old = keyed(1, 1, 0);
  old.retention = {};
  w.write(old);
  CHECK(stored_queue(w, 1).empty());
  for (int n = 1; n <= 1700; ++n) w.write(keyed(2, n, n * 1000));
  CHECK(w.write(keyed(1, 1, 29 * minute)).repeated);
  for (int n = 1701; n <= 2048; ++n) w.write(keyed(2, n, n * 1000));
  CHECK(!w.knows(1, 1));
}

TEST_CASE("request ids: a replay over per-tenant databases queues nothing twice") {
  machine_world w(true);
  auto usage = keyed(0, 1, 0);
  usage.parts.front().ops = {count_reads_op{{{owner(1), 5, 5}}}};
  w.apply({keyed(1, 1, 0), usage, usage});
  const auto before = stored_queue(w, 0) + stored_queue(w, 1);
  w.reopen();
  REQUIRE(w.apply_again().outcomes.size() == 3);
  CHECK(stored_queue(w, 0) + stored_queue(w, 1) == before);
  CHECK(account(w, owner(1)).now.total.search_count == 5);
}

TEST_CASE("request ids: another group continues a tenant's queue, and keeps its own apart") {
  busy_log w;
  w.write(keyed(1, 1, 0));
  const auto other = state_machine::open(w.kv(), group_id(1)).value();
  std::uint64_t index = 0;
  const auto write = [&](const log_entry& e) {
    return other->apply({{log_index(index += limits::dedup_window_entries), encode_entry(e)}}).value().outcomes.front();
  };
  for (int m = 1; m < 30; ++m) write(keyed(1, 1 + m, m * minute));
  CHECK(write(keyed(1, 1, 29 * minute)).repeated);
  write(keyed(1, 99, 30 * minute));
  CHECK(!w.knows(1, 1));

  const auto before = digest_in(w, 2);
  auto usage = keyed(0, 1, 0);
  usage.parts.front().ops = {count_reads_op{}};
  write(usage);
  CHECK(write(usage).repeated);
  CHECK(digest_in(w, 2) == before);
}

TEST_CASE("request ids: an erasure deletes the queue") {
  for (const bool apart : {false, true}) {
    busy_log w(apart);
    for (int n = 1; n <= 3; ++n) w.write(keyed(1, n, 0, room_for_three));
    REQUIRE(w.write(entry(owner(1), {}, erase_tenant_op{})).code == ec::ok);
    CHECK((stored_queue(w, 1).empty() && !w.knows(1, 1)));
    CHECK(w.write(keyed(1, 4, 0, room_for_three)).code == ec::ok);
  }
}

TEST_CASE("request ids: entry version 8 and the queue have their golden bytes") {
  const auto logged = golden_file("log_entry_v8.bin");
  const auto read = decode_entry(logged).value();
  CHECK(encode_entry(read) == encode_entry(keyed(1, 1, 1000)));
  machine_world w;
  w.one(read);
  CHECK(stored_queue(w, 1) == golden_file("request_queue_v1.bin"));
}

TEST_CASE("request ids: entry version 9 has its golden bytes, and its embeddings are metered once") {
  auto made = keyed(1, 1, 1000);
  made.embedded = {7, 0, 300};
  const auto logged = golden_file("log_entry_v9.bin");
  CHECK(encode_entry(decode_entry(logged).value()) == encode_entry(made));
  machine_world w;
  w.one(decode_entry(logged).value());
  CHECK(w.one(made).repeated);
  const auto account = load_account(write_overlay(w.kv()), owner(1)).value().value_or(tenant_record{});
  CHECK(account.now.total.models == model_usage{.embedded_texts = 2, .embedded_bytes = 307});
}

}  // namespace request_queue_test
