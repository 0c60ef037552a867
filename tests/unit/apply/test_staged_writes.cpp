// A staged write against the same write as one entry, which is the oracle.
#include <deque>
#include <fstream>
#include <random>
#include <sstream>

#include "base/clock.hpp"
#include "machine_world.hpp"
#include "storage/apply/staged_changes.hpp"
#include "storage/apply/staged_writer.hpp"

using namespace apply_test;

namespace {

struct staging_world {
  /// The proposer stops after `entries_max` entries. Null if it has not answered by then.
  std::optional<write_outcome> stage(log_entry whole, int entries_max = INT_MAX) {
    return drive(entries_max, [&](staging_host host, write_answer done) {
      write_in_stages(std::move(host), std::move(whole), true, ++attempts, std::move(done));
    });
  }
  void finish() {
    REQUIRE(drive(INT_MAX, [&](staging_host host, write_answer done) {
      roll_forward(std::move(host), who, c, std::move(done));
    }));
  }
  template <class Start>
  std::optional<write_outcome> drive(int entries_max, Start start) {
    std::deque<std::function<void()>> due;
    const auto propose = [&](const std::string& bytes, bool /*grows*/, write_answer then) {
      if (entries_max-- <= 0) return;
      largest_entry = std::max(largest_entry, bytes.size());
      due.emplace_back([then = std::move(then), outcome = w.one(*decode_entry(bytes))] { then(outcome); });
    };
    const auto run = [&due](auto work, auto done) {
      due.push_back(std::move(work));
      due.push_back(std::move(done));
      return true;
    };
    std::optional<write_outcome> answer;
    start({w.kv(), time, propose, run, [](auto, const auto&) {}, {3, 1U << 20, 0}},
          [&answer](result<write_outcome> outcome) { answer = std::move(*outcome); });
    for (; !due.empty(); due.pop_front()) due.front()();
    return answer;
  }
  std::map<std::string, std::string> stored(const kv_snapshot* at = nullptr) {
    std::map<std::string, std::string> all;
    const auto progress = snapshot_progress_key(tenant_keyspace::of_verified_owner(who), c);
    const auto add = [&](std::string_view key, std::string_view value) {
      if (at == nullptr || !key.starts_with(progress)) all.emplace(key, value);
      return true;
    };
    REQUIRE(w.kv().scan(kv_family::points, {}, {}, add, at).has_value());
    return all;
  }
  log_entry write(operation op) const {
    auto e = entry(who, c, std::move(op));
    e.time_ms = time.unix_ms();
    return e;
  }

  struct set_clock final : waggle::clock {
    std::int64_t unix_ms() const override { return now_ms; }
    std::int64_t steady_us() const override { return 0; }
    std::int64_t now_ms = 1000;
  } time;
  machine_world w;
  const tenant_id who = owner(1);
  const collection_id c = make(w, who, "docs");
  std::uint64_t attempts = 0;
  std::size_t largest_entry = 0;
};

std::vector<point> numbered_points(int from, int to, const std::string& payload) {
  std::vector<point> points;
  for (int i = from; i < to; ++i) points.push_back(make_point("p" + std::to_string(i), static_cast<float>(i), payload));
  return points;
}

/// Ids repeat within a write, and some are missing.
operation random_write(std::mt19937& chance) {
  std::vector<std::string> ids(1 + (chance() % 12));
  for (auto& id : ids) id = (chance() % 3 == 0 ? "text#" : "p") + std::to_string(chance() % 15);
  const auto payload = R"({"k)" + std::to_string(chance() % 3) + R"(":")" + std::string(chance() % 40, 'x') + R"("})";
  std::vector<point> points;
  points.reserve(ids.size());
  for (const auto& id : ids) points.push_back(make_point(id, static_cast<float>(chance() % 9), payload));
  switch (chance() % 8) {
    case 0: return delete_points_op{ids, {}};
    case 1: return patch_payloads_op{ids, {}, payload};
    case 2: return update_point_op{ids.front(), std::nullopt, payload, std::nullopt};
    case 3: return set_expiry_op{ids.front(), 5'000'000};
    case 4:
      points.clear();
      for (std::size_t i = 0; i < ids.size(); ++i)
        points.push_back(make_point("text#" + std::to_string(i), 1, payload));
      return replace_text_op{"text", points};
    default: return upsert(points);
  }
}

std::string outcome_bytes(const write_outcome& outcome) {
  std::ostringstream out;
  out << static_cast<int>(outcome.code) << ' ' << outcome.inserted << ' ' << outcome.updated << ' ' << outcome.deleted;
  out << ' ' << outcome.bytes_added << ' ' << outcome.bytes_freed << ' ' << outcome.quota.has_value();
  for (const auto& item : outcome.items) out << ' ' << static_cast<int>(item.code) << item.seq.value << item.created;
  return out.str();
}

void check_same_state(staging_world& staged, staging_world& whole) {
  REQUIRE((staged.stored() == whole.stored()));
  const auto found = account(staged.w, staged.who).now;
  const auto wanted = account(whole.w, whole.who).now;
  REQUIRE((found.total == wanted.total && found.points == wanted.points && found.bytes == wanted.bytes));
}

}  // namespace

TEST_CASE("staged write: its outcome, points and account are those of one entry") {
  staging_world staged;
  staging_world whole;
  std::mt19937 chance(7);  // NOLINT(bugprone-random-generator-seed): a failure must replay
  int refused = 0;
  for (int i = 0; i < 600; ++i) {
    auto e = whole.write(random_write(chance));
    e.limits.points = 22;
    const auto wanted = whole.w.one(e);
    refused += wanted.code == ec::quota_exceeded ? 1 : 0;
    CAPTURE(i);
    REQUIRE(outcome_bytes(staged.stage(e).value_or(write_outcome{.code = ec::internal_error})) ==
            outcome_bytes(wanted));
    check_same_state(staged, whole);
  }
  CHECK(refused > 10);
}

TEST_CASE("staged write: whichever entry was the proposer's last, it is whole or absent, and a retry counts once") {
  int whole_ones = 0;
  int absent_ones = 0;
  for (int entries = 1; entries <= 11; ++entries) {
    staging_world staged;
    staging_world whole;
    for (auto* one : {&staged, &whole}) one->w.one(one->write(upsert(numbered_points(0, 6, "{}"))));
    const auto before = whole.stored();
    auto e = whole.write(upsert(numbered_points(3, 15, R"({"new":1})")));
    e.request.bytes[0] = 1;
    const auto wanted = whole.w.one(e);
    CAPTURE(entries);
    staged.stage(e, entries);
    if (const auto held = held_snapshot_of(staged.w.kv(), staged.who, staged.c))
      CHECK((staged.stored(held.get()) == before));
    staged.w.reopen();
    staged.time.now_ms += 10'000;
    staged.finish();
    absent_ones += staged.stored() == before ? 1 : 0;
    whole_ones += staged.stored() == whole.stored() ? 1 : 0;
    staged.time.now_ms = 1000;
    CHECK(outcome_bytes(staged.stage(e).value_or(write_outcome{.code = ec::internal_error})) == outcome_bytes(wanted));
    check_same_state(staged, whole);
  }
  CHECK(absent_ones == 5);  // the lock and four chunks
  CHECK(whole_ones == 6);
}

TEST_CASE("staged write: its lock holds up writes of its own collection only, and ends by itself") {
  staging_world t;
  const auto other = make(t.w, t.who, "other");
  CHECK_FALSE(t.stage(t.write(upsert(numbered_points(0, 300, "{}"))), 50));
  CHECK(t.largest_entry < 400);
  CHECK(t.w.one(t.write(upsert(numbered_points(0, 1, "{}")))).reason == failure_reason::staged_write_running);
  CHECK(t.w.one(entry(t.who, other, upsert(numbered_points(0, 1, "{}")))).code == ec::ok);
  t.finish();
  CHECK(t.w.one(t.write(upsert(numbered_points(0, 1, "{}")))).code == ec::not_ready);
  t.time.now_ms -= 10'000;  // a new leader's clock may be behind
  t.finish();
  CHECK(t.w.one(t.write(upsert(numbered_points(0, 1, "{}")))).inserted == 1);
  CHECK(t.w.counters(t.who, t.c).points == 1);
}

TEST_CASE("staged write: its formats match their golden files, and no prefix of them decodes") {
  const auto read_golden = [](const std::string& name) {
    std::ostringstream file;
    file << std::ifstream(WAGGLE_GOLDEN_DIR "/" + name, std::ios::binary).rdbuf();
    return file.str();
  };
  const auto check = [&](const std::string& name, const auto& value, auto encode, auto decode) {
    const auto bytes = read_golden(name);
    CAPTURE(name);
    CHECK(encode(value) == bytes);
    REQUIRE(decode(bytes).has_value());
    CHECK(encode(*decode(bytes)) == bytes);
    for (std::size_t size = 0; size < bytes.size(); ++size) CHECK_FALSE(decode(bytes.substr(0, size)).has_value());
  };
  using kind = staged_change::kind;
  using action = filter_write_op::action;
  const change_chunk chunk{shard_id(2), {{kind::erase, "a", ""}, {kind::payload, "b", "{}"}, {kind::point, "c", "x"}}};
  check("staged_chunk_v2.bin", chunk, encode_change_chunk, decode_change_chunk);
  write_summary summary{{}, {{6, 7, 8}}, {1, 2, 300}};
  summary.outcome.inserted = 1;
  summary.outcome.items.push_back({ec::ok, seq_no(9), true});
  check("write_summary_v1.bin", summary, encode_write_summary, decode_write_summary);
  auto e =
      entry(owner(1), collection_id(7), filter_write_op{action::stage_payloads, 7, 3, "", {"a"}, {seq_no(9)}, {"{}"}});
  for (const auto what : {action::prepare, action::stage_changes, action::commit_changes})
    e.parts.front().ops.emplace_back(filter_write_op{what, 7, 3, "x"});
  e.parts.front().ops.emplace_back(drop_replaced_op{"text", {"text#0"}});
  CHECK(encode_entry(decode_entry(read_golden("log_entry_v4_staged_write.bin")).value()) == encode_entry(e));
  const count_reads_op reads{{{.tenant = owner(1), .total_cpu_us = 70000}}};
  CHECK(encode_entry(decode_entry(read_golden("log_entry_v10.bin")).value()) == encode_entry(entry({}, {}, reads)));
  tenant_record tenant;
  tenant.now.total.total_cpu_us = 70000;
  check("mark_v9.bin", tenant.now, encode_mark, decode_mark);
  const auto decode_record = [](std::string_view bytes) -> result<tenant_record> {
    auto found = decode_tenant(bytes);
    if (!found) return found.error();
    return found->record;
  };
  check("tenant_v9.bin", tenant, encode_tenant, decode_record);
}
