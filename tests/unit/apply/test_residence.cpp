// A tenant goes from one group to another, in the store that both share.
#include "machine_world.hpp"
#include "storage/apply/group_scan.hpp"
#include "storage/apply/home_group.hpp"

using namespace apply_test;
using stage = residence::stage;

namespace {
constexpr std::uint32_t groups = 2;

tenant_id first_of_group_0() {
  int n = 1;
  while (home_group(owner(n), groups) != group_id{}) ++n;
  return owner(n);
}

log_entry step(const tenant_id& who, std::uint64_t move, stage now) {
  return entry({}, {}, put_record_op{std::string(residence_space), to_string(who), encode_residence({move, now}), std::nullopt});
}

/// Group 0 has a tenant with two points; group 1 has nothing.
struct two_groups {
  two_groups() {
    remembered.request.bytes[0] = 1;
    for (int i = 0; i < 10; ++i) old.one(entry({}, {}, count_reads_op{}));
    REQUIRE(old.one(remembered).inserted == 2);
  }
  write_outcome in_new(const log_entry& e) { return fresh->apply({{log_index(++index), encode_entry(e)}}).value().outcomes.front(); }
  void move() {
    in_new(step(who, 1, stage::expected));
    old.one(step(who, 1, stage::released));
    in_new(step(who, 1, stage::here));
  }
  log_entry write(const std::string& id) const { return entry(who, docs, upsert({make_point(id, 1)})); }
  state_digest digest(std::uint32_t group) { return digest_of_group(old.kv(), nullptr, group_id(group), groups, [] { return false; }).value(); }

  machine_world old;
  std::unique_ptr<state_machine> fresh = state_machine::open(old.kv(), group_id(1)).value();
  std::uint64_t index = 0;
  const tenant_id who = first_of_group_0();
  const collection_id docs = make(old, who, "docs");
  log_entry remembered = entry(who, docs, upsert({make_point("a", 1), make_point("b", 2)}));
};
}  // namespace

TEST_CASE("residence: one group at a time takes a tenant's writes, and counts what it holds") {
  two_groups w;
  w.in_new(step(w.who, 1, stage::expected));
  CHECK(w.in_new(w.write("early")).code == ec::not_ready);
  w.old.one(step(w.who, 1, stage::released));
  CHECK(w.old.one(w.write("late")).code == ec::not_ready);
  w.in_new(step(w.who, 1, stage::here));
  const auto before = w.digest(0);
  CHECK(w.in_new(w.write("c")).inserted == 1);
  CHECK(w.digest(0) == before);
  CHECK(account(w.old, w.who).now.points == 3);
  CHECK(w.old.machine().totals().points == 0);
  CHECK(w.old.machine().totals().collections == 0);
  CHECK(w.fresh->totals().points == 3);
  CHECK(w.fresh->totals().collections == 1);
  w.fresh.reset();
  w.old.reopen();
  CHECK(w.old.one(w.write("after a restart")).code == ec::not_ready);
}

TEST_CASE("residence: a step that comes late, or twice, changes nothing") {
  two_groups w;
  w.old.one(step(w.who, 1, stage::released));
  w.old.one(step(w.who, 1, stage::released));
  w.old.one(step(w.who, 1, stage::here));
  for (const auto late : {stage::released, stage::here, stage::gone}) w.old.one(step(w.who, 1, late));
  CHECK(w.old.machine().totals().points == 2);
  CHECK_FALSE(w.old.machine().tenants().any_open());
  CHECK(w.old.one(w.write("c")).inserted == 1);
}

TEST_CASE("residence: a request that the old group has done is not done again, and waits for no entry of that log") {
  two_groups w;
  w.move();
  const auto again = w.in_new(w.remembered);
  CHECK(again.repeated);
  CHECK(again.inserted == 2);
  CHECK(again.index.value <= w.index);
}

TEST_CASE("residence: reads of a tenant that has left are given back") {
  two_groups w;
  w.move();
  const auto stays = owner(200);
  const auto counted = w.old.one(entry({}, {}, count_reads_op{{{w.who, 1, 1}, {stays, 1, 1}}}));
  CHECK(counted.ids == std::vector{to_string(w.who)});
  CHECK(account(w.old, w.who).now.total.search_count == 0);
  CHECK(account(w.old, stays).now.total.search_count == 1);
}

TEST_CASE("residence: a group that gets a tenant back knows what the other has done to it") {
  two_groups w;
  w.old.one(entry({}, {}, count_reads_op{{{w.who, 1, 1}}}));  // it keeps the account in memory
  w.move();
  w.old.one(step(w.who, 1, stage::gone));
  REQUIRE(w.in_new(entry(w.who, w.docs, delete_collection_op{})).code == ec::ok);
  w.old.one(step(w.who, 2, stage::expected));
  w.in_new(step(w.who, 2, stage::released));
  w.old.one(step(w.who, 2, stage::here));
  CHECK(w.old.one(w.write("c")).code == ec::collection_not_found);
  CHECK(account(w.old, w.who).now.points == 0);
  CHECK(w.old.machine().totals().points == 0);
}

TEST_CASE("residence: what is said again after a recovery puts a group right, and costs one that is right nothing") {
  two_groups w;
  w.move();
  const auto taken_at = w.fresh->tenants().last_index();
  w.in_new(step(w.who, 2, stage::here));
  CHECK(w.fresh->tenants().last_index() == taken_at);
  CHECK(w.fresh->totals().points == 2);
  w.in_new(step(w.who, 3, stage::gone));
  w.old.one(step(w.who, 3, stage::here));
  CHECK(w.fresh->totals().points == 0);
  CHECK(w.old.machine().totals().points == 2);
  CHECK(w.old.one(w.write("c")).inserted == 1);
}
