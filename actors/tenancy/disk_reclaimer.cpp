#include "actors/tenancy/disk_reclaimer.hpp"

#include <sys/stat.h>
#include <utime.h>

#include <algorithm>
#include <cstdlib>
#include <fstream>
#include <map>

#include "actors/data/collection_reader.hpp"
#include "actors/data/live_rows.hpp"
#include "actors/data/shard_loader.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/apply/change_trim.hpp"
#include "storage/apply/records.hpp"
#include "storage/log/operation.hpp"

namespace waggle {
namespace {
/// A compaction keeps its caller waiting for long, and no tenant's request needs this pool.
constexpr auto reclaim_pool = work_class::backup;

/// It bounds how long a deleted point stays in a file.
constexpr std::int64_t full_compaction_interval_ms = 7 * 86'400'000LL, full_compaction_retry_ms = 86'400'000;

std::filesystem::path last_compaction_file(const node_services& node) {
  return node.data_dir / "_node" / "last_compaction";
}

void record_full_compaction(const node_services& node) {
  const auto path = last_compaction_file(node);
  std::ofstream(path).close();
  const auto now = static_cast<time_t>(node.time.unix_ms() / 1000);
  const utimbuf times{now, now};
  ::utime(path.c_str(), &times);
}

/// The first start counts as one.
std::int64_t last_full_compaction_ms(const node_services& node) {
  if (struct stat about{}; ::stat(last_compaction_file(node).c_str(), &about) == 0) return about.st_mtime * 1000;
  record_full_compaction(node);
  return node.time.unix_ms();
}

std::uint64_t bytes_of_store(const kv_store& kv) {
  const auto stats = kv.stats();
  auto bytes = stats.memtable_bytes;  // stands for the write-ahead log
  for (const auto family : stats.family_bytes) bytes += family;
  return bytes;
}

/// A follower whose next entry is truncated needs a snapshot transfer, which only a full disk justifies.
std::uint64_t dispensable_log_index(const group_status& status) {
  std::uint64_t index = status.applied;
  if (!status.leads || status.disk_full) return index;
  for (const auto& member : status.members())
    if (member.id != status.leader) index = std::min(index, member.matched);
  return index == status.applied || index == 0 ? index : index - 1;
}

/// Whether the shard would rewrite a file for its deleted rows, each of which has a tombstone. Opens no file.
result<bool> has_wasteful_segment(const kv_store& kv, const tenant_keyspace& keys, const shard_key& shard) {
  const auto stored = read_stored_shard(kv, keys, shard, nullptr);
  if (!stored) return stored.error();
  const auto dead_percent_max = build_bounds().dead_percent_max;
  for (const auto& file : stored->segments) {
    std::uint64_t dead = 0, live = 0;
    const auto wasteful = [&] { return dead * 100 > (dead + live) * dead_percent_max; };
    const auto count_dead = [&dead](std::string_view, std::string_view) {
      ++dead;
      return true;
    };
    const auto count_live = [&](seq_no, std::string_view) {
      ++live;
      return wasteful();
    };
    const auto begin = keys.tombstone(shard.collection, shard.shard, file.range.first);
    const auto end = tenant_keyspace::after_prefix(keys.tombstone(shard.collection, shard.shard, file.range.last));
    auto scanned = kv.scan(kv_family::points, begin, end, count_dead);
    if (scanned) scanned = scan_live_rows(kv, keys, shard, file.range, nullptr, count_live);
    if (!scanned) return scanned.error();
    if (wasteful()) return true;
  }
  return false;
}

/// The collection's name if this node has to rewrite one of its files, else "".
result<std::string> name_if_wasteful(const node_services& node, const tenant_context& who, collection_id id) {
  const tenant_keyspace keys(who);
  std::string bytes;
  const auto found = node.kv.get(kv_family::meta, keys.collection_record(id), bytes);
  if (!found) return found.error();
  if (!*found) return std::string();
  const auto record = decode_collection(bytes);
  if (!record) return record.error();
  if (record->restoring()) return failure(ec::not_ready);
  for (std::uint32_t s = 0; !record->spread && s < record->config.shard_count; ++s) {
    const shard_key shard{who.tenant(), id, shard_id(s)};
    if (node.segments->follows(shard)) continue;
    const auto wasteful = has_wasteful_segment(node.kv, keys, shard);
    if (!wasteful) return wasteful.error();
    if (*wasteful) return record->config.name;
  }
  return std::string();
}
}  // namespace

void disk_reclaimer::start() {
  tasks_.supervise([this] { return run(); });
  tasks_.every(std::chrono::seconds(1), [this] { return check_segments(); });
}

void disk_reclaimer::stop() {
  stopping_ = true;
  tasks_.cancel();
}

disk_reclaimer::report disk_reclaimer::compact_all() {
  const std::lock_guard guard(mutex_);
  report_.running = true;
  return report_;
}

disk_reclaimer::report disk_reclaimer::status() const {
  const std::lock_guard guard(mutex_);
  return report_;
}

boost::asio::awaitable<void> disk_reclaimer::run() {
  constexpr std::uint64_t round_bytes_min = 1U << 20;
  auto recall = [this] { return last_full_compaction_ms(node_); };
  const auto recalled = co_await run_in(node_.rt, reclaim_pool, tenant_id{}, recall);
  fully_compacted_ms_ = recalled ? *recalled : node_.time.unix_ms();
  while (co_await tasks_.sleep(std::chrono::seconds(1))) {
    if (!node_.kv.failed() && node_.kv.may_have_garbage()) co_await collect();
    if (node_.time.steady_us() >= next_trim_us_) {
      std::set<shard_key> shards;
      shards.swap(untrimmed_);
      for (const auto& shard : shards) co_await trim_changes(shard);
    }
    co_await sharing_.step(false, garbage_);
    std::uint64_t bytes = 0;
    for (const auto& range : garbage_) bytes += range.bytes;
    const bool asked = status().running;
    if (asked || std::abs(node_.time.unix_ms() - fully_compacted_ms_) >= full_compaction_interval_ms)
      co_await compact_fully(asked);
    else if (bytes >= round_bytes_min && node_.time.steady_us() >= next_round_us_ && !node_.kv.failed())
      co_await compact(false);
  }
}

boost::asio::awaitable<void> disk_reclaimer::collect() {
  constexpr std::uint64_t range_bytes_min = 16U << 10;
  constexpr std::size_t ranges_max = 4096;
  auto find = [this] { return node_.kv.find_garbage(system_clock().steady_us(), stopping_); };
  auto found = co_await run_in(node_.rt, reclaim_pool, tenant_id{}, find);
  if (!found) co_return;
  for (auto& range : *found) {
    const auto shard = shard_with_points_at(range.begin);
    if (const auto collection = collection_of_key(range.begin)) segment_checks_[*collection].attempts = 0;
    if (range.bytes >= range_bytes_min) garbage_.push_back(std::move(range));
    if (shard) untrimmed_.insert(*shard);
  }
  std::ranges::sort(garbage_, std::greater<>(), &kv_garbage::bytes);
  if (garbage_.size() > ranges_max) garbage_.resize(ranges_max);
}

boost::asio::awaitable<void> disk_reclaimer::trim_changes(shard_key shard) {
  constexpr std::int64_t retry_us = 10'000'000;
  if (stopping_ || !entries_.groups().leads(shard.owner)) co_return;
  auto plan = [this, shard] { return plan_change_trim(node_.kv, shard); };
  const auto steps = co_await run_in(node_.rt, reclaim_pool, shard.owner, plan);
  if (!steps || steps->empty()) co_return;
  for (const auto& step : *steps) {
    if (stopping_) co_return;
    log_entry entry;
    entry.owner = shard.owner;
    entry.collection = shard.collection;
    entry.parts.emplace_back().shard = shard.shard;
    entry.parts.back().ops.emplace_back(step);
    const auto done = co_await entries_.enter(std::move(entry), false);
    if (done) continue;
    // A bulk operation or a cutover holds the collection. Other refusals wait for the shard's next deletes.
    if (done.error().code == ec::not_ready) {
      untrimmed_.insert(shard);
      next_trim_us_ = node_.time.steady_us() + retry_us;
    }
    co_return;
  }
  log_event(log_level::info, "store", "the change index was trimmed",
            {{"tenant", to_string(shard.owner)}, {"collection", to_string(shard.collection)}});
}

/// A load may be refused, or the collection unloaded again before its last rewrite.
boost::asio::awaitable<void> disk_reclaimer::check_segments() {
  constexpr int retries_max = 5;
  constexpr std::int64_t first_pause_us = 10'000'000;
  // Only this task erases, so the iterators survive the waits.
  for (auto next = segment_checks_.begin(); next != segment_checks_.end() && !stopping_;) {
    const auto at = next++;
    auto& check = at->second;
    if (check.attempts > 0 && check.due_us > node_.time.steady_us()) continue;
    check.due_us = node_.time.steady_us() + (first_pause_us << check.attempts);
    ++check.attempts;
    const bool again = co_await load_for_rewrite(at->first);
    // No attempts: more garbage was found meanwhile.
    if (check.attempts > (again ? retries_max : 0)) segment_checks_.erase(at);
  }
}

boost::asio::awaitable<bool> disk_reclaimer::load_for_rewrite(shard_key collection) {
  if (entries_.groups().home_of(collection.owner).status->elsewhere) co_return false;
  const auto who = co_await grants_.grant(collection.owner);
  if (!who) co_return who.error().code != ec::tenant_not_found;
  auto inspect = [this, &who, id = collection.collection] { return name_if_wasteful(node_, *who, id); };
  const auto name = co_await run_in(node_.rt, reclaim_pool, collection.owner, inspect);
  if (!name || stopping_) co_return true;
  if (name->empty()) co_return false;
  const auto loaded = co_await purge_.load(*who, *name);
  co_return loaded.has_value() || loaded.error().code != ec::collection_not_found;
}

std::vector<group_id> disk_reclaimer::logs_to_truncate(bool everything) const {
  constexpr std::uint64_t log_bytes_min = 256U << 10, log_per_garbage_max = 16;
  std::map<group_id, std::uint64_t> garbage;
  for (const auto& range : garbage_)
    garbage[entries_.groups().home_of(tenant_keyspace::owner_of(range.begin)).id] += range.bytes;
  std::vector<group_id> ids;
  for (const auto& group : entries_.groups()) {
    const std::uint64_t log_bytes = group.status->log_bytes;
    if (group.status->elsewhere || log_bytes < log_bytes_min) continue;
    if (everything || log_bytes <= garbage[group.id] * log_per_garbage_max) ids.push_back(group.id);
  }
  return ids;
}

boost::asio::awaitable<void> disk_reclaimer::commit_nothing(group_id id) {
  count_reads_op nothing;
  const request_id once;
  static_cast<void>(co_await entries_.enter_reads(id, std::move(nothing), once));
}

/// A log is truncated when something commits. A leader sees to that itself, but a follower has to ask.
boost::asio::awaitable<void> disk_reclaimer::truncate_log(group_id id) {
  constexpr int attempts = 10, attempt_ms = 500;
  const auto* group = entries_.groups().find(id);
  const log_index upto(dispensable_log_index(*group->status));
  for (int attempt = 0; attempt < attempts && !stopping_; ++attempt) {
    if (!group->status->leads) tasks_.spawn(commit_nothing(id));
    const forget_log message{upto};
    const auto done = co_await ask<bool>(node_.rt, group->actor, message, attempt_ms);
    if (done || done.error().code != ec::deadline_exceeded) co_return;
  }
}

boost::asio::awaitable<disk_reclaimer::report> disk_reclaimer::compact(bool everything) {
  constexpr std::int64_t pause_us_min = 10'000'000, pause_us_max = 30'000'000;
  auto measure = [this] { return bytes_of_store(node_.kv); };
  const auto measured = co_await run_in(node_.rt, reclaim_pool, tenant_id{}, measure);
  const std::uint64_t before = measured ? *measured : 0;
  if (everything) co_await sharing_.step(true, garbage_);
  const auto logs = logs_to_truncate(everything);
  for (const auto id : logs) co_await truncate_log(id);

  const auto began_us = node_.time.steady_us();
  std::uint64_t after = 0;
  auto work = [this, everything, &after] {
    auto outcome = everything ? node_.kv.compact_all(stopping_) : node_.kv.compact(garbage_, stopping_);
    after = bytes_of_store(node_.kv);
    return outcome;
  };
  const auto done = co_await run_in(node_.rt, reclaim_pool, tenant_id{}, work);
  const auto ended_us = node_.time.steady_us();
  next_round_us_ = ended_us + std::clamp(3 * (ended_us - began_us), pause_us_min, pause_us_max);

  std::string error;
  if (done) {
    garbage_.clear();
    log_event(log_level::info, "store", "the store was compacted", {{"bytes_before", before}, {"bytes_after", after}});
  } else {
    error = done.error().message.empty() ? std::string(info(done.error().code).text) : done.error().message;
    if (!stopping_)
      log_event(log_level::warn, "store", "the store could not be compacted",
                {{"error", error}, {"why", done.error().log_text}});
  }
  co_return report{.bytes_before = before, .bytes_after = after, .error = std::move(error)};
}

/// Segment files come first, so that the store drops its links to the replaced ones.
boost::asio::awaitable<void> disk_reclaimer::compact_fully(bool requested) {
  const auto purged = co_await purge_.run();
  auto done = co_await compact(true);
  if (!purged && done.error.empty()) {
    done.error = purged.error().message.empty() ? std::string(info(purged.error().code).text) : purged.error().message;
    if (!stopping_)
      log_event(log_level::warn, "store", "deleted points could not be purged from segment files",
                {{"error", done.error}});
  }
  fully_compacted_ms_ = node_.time.unix_ms();
  auto record = [this] { record_full_compaction(node_); };
  if (done.error.empty())
    static_cast<void>(co_await run_in(node_.rt, reclaim_pool, tenant_id{}, record));
  else
    fully_compacted_ms_ -= full_compaction_interval_ms - full_compaction_retry_ms;
  if (!requested) co_return;
  const std::lock_guard guard(mutex_);
  done.finished = report_.finished + 1;
  report_ = std::move(done);
}

}  // namespace waggle
