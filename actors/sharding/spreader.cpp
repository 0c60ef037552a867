#include "actors/sharding/spreader.hpp"

#include "actors/client/refusal.hpp"
#include "actors/data/collection_reader.hpp"
#include "actors/data/write_split.hpp"
#include "actors/sharding/spreader_copy.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"

namespace waggle {
namespace {
using kind = shard_call::kind;
constexpr std::int64_t step_us_max = 20'000'000;
constexpr std::size_t page_changes = change_page::changes_max;
constexpr std::size_t held_changes_max = 8 * page_changes;  ///< that are copied while writes wait
constexpr int hold_ms = 2000;

std::int64_t in_time() { return steady_now_us() + step_us_max; }

/// Of a collection at home, as its points are at one moment. It may have been renamed.
result<change_page> read_changes(const kv_store& kv, const tenant_context& who, collection_record& of,
                                 change_cursor& cursor) {
  const auto at = kv.snapshot(of.owner);
  std::string bytes;
  const auto found = kv.get(kv_family::meta, tenant_keyspace(who).collection_record(of.id), bytes, at.get());
  if (!found || !*found) return found ? failure(ec::collection_not_found) : found.error();
  const auto record = decode_collection(bytes);
  if (!record) return record.error();
  if (record->spread) return failure(ec::precondition_failed, "The collection is already distributed");
  of.config.name = record->config.name;
  return read_change_page(collection_store(kv, at.get(), of), who, of, cursor);
}
}  // namespace

boost::asio::awaitable<std::vector<result<shard_reply>>> spreader::call_shards(kind what, tenant_id owner,
                                                                               const spread_state& state,
                                                                               const spread_step* step) {
  std::vector<shard_call> calls;
  for (std::size_t s = 0; s < state.shards.size(); ++s) {
    auto& call = calls.emplace_back(call_to(what, owner, state, s));
    if (!step) continue;
    auto own = *step;
    own.which = call.shard;
    call.body = encode_step(own).step;
  }
  return calls_.call_all(std::move(calls), in_time());
}

spreader::reply<void> spreader::spread(tenant_context who, collection_record record, std::uint32_t shards) {
  // Group 0 is on every node, and has what all of them wait for. Collections begin in different groups.
  spread_step begin{spread_step::kind::begin, record.id};
  const auto offset = std::hash<tenant_id>{}(record.owner) % 1'000'003 + record.id.value;
  for (std::uint32_t s = 0; s < shards; ++s)
    begin.groups.emplace_back(static_cast<std::uint32_t>(1 + (offset + s) % (groups_.size() - 1)));
  copying work{who, record, snapshot_copy(who, record, shards)};
  work.cursor.feed = change_feed(record.config.shard_count);
  if (const auto measured = co_await measure(work); !measured) co_return measured;
  if (record.spread) {
    begin.what = spread_step::kind::reshard;
    begin.seq = record.spread->first.value;
  }
  for (const auto group : begin.groups) work.state.shards.push_back({group, {}, {}});
  const auto begun = co_await writer_.take_step(record.owner, std::move(begin), in_time());
  if (!begun) co_return begun.error();
  work.state.first = collection_id(begun->items.at(0).seq.value);
  if (const auto made = co_await found_shards(work); !made) co_return made;
  if (const auto copied = co_await copy_snapshots(work); !copied) co_return copied;
  // Each round has what was written during the one before. Writers that are faster than that are held now and then, and
  // so fall behind.
  constexpr int rounds_max = 8;
  for (int round = 0; round < rounds_max; ++round) {
    const auto copied = co_await copy_changes(work, work.changes_max, work_class::maintenance);
    if (!copied) co_return copied.error();
    if (round == 0 && *copied >= limits::graph_rows_min) {
      if (const auto built = co_await build_graphs(work); !built) co_return built;
    } else if (*copied < page_changes) {
      break;
    }
  }
  if (const auto started = co_await retention_.start(record.owner, work.state); !started) co_return started;
  constexpr int holds_max = 100;
  result<void> done = failure(ec::conflict);
  for (int holds = 0; holds < holds_max && !done && done.error().code == ec::conflict; ++holds) {
    if (const auto copied = co_await copy_snapshots(work); !copied) co_return copied;
    auto cutting = record.spread ? cut_over_shards(work) : cut_over(work);
    done = co_await std::move(cutting);
  }
  // A change from before the switch has no revision that would bring it to the shards.
  if (done) static_cast<void>(co_await send_notes(work));
  co_return done;
}

spreader::reply<void> spreader::measure(copying& work) {
  auto count = [&]() -> result<void> {
    if (!work.record.spread) {
      const auto now =
          collection_reader(std::make_shared<const collection_record>(work.record), node_.kv, node_.time, {}).summary();
      if (!now) return now.error();
      work.last_version = now->counters.last_seq.value;
      work.changes_max = work.last_version + 1;
      return {};
    }
    const auto source = find_spread_state(write_overlay(node_.kv), work.record.owner, work.record.spread->first);
    if (!source || !*source) return source ? failure(ec::collection_not_found) : source.error();
    for (const auto& shard : (*source)->shards) {
      work.last_version = std::max(work.last_version, shard.told.counters.last_seq.value);
      work.changes_max += shard.told.points_inserted + 1;
    }
    return {};
  };
  const auto counted = co_await run_blocking(node_.rt, std::move(count));
  if (!counted || !work.record.spread) co_return counted;
  // Ask whether something would stop the cutover before anything is copied.
  const collection_id no_attempt;
  co_return co_await fence(work.record, spread_step::kind::fence, no_attempt, &work);
}

spreader::reply<void> spreader::fence(const collection_record& of, spread_step::kind what, collection_id attempt,
                                      const copying* work) {
  std::vector<shard_call> calls;
  for (std::uint32_t s = 0; s < of.config.shard_count; ++s) {
    auto& call = calls.emplace_back(call_to(kind::step, of, s));
    spread_step step{what, call.shard};
    step.seq = attempt.value;
    if (work) step.snapshots = work->snapshots.digest();
    call.body = encode_step(step).step;
  }
  const auto replies = co_await calls_.call_all(std::move(calls), in_time());
  co_return unless_failed(replies);
}

spreader::reply<collection_record> spreader::current_record(const copying& work) {
  const auto current = [this, &work]() -> result<collection_record> {
    std::string bytes;
    const auto there =
        node_.kv.get(kv_family::meta, tenant_keyspace(work.who).collection_record(work.record.id), bytes);
    if (!there || !*there) return there ? failure(ec::collection_not_found) : there.error();
    return decode_collection(bytes);
  };
  co_return co_await run_blocking(node_.rt, current);
}

spreader::reply<void> spreader::send_notes(copying& work) {
  const auto record = co_await current_record(work);
  if (!record) co_return record.error();
  if (record->notes == work.sent_notes) co_return result<void>();
  shard_terms terms;
  terms.notes = record->notes;
  std::vector<shard_call> calls;
  for (std::uint32_t s = 0; s < work.state.shards.size(); ++s)
    calls.push_back(spread_writer::write_call(call_to(kind::write, work.record.owner, work.state, s), {}, terms));
  const auto replies = co_await calls_.call_all(std::move(calls), in_time());
  for (const auto& one : replies)
    if (!one || one->outcome.code != ec::ok) co_return one ? refusal_of(one->outcome) : one.error();
  work.sent_notes = record->notes;
  co_return result<void>();
}

spreader::reply<void> spreader::found_shards(copying& work) {
  // No version that a client may remember comes again, however many are given out while the points are copied.
  spread_step found{spread_step::kind::found, {}};
  found.seq = work.last_version == 0 ? 0 : (work.last_version / shard_version_gap + 2) * shard_version_gap;
  // The schema may have changed until the `begin` step, and stays from then on.
  const auto record = co_await current_record(work);
  if (!record) co_return record.error();
  work.record.config.vectors = record->config.vectors;
  found.config = work.record.config;
  found.founded_ms = node_.time.unix_ms();
  const auto replies = co_await call_shards(kind::step, work.record.owner, work.state, &found);
  if (const auto founded = unless_failed(replies); !founded) co_return founded;
  co_return co_await send_notes(work);
}

spreader::reply<std::size_t> spreader::copy_changes(copying& work, std::size_t most, work_class where) {
  for (std::size_t changes = 0;;) {
    result<change_page> next = failure(ec::internal_error);
    const std::function<result<void>(const collection_store&)> read = [&](const collection_store& source) {
      next = work.record.spread ? read_change_page(source, work.who, work.record, work.cursor)
                                : read_changes(node_.kv, work.who, work.record, work.cursor);
      return result<void>();
    };
    if (const auto ran = co_await read_source(work, where, read); !ran) co_return ran.error();
    if (!next) co_return next.error();
    auto split = split_write(std::move(next->command), static_cast<std::uint32_t>(work.state.shards.size()));
    if (const auto written = co_await write_shards(work, std::move(split.parts), where); !written)
      co_return written.error();
    changes += next->changes;
    work.counted.reset();
    if (next->is_last) work.counted = next->counted;
    if (next->is_last || changes >= most) co_return changes;
  }
}

spreader::reply<void> spreader::build_graphs(const copying& work) {
  while (groups_.leads(work.record.owner)) {
    const auto replies = co_await call_shards(kind::flush, work.record.owner, work.state, nullptr);
    if (const auto asked = unless_failed(replies); !asked) co_return asked;
    if (std::ranges::all_of(replies, [](const auto& one) { return one->number != 0; })) break;
  }
  co_return result<void>();
}

spreader::reply<void> spreader::cut_over(copying& work) {
  call_context request(work.who, in_time());
  const auto finish = [&]() -> reply<void> {
    for (const auto until_us = steady_now_us() + 1000 * hold_ms; steady_now_us() < until_us;) {
      const auto quiet = co_await db_.hold(request, work.record.config.name, hold_ms);
      if (!quiet || *quiet) break;
      co_await sleep_for(std::chrono::milliseconds(1));
    }
    co_return co_await switch_over(work);
  };
  const auto done = co_await finish();
  if (!done) static_cast<void>(co_await db_.hold(request, work.record.config.name, 0));
  co_return done;
}

spreader::reply<void> spreader::cut_over_shards(copying& work) {
  // A staged write by filter holds other writes inside the gate, and needs the gate open to finish.
  const collection_id no_attempt;
  const auto unlocked = co_await fence(work.record, spread_step::kind::fence, no_attempt, &work);
  if (!unlocked) {
    co_await sleep_for(std::chrono::seconds(1));
    co_return unlocked;
  }
  // Writes that the last try held get their turn meanwhile.
  if (const auto copied = co_await copy_changes(work, page_changes, work_class::read); !copied)
    co_return copied.error();
  auto& gate = writer_.gate();
  const auto closed = gate.close(work.record);
  auto draining = gate.released.wait([&] { return gate.is_drained(work.record); }, std::chrono::milliseconds(hold_ms));
  const bool drained = co_await std::move(draining);
  if (!drained) co_return failure(ec::conflict, "A write is still running");
  // One may have begun just before the gate closed. A refused fence would cost the whole copy.
  if (const auto idle = co_await fence(work.record, spread_step::kind::fence, no_attempt, &work); !idle) co_return idle;
  if (const auto same = co_await check_snapshots(work); !same) co_return same;
  if (const auto copied = co_await copy_changes(work, held_changes_max, work_class::read); !copied)
    co_return copied.error();
  if (!work.counted) co_return failure(ec::conflict, "Too many changes remain to be copied");
  // The gate does not stop expiry, another leader, or a write that timed out.
  auto done = co_await fence(work.record, spread_step::kind::fence, work.state.first, &work);
  if (done) done = co_await writer_.catch_up(work.record, in_time());
  if (done) done = co_await switch_over(work);
  if (done) co_return done;
  // This fails if the switch was committed after all. Otherwise the upkeep completes it.
  auto dropping = drop(work.record.owner, work.state, &work.record);
  static_cast<void>(co_await std::move(dropping));
  co_return failure(ec::precondition_failed, "The cutover failed: " + done.error().message);
}

spreader::reply<void> spreader::switch_over(copying& work) {
  if (const auto same = co_await check_snapshots(work); !same) co_return same;
  if (const auto sent = co_await send_notes(work); !sent) co_return sent;
  if (const auto copied = co_await copy_changes(work, held_changes_max, work_class::read); !copied)
    co_return copied.error();
  if (!work.counted) co_return failure(ec::conflict, "Too many changes remain to be copied");
  const auto replies = co_await call_shards(kind::look, work.record.owner, work.state, nullptr);
  if (const auto asked = unless_failed(replies); !asked) co_return asked;
  const auto source = *work.counted;
  spread_step step{spread_step::kind::finish, work.state.first};
  step.seq = source.last_seq.value;
  step.snapshots = work.snapshots.digest();
  holding there;
  for (std::uint32_t s = 0; s < replies.size(); ++s) {
    step.lines.push_back({shard_id(s), replies[s]->account});
    there = there + holding{replies[s]->account.counters.points, replies[s]->account.counters.bytes};
  }
  // Points expire in the new shards, too.
  const holding expected{source.points, source.bytes};
  if (source.expiring == 0 && there != expected)
    co_return failure(ec::precondition_failed, "The points of the new shards differ from the source");
  const auto done = co_await writer_.take_step(work.record.owner, std::move(step), in_time());
  co_return done ? result<void>() : done.error();
}

spreader::reply<void> spreader::drop(tenant_id owner, spread_state state, const collection_record* fenced) {
  if (state.now == spread_state::phase::filling) {
    spread_step retire{spread_step::kind::retire, state.first};
    if (const auto retired = co_await writer_.take_step(owner, std::move(retire), in_time()); !retired)
      co_return retired.error();
  }
  // Only now, when the attempt can no longer switch over.
  if (fenced)
    if (const auto lifted = co_await fence(*fenced, spread_step::kind::unfence, state.first); !lifted) co_return lifted;
  const spread_step drop{spread_step::kind::drop, {}};
  const auto replies = co_await call_shards(kind::step, owner, state, &drop);
  if (const auto dropped = unless_failed(replies); !dropped || state.now == spread_state::phase::serving)
    co_return dropped;
  spread_step forget{spread_step::kind::forget, state.first};
  const auto forgotten = co_await writer_.take_step(owner, std::move(forget), in_time());
  co_return forgotten || forgotten.error().code == ec::collection_not_found ? result<void>() : forgotten.error();
}

}  // namespace waggle
