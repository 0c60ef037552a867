#include "actors/cluster/move_witness.hpp"

#include <algorithm>

#include "actors/cluster/handover_gate.hpp"
#include "actors/cluster/warm_replicas.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/codec.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
using kind = move_question::kind;

std::string shard_name(group_id id) { return "replication group " + std::to_string(id.value); }

std::optional<move_question> read_move_question(std::string_view body) {
  byte_reader r(body);
  move_question asked;
  asked.what = static_cast<kind>(r.fixed<std::uint8_t>());
  const bool named = parse_uuid(r.text(), asked.tenant.bytes);
  asked.number = r.varint();
  return named && r.done() && asked.what <= kind::released ? std::optional(asked) : std::nullopt;
}
}  // namespace

std::string write_move_question(const move_question& asked) {
  std::string out;
  byte_writer w(out);
  w.fixed(static_cast<std::uint8_t>(asked.what));
  w.text(to_string(asked.tenant));
  w.varint(asked.number);
  return out;
}

boost::asio::awaitable<result<std::string>> move_witness::answer(std::string question) {
  constexpr std::int64_t patience_us = 1'000'000;
  constexpr std::chrono::milliseconds look_again{1};
  const auto asked = read_move_question(question);
  if (!asked) co_return failure(ec::corrupt_data);
  for (const auto until_us = system_clock().steady_us() + patience_us;;) {
    auto why_not = co_await look(*asked);
    const bool prepared = why_not.empty() && asked->what == kind::prepared;
    // Of all objections, only this one makes a controller of any release wait.
    if (prepared && (awaits_warm_replica(asked->tenant) || with_.handovers.delays_move(asked->tenant))) {
      constexpr std::chrono::milliseconds pace{250};  // each round costs a log entry
      co_await sleep_for(pace);
      co_return std::string(move_awaits_warm_replica);
    }
    if (why_not.empty() || system_clock().steady_us() >= until_us) co_return why_not;
    co_await sleep_for(look_again);  // an event for the end of a request would cost every request
  }
}

bool move_witness::awaits_warm_replica(const tenant_id& tenant) const {
  const auto move = with_.book.find(tenant);
  if (!move || !with_.groups.leads(tenant)) return false;
  const std::uint64_t successor = with_.groups.find(move->to)->status->leader;
  return successor != with_.self && !with_.warm.may_hand_over(move->from, successor, tenant);
}

move_witness::objection move_witness::look(move_question asked) {
  const auto move = with_.book.find(asked.tenant);
  const auto expected = asked.what == kind::prepared ? tenant_move::phase::gathering : tenant_move::phase::crossing;
  if (!move || move->number != asked.number || move->now != expected) co_return "has not learned of the move yet";
  if (asked.what == kind::quiet) {
    // A statement in batches could hold up the cutover for an hour.
    with_.end_transactions(move->tenant);
    if (with_.handovers.suspend_for_move(move->tenant)) co_return "is still running a backup or restore of the tenant";
    co_return with_.has_requests(move->tenant) ? "is still answering a request of the tenant" : "";
  }
  // A copy that was taken before would bring back what was.
  if (with_.copies.fetching() > 0) co_return "is receiving a snapshot transfer";
  const auto released = asked.what == kind::released ? std::optional(residence::stage::released) : std::nullopt;
  if (auto why_not = co_await look_at_group(*move, move->from, released); !why_not.empty()) co_return why_not;
  if (auto why_not = co_await look_at_group(*move, move->to, residence::stage::expected); !why_not.empty()) co_return why_not;
  if (released) co_return co_await let_go(*move);
  co_return "";
}

move_witness::objection move_witness::look_at_group(const tenant_move& move, group_id id, std::optional<residence::stage> wanted) {
  const auto& status = *with_.groups.find(id)->status;
  const auto nodes = move.nodes();
  if (!std::ranges::binary_search(nodes, with_.self)) co_return status.elsewhere && status.applied == 0 ? "" : "still has data of " + shard_name(id);
  if (status.elsewhere || !status.ready || status.failed) co_return "does not serve " + shard_name(id);
  if (wanted) {
    auto read = [&kv = with_.kv, id] { return residences::read(kv, nullptr, id); };
    const auto all = co_await run_blocking(with_.rt, std::move(read));
    const auto step = all ? all->find(move.tenant) : std::nullopt;
    if (!step || step->move != move.of_steps() || step->now != *wanted || status.applied < step->index) co_return "lags in " + shard_name(id);
  }
  // After the step: from then on the group takes in nobody.
  const auto members = status.members();
  const auto belongs = [&](const group_member& m) { return m.has_joined() && std::ranges::binary_search(nodes, m.id); };
  co_return members.size() == nodes.size() && std::ranges::all_of(members, belongs) ? "" : "sees a membership change in " + shard_name(id);
}

/// Its actors are bound to the old group. And after a power cut that one must not apply its last writes again, behind the new group's.
move_witness::objection move_witness::let_go(const tenant_move& move) {
  if (!with_.book.seal(move.tenant, move.number)) co_return "has not learned of the move yet";
  end_tenant end{move.tenant};
  if (const auto ended = co_await ask<bool>(with_.rt, with_.directory, std::move(end), limits::ask_deadline_ms_max); !ended)
    co_return "cannot hibernate the tenant";
  auto sync = [&kv = with_.kv] { return kv.sync_wal(); };
  const auto synced = co_await run_blocking(with_.rt, std::move(sync));
  co_return synced ? "" : "can't write to its disk";
}

}  // namespace waggle
