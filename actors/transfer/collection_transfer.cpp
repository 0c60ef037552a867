#include "actors/transfer/collection_transfer.hpp"

#include "actors/backup/built_aside.hpp"
#include "actors/backup/staged_graph.hpp"
#include "actors/backup/tenant_entries.hpp"
#include "actors/client/refusal.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/crypto.hpp"
#include "base/uuid.hpp"
#include "storage/apply/account.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
constexpr int attempts_max = 30;
constexpr std::chrono::seconds between_attempts{1};

bool passes(ec code) {
  return code == ec::not_ready || code == ec::queue_full || code == ec::deadline_exceeded || code == ec::no_quorum;
}
}  // namespace

collection_transfer::reply<void> collection_transfer::copy(std::string plan, collection_move& move, note write_down) {
  if (!to_) co_return to_.error();
  if (book_.groups().home_of(move.owner).status->elsewhere)
    co_return failure(ec::conflict, "The tenant's primary group is on other nodes; first move the tenant to the node that leads replication group 0");
  auto look = [this, &move] { return find_stored(node_.kv, from_, move.source); };
  const auto source = co_await run_blocking(node_.rt, std::move(look));
  if (!source) co_return source.error();
  if (!*source) co_return failure(ec::collection_not_found, "The source collection was deleted");
  auto found = co_await find_copy(plan, move);
  if (!found) co_return found.error();
  if (!*found) {
    if (move.copy.value > 0) co_return failure(ec::collection_not_found, "The new owner has deleted the copied collection");
    auto made = co_await make_copy(plan, **source, move);
    if (!made) co_return made.error();
    *found = std::move(*made);
  }
  const auto& copy = **found;
  if (move.copy != copy.id) {
    move.copy = copy.id;
    if (const auto noted = co_await write_down(move); !noted) co_return noted.error();
  }
  const auto limits = co_await limits_.find(move.owner);
  if (move.digest.empty()) {
    if (const auto filled = co_await fill(**source, copy, limits.quota); !filled) co_return filled.error();
    const auto there = co_await digest(from_, **source);
    if (!there) co_return there.error();
    const auto here = co_await digest(*to_, copy);
    if (!here) co_return here.error();
    if (*there != *here) co_return failure(ec::conflict, "The copied collection differs from its source: one of them was written to");
    move.digest = there->sha256.empty() ? "empty" : there->sha256;
    move.points = there->points;
    if (const auto noted = co_await write_down(move); !noted) co_return noted.error();
  }
  if (copy.config.name == move.name) co_return result<void>();
  if (copy.aside()) {
    tenant_entries entries(node_, book_, limits_, job_.stop_flag());
    const tenant_entries::belongings with{(*source)->notes, 0, {}};
    const auto placed = co_await entries.take_place(*to_, copy, move.name, false, with);
    co_return placed ? result<void>() : placed.error();
  }
  shard_ops rename{shard_id{}, {rename_collection_op{move.name}}};
  if (const auto& aliases = (*source)->aliases; !aliases.empty()) {
    change_aliases_op names;
    for (const auto& alias : aliases) names.changes.push_back({alias, move.name});
    rename.ops.push_back(std::move(names));
  }
  const auto renamed = co_await enter(move.owner, copy.id, std::move(rename), limits.quota, true);
  if (!renamed) co_return renamed.error();
  co_return result<void>();
}

collection_transfer::reply<std::optional<collection_record>> collection_transfer::find_copy(std::string plan,
                                                                                            const collection_move& move) {
  if (!to_ && to_.error().code == ec::tenant_not_found) co_return std::nullopt;
  if (!to_) co_return to_.error();
  auto look = [&kv = node_.kv, owner = *to_, id = move.copy, name = unfinished_name(plan, move.source)]() -> result<std::optional<collection_record>> {
    auto found = id.value > 0 ? find_stored(kv, owner, id) : find_stored(kv, owner, name);
    if (!found || *found || id.value == 0) return found;
    auto staged = all_aside(kv, owner);
    if (!staged) return staged.error();
    const auto copy = std::ranges::find(*staged, id, &collection_record::id);
    return copy == staged->end() ? std::nullopt : std::optional(std::move(*copy));
  };
  co_return co_await run_blocking(node_.rt, std::move(look));
}

collection_transfer::reply<collection_record> collection_transfer::make_copy(std::string plan, const collection_record& source,
                                                                             const collection_move& move) {
  struct room {
    bool taken = false;
    tenant_record account;
    stored_collection source;
  };
  auto look = [this, &kv = node_.kv, owner = *to_, name = move.name, &source]() -> result<room> {
    auto taken = observe_collection(write_overlay(kv), tenant_keyspace(owner), name);
    if (!taken) return taken.error();
    auto account = load_account(write_overlay(kv), owner.tenant());
    if (!account) return account.error();
    auto size = measure_stored(kv, from_, source.id);
    if (!size) return size.error();
    return room{taken->record && !is_empty_graph(taken->record->config, taken->points), account->value_or(tenant_record{}), std::move(*size)};
  };
  const auto there = co_await run_blocking(node_.rt, std::move(look));
  if (!there) co_return there.error();
  if (there->taken) co_return failure(ec::collection_already_exists);
  const auto limits = co_await limits_.find(move.owner);
  // What would not fit is not begun; what others take meanwhile is refused by the entries themselves.
  const auto room_left = check_room(limits.quota, there->account.now, growth_by(source.config, there->source.points, there->source.bytes));
  if (!room_left) co_return room_left.error();
  auto config = source.config;
  config.name = unfinished_name(plan, source.id);
  // Under another name, a graph would count as a collection of vectors.
  const bool aside = source.config.is_graph();
  shard_ops create{shard_id{}, {aside ? operation(build_aside_op{std::move(config)}) : operation(create_collection_op{std::move(config)})}};
  if (!aside && !source.notes.empty()) create.ops.push_back(set_notes_op{source.notes, ""});
  if (source.ttl_seconds != 0) create.ops.push_back(set_ttl_op{source.ttl_seconds});
  const collection_id none;
  const auto made = co_await enter(move.owner, none, std::move(create), limits.quota, true);
  if (!made) co_return made.error();
  if (!made->collection) co_return failure::internal("a collection was made and its record is missing");
  co_return *made->collection;
}

collection_transfer::reply<void> collection_transfer::fill(const collection_record& source, const collection_record& copy,
                                                           const quota_limits& limits) {
  // Only the blocking pool has a thread at once, and it waits for no other node.
  const auto where = source.spread ? pool_kind::long_work : pool_kind::blocking;
  auto pin = [this, &source] { return line_to(node_, source); };
  const auto line = co_await run_on(node_.rt, where, std::move(pin));
  if (!line) co_return line.error();
  const collection_store store(node_.kv, nullptr, source, *line);
  for (std::uint32_t s = 0; s < source.config.shard_count; ++s) {
    const shard_id shard(s);
    auto last = [this, &copy, shard] { return last_id(node_.kv, *to_, copy, shard); };
    auto after = co_await run_blocking(node_.rt, std::move(last));
    if (!after) co_return after.error();
    while (!job_.stopped()) {
      auto read = [this, &store, &source, shard, &after] { return next_points(store, from_, source, shard, *after); };
      auto page = co_await run_on(node_.rt, where, std::move(read));
      if (!page) co_return page.error();
      if (page->empty()) break;
      *after = page->back().id.str();
      shard_ops part{shard, {upsert_points_op{}}};
      // With the collection's own age limit each would begin anew.
      for (const auto& p : *page)
        if (p.expires_ms != 0 || source.ttl_seconds != 0) part.ops.push_back(set_expiry_op{p.id.str(), static_cast<std::uint64_t>(p.expires_ms)});
      std::get<upsert_points_op>(part.ops.front()).points = std::move(*page);
      const auto written = co_await enter(copy.owner, copy.id, std::move(part), limits, true);
      if (!written) co_return written.error();
    }
  }
  co_return job_.stopped() ? failure(ec::shutting_down) : result<void>();
}

collection_transfer::reply<point_digest> collection_transfer::digest(tenant_context owner, const collection_record& of) {
  auto work = [this, owner, &of] {
    const auto line = line_to(node_, of);
    return line ? digest_of(collection_store(node_.kv, nullptr, of, *line), owner, of, job_.stop_flag()) : line.error();
  };
  co_return co_await run_on(node_.rt, pool_kind::long_work, std::move(work));
}

collection_transfer::reply<void> collection_transfer::drop_copy(std::string plan, collection_move& move) {
  const auto found = co_await find_copy(plan, move);
  if (!found) co_return found.error();
  if (*found) {
    shard_ops drop{shard_id{}, {delete_collection_op{}}};
    const quota_limits none;
    const auto dropped = co_await enter(move.owner, (*found)->id, std::move(drop), none, false);
    if (!dropped && dropped.error().code != ec::collection_not_found) co_return dropped.error();
  }
  move.copy = {};
  move.digest.clear();
  move.migrated_ms = 0;
  co_return result<void>();
}

collection_transfer::reply<void> collection_transfer::delete_source(const collection_move& move) {
  auto look = [this, &move] { return find_stored(node_.kv, from_, move.source); };
  const auto source = co_await run_blocking(node_.rt, std::move(look));
  if (!source) co_return source.error();
  if (*source) {
    const auto now = co_await digest(from_, **source);
    if (!now) co_return now.error();
    if ((now->sha256.empty() ? "empty" : now->sha256) != move.digest)
      co_return failure(ec::conflict, "The collection was written to after it was copied; it is kept");
    shard_ops drop{shard_id{}, {delete_collection_op{}}};
    const quota_limits none;
    const auto dropped = co_await enter(move.from, move.source, std::move(drop), none, false);
    if (!dropped) co_return dropped.error();
  }
  auto remove = [directory = node_.data_dir / to_string(move.from) / to_string(move.source)]() -> result<void> {
    std::error_code failed;
    // Its former owner's actors may be removing the same files: `remove_all` stops at one that is gone.
    do std::filesystem::remove_all(directory, failed);
    while (failed == std::errc::no_such_file_or_directory);
    return failed ? failure(ec::io_error, directory.string() + " can't be removed: " + failed.message()) : result<void>();
  };
  co_return co_await run_blocking(node_.rt, std::move(remove));
}

collection_transfer::reply<collection_summary> collection_transfer::hand_over(collection_move move) {
  // The new owner may see the copy's name: it does not say whose the collection was.
  const auto plan = sha256_hex(to_string(move.from)).substr(0, 32);
  // A half copy of an attempt that was interrupted is older than what was written since.
  if (const auto cleared = co_await drop_copy(plan, move); !cleared) co_return cleared.error();
  auto measure = [this, &move] { return measure_stored(node_.kv, from_, move.source); };
  const auto before = co_await run_blocking(node_.rt, std::move(measure));
  if (!before) co_return before.error();
  const note nothing = [](collection_move) -> reply<void> { co_return result<void>(); };
  auto given = co_await copy(plan, move, nothing);
  if (given) {
    // From here on both have it, until one of them does not.
    shard_ops drop{shard_id{}, {delete_unchanged_op{before->last_seqs}}};
    const quota_limits none;
    const auto dropped = co_await enter(move.from, move.source, std::move(drop), none, false);
    if (!dropped) {
      // Only a refusal proves that the source is still there. Otherwise both stay.
      const auto code = dropped.error().code;
      if (code != ec::conflict && code != ec::collection_not_found) co_return dropped.error();
      given = dropped.error();
    }
  }
  if (!given) {
    if (move.copy.value > 0)
      if (const auto undone = co_await drop_copy(plan, move); !undone) co_return undone.error();
    co_return given.error();
  }
  auto look = [this, &move]() -> result<collection_summary> {
    auto record = find_stored(node_.kv, *to_, move.copy);
    if (!record) return record.error();
    if (!*record) return failure(ec::collection_not_found);
    return collection_reader(std::make_shared<const collection_record>(std::move(**record)), node_.kv, node_.time, {}).summary();
  };
  co_return co_await run_blocking(node_.rt, std::move(look));
}

collection_transfer::reply<write_outcome> collection_transfer::enter(const tenant_id& owner, collection_id collection,
                                                                     shard_ops part, quota_limits allowed, bool grows) {
  log_entry entry;
  entry.owner = owner;
  entry.collection = collection;
  // Points that are written twice are the same points; what is remembered of them would cost more than they do.
  if (!std::holds_alternative<upsert_points_op>(part.ops.front())) entry.request.bytes = random_uuid_v4();
  entry.limits = allowed;
  entry.parts.push_back(std::move(part));
  for (int attempt = 1;; ++attempt) {
    if (job_.stopped()) co_return failure(ec::shutting_down);
    auto done = co_await book_.enter(entry, grows);
    if (done || !passes(done.error().code) || attempt == attempts_max) co_return done;
    co_await job_.sleep(between_attempts);
  }
}

}  // namespace waggle
