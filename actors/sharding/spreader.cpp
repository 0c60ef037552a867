#include "actors/sharding/spreader.hpp"

#include "actors/client/refusal.hpp"
#include "actors/data/write_split.hpp"

namespace waggle {
namespace {
using kind = shard_call::kind;
constexpr std::int64_t step_us_max = 20'000'000;
constexpr std::size_t page_changes = 2000, page_bytes = 4u << 20;

std::int64_t in_time() { return steady_now_us() + step_us_max; }

/// Changes of a collection at home, as its points are at one moment.
struct page {
  write_command command;
  std::size_t changes = 0, bytes = 0;
  bool is_last = true;     ///< there were no more
  shard_counters counted;  ///< of all its shards, then
  std::string name;        ///< likewise

  void add(std::string id, std::optional<point_record> now) {
    ++changes;
    if (!now) return std::get<delete_points_op>(command.ops[1]).ids.push_back(std::move(id));
    bytes += logical_bytes(now->data);
    if (const auto ends_ms = now->data.expires_ms) command.ops.emplace_back(set_expiry_op{std::move(id), static_cast<std::uint64_t>(ends_ms)});
    std::get<upsert_points_op>(command.ops[0]).points.push_back(std::move(now->data));
  }
};

/// `copied`: the last change of each shard that was read before; it goes on.
result<page> read_changes(const kv_store& kv, const tenant_context& who, const collection_record& of, std::vector<seq_no>& copied) {
  const auto at = kv.snapshot(of.owner);
  const tenant_keyspace keys(who);
  const collection_store store(kv, at.get(), of);
  page out;
  out.command.ops = {upsert_points_op{}, delete_points_op{}};
  std::string bytes;
  const auto found = kv.get(kv_family::meta, keys.collection_record(of.id), bytes, at.get());
  if (!found || !*found) return found ? failure(ec::collection_not_found) : found.error();
  const auto record = decode_collection(bytes);
  if (!record) return record.error();
  if (record->spread) return failure(ec::precondition_failed, "It is spread already");
  out.name = record->config.name;
  for (std::uint32_t s = 0; s < copied.size() && out.is_last; ++s) {
    const shard_id shard(s);
    result<void> bad;
    const auto take = [&](std::string_view key, std::string_view change) {
      std::string id(change.substr(1));
      const auto stored = store.get(keys.point(of.id, shard, id));
      auto now = stored && *stored ? decode_point(id, **stored) : result<point_record>();
      if (!stored || !now) bad = stored ? now.error() : stored.error();
      if (!bad) return false;
      out.add(std::move(id), *stored ? std::optional(std::move(*now)) : std::nullopt);
      copied[s] = seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(key)));
      return out.is_last = out.changes < page_changes && out.bytes < page_bytes;
    };
    const auto scanned = store.scan(kv_family::points, keys.change(of.id, shard, seq_no(copied[s].value + 1)), keys.range(of.id, shard, 'S').second, take);
    if (!scanned || !bad) return scanned ? bad.error() : scanned.error();
    const auto stored = store.get(keys.counters(of.id, shard));
    const auto counters = !stored ? stored.error() : *stored ? decode_counters(**stored) : shard_counters{};
    if (!counters) return counters.error();
    out.counted.last_seq.value += counters->last_seq.value;
    for (const auto n : {&shard_counters::points, &shard_counters::bytes, &shard_counters::expiring}) out.counted.*n += (*counters).*n;
  }
  return out;
}
}  // namespace

struct spreader::copying {
  tenant_context who;
  collection_record record;
  spread_state state;
  std::vector<seq_no> copied;
  shard_counters counted = {};  ///< what the shards must have when no change is left
  std::size_t changes_max = 0;  ///< of one round: as many as the collection had at first
};

boost::asio::awaitable<std::vector<result<shard_reply>>> spreader::call_shards(kind what, tenant_id owner, const spread_state& state, const spread_step* step) {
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
  for (std::uint32_t s = 0; s < shards; ++s) begin.groups.emplace_back(static_cast<std::uint32_t>(1 + (offset + s) % (groups_.size() - 1)));
  copying work{who, record, {}, std::vector<seq_no>(record.config.shard_count)};
  for (const auto group : begin.groups) work.state.shards.push_back({group, {}, {}});
  const auto begun = co_await writer_.take_step(record.owner, std::move(begin), in_time());
  if (!begun) co_return begun.error();
  work.state.first = collection_id(begun->items.at(0).seq.value);
  if (const auto made = co_await found_shards(work); !made) co_return made;
  // Each round has what was written during the one before. Writers that are faster than that are held now and then, and so fall behind.
  constexpr int rounds_max = 8;
  for (int round = 0; round < rounds_max; ++round) {
    const auto copied = co_await copy_changes(work, work.changes_max, pool_kind::long_work);
    if (!copied) co_return copied.error();
    if (round == 0 && *copied >= limits::graph_rows_min) {
      if (const auto built = co_await build_graphs(work); !built) co_return built;
    } else if (*copied < page_changes) {
      break;
    }
  }
  constexpr int holds_max = 100;
  result<void> done = failure(ec::conflict);
  for (int holds = 0; holds < holds_max && !done && done.error().code == ec::conflict; ++holds) done = co_await cut_over(work);
  co_return done;
}

spreader::reply<void> spreader::found_shards(copying& work) {
  auto count = [&] { return collection_reader(std::make_shared<const collection_record>(work.record), node_.kv, node_.time, {}).summary(); };
  const auto now = co_await run_blocking(node_.rt, std::move(count));
  if (!now) co_return now.error();
  // No version that a client may remember comes again, however many are given out while the points are copied.
  constexpr std::uint64_t round = 1'000'000'000;
  const auto last = now->counters.last_seq.value;
  work.changes_max = last + 1;
  spread_step found{spread_step::kind::found, {}};
  found.seq = last == 0 ? 0 : (last / round + 2) * round;
  found.config = work.record.config;
  found.founded_ms = node_.time.unix_ms();
  const auto replies = co_await call_shards(kind::step, work.record.owner, work.state, &found);
  co_return unless_failed(replies);
}

spreader::reply<std::size_t> spreader::copy_changes(copying& work, std::size_t most, pool_kind where) {
  for (std::size_t changes = 0;;) {
    if (!groups_.leads(work.record.owner) || calls_.stopping()) co_return failure(ec::not_ready, "Another node leads the tenant now");
    auto read = [&] { return read_changes(node_.kv, work.who, work.record, work.copied); };
    auto next = co_await run_on(node_.rt, where, std::move(read));
    if (!next) co_return next.error();
    std::vector<shard_call> calls;
    const shard_terms unlimited;
    auto split = split_write(std::move(next->command), static_cast<std::uint32_t>(work.state.shards.size()));
    for (auto& [shard, ops] : split.parts)
      calls.push_back(spread_writer::write_call(call_to(kind::write, work.record.owner, work.state, shard.value), std::move(ops), unlimited));
    const auto replies = co_await calls_.call_all(std::move(calls), in_time());
    for (const auto& one : replies)
      if (!one || one->outcome.code != ec::ok) co_return one ? refusal_of(one->outcome) : one.error();
    changes += next->changes;
    work.record.config.name = next->name;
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
  constexpr int hold_ms = 2000;
  const auto owner = work.record.owner;
  call_context request(work.who, in_time());
  const auto finish = [&]() -> reply<void> {
    for (const auto until_us = steady_now_us() + 1000 * hold_ms; steady_now_us() < until_us;) {
      const auto quiet = co_await db_.hold(request, work.record.config.name, hold_ms);
      if (!quiet || *quiet) break;
      co_await sleep_for(std::chrono::milliseconds(1));
    }
    if (const auto copied = co_await copy_changes(work, 8 * page_changes, pool_kind::blocking); !copied) co_return copied.error();
    const auto replies = co_await call_shards(kind::look, owner, work.state, nullptr);
    if (const auto asked = unless_failed(replies); !asked) co_return asked;
    spread_step step{spread_step::kind::finish, work.state.first};
    step.seq = work.counted.last_seq.value;
    holding there;
    for (std::uint32_t s = 0; s < replies.size(); ++s) {
      step.lines.push_back({shard_id(s), replies[s]->account});
      there = there + replies[s]->account.held();
    }
    // Points that end do so in the shards, too.
    if (work.counted.expiring == 0 && there != holding{work.counted.points, work.counted.bytes}) co_return failure(ec::conflict, "The shards have other points");
    const auto done = co_await writer_.take_step(owner, std::move(step), in_time());
    co_return done ? result<void>() : done.error();
  };
  const auto done = co_await finish();
  if (!done) static_cast<void>(co_await db_.hold(request, work.record.config.name, 0));
  co_return done;
}

spreader::reply<void> spreader::drop(tenant_id owner, spread_state state) {
  if (state.now == spread_state::phase::filling) {
    spread_step retire{spread_step::kind::retire, state.first};
    if (const auto retired = co_await writer_.take_step(owner, std::move(retire), in_time()); !retired) co_return retired.error();
  }
  const spread_step drop{spread_step::kind::drop, {}};
  const auto replies = co_await call_shards(kind::step, owner, state, &drop);
  if (const auto dropped = unless_failed(replies); !dropped || state.now == spread_state::phase::serving) co_return dropped;
  spread_step forget{spread_step::kind::forget, state.first};
  const auto forgotten = co_await writer_.take_step(owner, std::move(forget), in_time());
  co_return forgotten || forgotten.error().code == ec::collection_not_found ? result<void>() : forgotten.error();
}

}  // namespace waggle
