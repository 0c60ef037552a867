#include "actors/backup/tenant_entries.hpp"

#include "actors/backup/built_aside.hpp"
#include "actors/backup/graph_source.hpp"
#include "actors/backup/staged_graph.hpp"
#include "actors/data/write_split.hpp"
#include "actors/runtime/async_event.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/uuid.hpp"
#include "storage/apply/preconditions.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
constexpr int attempts_max = 30;
constexpr std::chrono::seconds between_attempts{1};

bool passes(ec code) { return code == ec::not_ready || code == ec::queue_full || code == ec::deadline_exceeded || code == ec::no_quorum; }

result<std::vector<std::string>> unused_names(const kv_store& kv, const tenant_context& owner, const std::vector<std::string>& names) {
  std::vector<std::string> unused;
  std::string id;
  for (const auto& name : names) {
    const auto used = kv.get(kv_family::meta, tenant_keyspace(owner).name_record(name), id);
    if (!used) return used.error();
    if (!*used) unused.push_back(name);
  }
  return unused;
}
}  // namespace

boost::asio::awaitable<quota_limits> tenant_entries::quota_of(tenant_id owner) {
  tenant_limits limits;
  if (limits_) limits = co_await limits_->find(owner);
  co_return limits.quota;
}

tenant_entries::reply<write_outcome> tenant_entries::enter(tenant_id owner, collection_id collection, std::vector<shard_ops> parts,
                                                           bool grows) {
  log_entry entry;
  entry.owner = owner;
  entry.collection = collection;
  // Points that are written twice are the same points; what is remembered of them would cost more than they do.
  if (!std::holds_alternative<upsert_points_op>(parts.front().ops.front())) entry.request.bytes = random_uuid_v4();
  entry.limits = co_await quota_of(owner);
  entry.parts = std::move(parts);
  for (int attempt = 1;; ++attempt) {
    if (stop_) co_return failure(ec::shutting_down);
    auto done = co_await book_.enter(entry, grows);
    if (done || !passes(done.error().code) || attempt == attempts_max) co_return done;
    co_await sleep_for(between_attempts);
  }
}

tenant_entries::reply<write_outcome> tenant_entries::enter_one(tenant_id owner, collection_id collection, operation what, bool grows) {
  std::vector<shard_ops> parts;
  parts.push_back({shard_id{}, {std::move(what)}});
  co_return co_await enter(owner, collection, std::move(parts), grows);
}

tenant_entries::reply<void> tenant_entries::hold(tenant_id owner, std::uint64_t backup_bytes) {
  operation what = hold_backups_op{backup_bytes};
  const collection_id none;
  const auto done = co_await enter_one(owner, none, std::move(what), false);
  if (!done) co_return done.error();
  co_return result<void>();
}

tenant_entries::reply<collection_record> tenant_entries::build_aside(tenant_id owner, collection_config config) {
  config.name.clear();
  operation what = build_aside_op{std::move(config)};
  const collection_id none;
  auto made = co_await enter_one(owner, none, std::move(what), true);
  if (!made) co_return made.error();
  if (!made->collection) co_return failure::internal("a collection was built aside and its record is missing");
  co_return std::move(*made->collection);
}

tenant_entries::reply<void> tenant_entries::fill(const collection_record& aside, std::vector<point> points) {
  write_command command;
  command.ops.emplace_back(upsert_points_op{});
  for (const auto& p : points)
    if (p.expires_ms != 0) command.ops.emplace_back(set_expiry_op{p.id.str(), static_cast<std::uint64_t>(p.expires_ms)});
  std::get<upsert_points_op>(command.ops.front()).points = std::move(points);
  auto split = split_write(std::move(command), aside.config.shard_count);
  const auto done = co_await enter(aside.owner, aside.id, std::move(split.parts), true);
  if (!done) co_return done.error();
  for (const auto& item : done->items)
    if (item.code != ec::ok) co_return failure(item.code);
  co_return result<void>();
}

tenant_entries::reply<void> tenant_entries::carry(const collection_record& aside, native::graph_piece piece) {
  const auto head = head_of_graph_piece(piece.bytes);
  if (!head) co_return head.error();
  std::vector<shard_ops> parts;
  parts.push_back({piece.shard, {carry_graph_op{head->first, std::move(piece.bytes)}}});
  const auto done = co_await enter(aside.owner, aside.id, std::move(parts), true);
  if (!done) co_return done.error();
  co_return result<void>();
}

tenant_entries::reply<void> tenant_entries::pour(archive_reader& reader, const collection_record* aside, work_watch watch) {
  const auto owner = aside ? aside->owner : tenant_id{};  // GCC 12 miscompiles this inside co_await
  result<void> going;
  for (bool ended = false; !ended;) {
    if (watch.stopped()) co_return failure(ec::shutting_down);
    auto next = [&reader] { return reader.next(); };
    auto part = co_await run_in(node_.rt, work_class::maintenance, owner, std::move(next));
    if (!part && part.error().code == ec::queue_full) {
      co_await sleep_for(between_attempts);
      continue;
    }
    if (!part) co_return part.error();
    ended = part->ended || part->end;
    watch.did(part->points.size());
    if (aside && going && !part->points.empty()) going = co_await fill(*aside, std::move(part->points));
    if (aside && going && part->graph) going = co_await carry(*aside, std::move(*part->graph));
  }
  co_return going;
}

tenant_entries::reply<write_outcome> tenant_entries::take_place(tenant_context who, const collection_record& aside, std::string name, bool replace,
                                                                const belongings& with) {
  auto only_if = with.only_if;
  if (name == graph_collection_name && !replace) {
    auto find = [&kv = node_.kv, &who, &aside] { return find_empty_graph(kv, who, aside.id); };
    const auto empty = co_await run_blocking(node_.rt, std::move(find));
    if (!empty) co_return empty.error();
    if (*empty) {
      only_if = *empty;
      replace = true;
    }
  }
  shard_ops part{shard_id{}, {take_place_op{name, replace}}};
  if (!with.notes.empty()) part.ops.emplace_back(set_notes_op{with.notes, ""});
  if (with.ttl_seconds != 0) part.ops.emplace_back(set_ttl_op{with.ttl_seconds});
  // What the owner has called so meanwhile stays what it is.
  auto look = [&kv = node_.kv, &who, &with] { return unused_names(kv, who, with.aliases); };
  const auto free = co_await run_blocking(node_.rt, std::move(look));
  if (!free) co_return free.error();
  if (!free->empty()) {
    change_aliases_op names;
    for (const auto& alias : *free) names.changes.push_back({alias, name});
    part.ops.emplace_back(std::move(names));
  }
  if (with.description) part.ops.emplace_back(update_collection_op{with.description, std::nullopt, std::nullopt});
  if (only_if) part.ops.emplace(part.ops.begin(), *only_if);
  std::vector<shard_ops> parts{std::move(part)};
  auto done = co_await enter(aside.owner, aside.id, std::move(parts), true);
  if (!done && done.error().code == ec::precondition_failed && !with.only_if)
    co_return failure(ec::collection_already_exists, "The tenant's graph was empty, but has been written to since");
  co_return done;
}

tenant_entries::reply<void> tenant_entries::drop(const collection_record& aside) {
  // It may have taken its place, although nobody heard of it: then it is the tenant's.
  operation what = delete_collection_op{.only_empty = true};
  const auto done = co_await enter_one(aside.owner, aside.id, std::move(what), false);
  if (!done && done.error().code != ec::collection_not_found) co_return done.error();
  co_return result<void>();
}

tenant_entries::reply<void> tenant_entries::drop_unchanged(tenant_id owner, collection_id collection, std::uint64_t last_seqs) {
  operation what = delete_unchanged_op{last_seqs};
  const auto done = co_await enter_one(owner, collection, std::move(what), false);
  if (!done && done.error().code != ec::collection_not_found) co_return done.error();
  co_return result<void>();
}

tenant_entries::reply<void> tenant_entries::drop_all_aside(tenant_context owner) {
  auto look = [&kv = node_.kv, owner] { return all_aside(kv, owner); };
  const auto left = co_await run_blocking(node_.rt, std::move(look));
  if (!left) co_return left.error();
  for (const auto& one : *left)
    if (const auto dropped = co_await drop(one); !dropped) co_return dropped;
  co_return result<void>();
}

}  // namespace waggle
