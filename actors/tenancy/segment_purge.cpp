#include "actors/tenancy/segment_purge.hpp"

#include <map>
#include <utility>

#include "actors/data/collection_reader.hpp"
#include "actors/data/shard_loader.hpp"
#include "actors/runtime/ask.hpp"
#include "actors/runtime/jobs.hpp"
#include "actors/tenancy/segment_scrub.hpp"
#include "storage/segment/payload_file.hpp"
#include "storage/shard/row_run.hpp"

namespace waggle {
namespace {
constexpr auto purge_pool = work_class::backup;
using paths_by_collection = std::map<std::string, std::set<std::string>>;

result<bool> has_tombstone(const kv_store& kv, const tenant_keyspace& keys, const shard_key& shard, seq_range range) {
  bool found = false;
  const auto note = [&found](std::string_view, std::string_view) {
    found = true;
    return false;
  };
  const auto end = tenant_keyspace::after_prefix(keys.tombstone(shard.collection, shard.shard, range.last));
  const auto scanned =
      kv.scan(kv_family::points, keys.tombstone(shard.collection, shard.shard, range.first), end, note);
  return scanned ? result<bool>(found) : scanned.error();
}

/// Opens no segment file.
result<paths_by_collection> files_with_dead_rows(const node_services& node, const tenant_context& who) {
  const tenant_keyspace keys(who);
  paths_by_collection found;
  for (const auto& shard : shards_with_files(node, who.tenant())) {
    if (node.segments->follows(shard)) continue;
    const auto name = name_of_local_collection(node, who, shard.collection);
    if (!name && name.error().code == ec::collection_not_found) continue;
    const auto stored = name ? read_stored_shard(node.kv, keys, shard, nullptr) : name.error();
    if (!stored) return stored.error();
    for (const auto& ref : stored->segments) {
      const auto has_dead_rows = has_tombstone(node.kv, keys, shard, ref.range);
      if (!has_dead_rows) return has_dead_rows.error();
      const std::string path = shard_directory(node, shard) / ref.file;
      if (*has_dead_rows || last_updated_version(path) != seq_no()) found[*name].insert(path);
    }
  }
  return found;
}

/// False if the collection uses none of these files any more.
bool request_rewrites(const collection_reader& reader, const std::set<std::string>& paths) {
  bool any = false;
  for (const auto& view : reader.views())
    for (const auto& part : view->parts()) {
      const auto* run = part.rows->as_sealed();
      if (run == nullptr || !paths.contains(run->file()->mapping().path())) continue;
      run->request_rewrite();
      any = true;
    }
  return any;
}

failure not_rewritten(const tenant_id& owner, const std::string& collection, const failure& why) {
  const auto cause = why.message.empty() ? std::string(info(why.code).text) : why.message;
  return failure(why.code, "Segment files of collection '" + collection + "' of tenant " + to_string(owner) +
                               " still hold deleted points: " + cause + "; compact again once that is resolved");
}
}  // namespace

boost::asio::awaitable<result<void>> segment_purge::run() {
  auto list = [this] { return tenants_with_files(node_); };
  const auto owners = co_await run_in(node_.rt, purge_pool, tenant_id{}, list);
  if (!owners) co_return owners.error();
  result<void> outcome;
  for (const auto& owner : *owners) {
    if (stop_) co_return failure(ec::shutting_down);
    auto purged = co_await purge_tenant(owner);
    if (outcome) outcome = std::move(purged);
  }
  co_return outcome;
}

boost::asio::awaitable<result<void>> segment_purge::purge_tenant(tenant_id owner) {
  if (groups_.home_of(owner).status->elsewhere || node_.kv.quarantined(owner)) co_return result<void>();
  const auto who = co_await grants_.grant(owner);
  if (!who) co_return who.error().code == ec::tenant_not_found ? result<void>() : who.error();
  auto find = [this, &who] { return files_with_dead_rows(node_, *who); };
  const auto files = co_await run_in(node_.rt, purge_pool, owner, find);
  if (!files) co_return files.error();
  result<void> outcome;
  for (const auto& collection : *files) {
    const auto done = co_await rewrite(*who, collection.first, collection.second);
    if (outcome && !done && done.error().code != ec::collection_not_found)
      outcome = not_rewritten(owner, collection.first, done.error());
  }
  co_return outcome;
}

boost::asio::awaitable<result<segment_purge::loaded>> segment_purge::load(tenant_context who, std::string collection) {
  const open_tenant find{who};
  const auto tenant = co_await ask<tenant_actor>(node_.rt, directory_, find, limits::ask_deadline_ms_max);
  if (!tenant) co_return tenant.error();
  open_collection open{who, std::move(collection), true};
  const auto reader = co_await ask<std::shared_ptr<const collection_reader>>(node_.rt, *tenant, std::move(open),
                                                                             limits::ask_deadline_ms_max);
  if (!reader) co_return reader.error();
  co_return loaded{*tenant, *reader};
}

/// A request is lost if the collection is unloaded before its build, so each round repeats it.
boost::asio::awaitable<result<void>> segment_purge::rewrite(tenant_context who, std::string collection,
                                                            std::set<std::string> paths) {
  constexpr int fruitless_flushes_max = 3;
  for (int flushes = 0; flushes <= fruitless_flushes_max;) {
    if (stop_) co_return failure(ec::shutting_down);
    // The compaction that follows makes room.
    if (groups_.any(&group_status::disk_full)) co_return failure(ec::storage_full, "the disk is full");
    auto opened = co_await load(who, collection);
    if (!opened) co_return opened.error();
    if (!request_rewrites(*opened->reader, paths)) co_return result<void>();
    const flush_collection flush{who, collection};
    const auto flushed = co_await ask<bool>(node_.rt, opened->tenant, flush, limits::ask_deadline_ms_max);
    if (flushed) {
      ++flushes;
      continue;
    }
    if (flushed.error().code != ec::deadline_exceeded) co_return flushed.error();
    auto summarize = [&opened] { return opened->reader->summary(); };
    const auto summary = co_await run_in(node_.rt, purge_pool, who.tenant(), summarize);
    if (!summary) co_return summary.error();
    if (summary->build_errors != 0) co_return failure(ec::io_error, "their builds fail, see the node's log");
  }
  co_return failure(ec::not_ready, "the collection was unloaded, or another node leads it now");
}

}  // namespace waggle
