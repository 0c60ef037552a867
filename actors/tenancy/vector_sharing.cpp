#include "actors/tenancy/vector_sharing.hpp"

#include <algorithm>

#include "actors/data/collection_reader.hpp"
#include "actors/data/segment_transfer.hpp"
#include "actors/data/view_cell.hpp"
#include "actors/runtime/jobs.hpp"
#include "base/log.hpp"
#include "storage/kv/value_sharing.hpp"

namespace waggle {
namespace {
constexpr auto sharing_pool = work_class::backup;
/// A shard has settled when it has built nothing for the first time span. One that keeps building waits the second.
constexpr std::int64_t settled_us = 5'000'000, unsettled_us_max = 600'000'000;

std::uint64_t bytes_in_directory(const std::filesystem::path& directory) {
  std::uint64_t bytes = 0;
  std::error_code failed;
  for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed))
    if (const auto size = it->file_size(failed); !failed) bytes += size;
  return bytes;
}
}  // namespace

vector_sharing::vector_sharing(node_services& node, const tenant_grants& grants, bool enabled, std::atomic<bool>& stop)
    : node_(node), grants_(grants), enabled_(enabled), stop_(stop) {}

std::vector<shard_key> vector_sharing::find_all(bool everything) const {
  auto shards = enabled_ ? find_large_shards(node_.data_dir) : std::vector<shard_key>();
  // A look at the manifest would open the tenant's database.
  std::erase_if(shards, [&](const shard_key& shard) {
    return !everything && bytes_in_directory(shard_directory(node_, shard)) < sharing_gain_bytes_min;
  });
  for (const auto& prefix : value_sharing(node_.kv).shards_with_links()) shards.push_back(shard_of_prefix(prefix));
  return shards;
}

std::vector<shard_key> vector_sharing::find_with_deleted_files() {
  constexpr int shards_per_step = 256;
  const auto is_gone = [](const std::filesystem::path& file) {
    std::error_code unknown;
    return !std::filesystem::exists(file, unknown);
  };
  std::vector<shard_key> shards;
  auto it = watched_.lower_bound(next_watched_);
  for (int n = 0; n < shards_per_step && it != watched_.end(); ++n, ++it)
    if (std::ranges::any_of(it->second, is_gone)) shards.push_back(it->first);
  next_watched_ = it == watched_.end() ? shard_key() : it->first;
  return shards;
}

void vector_sharing::schedule(const shard_key& shard) {
  const auto now = node_.time.steady_us();
  auto& one = pending_.try_emplace(shard, appointment{now}).first->second;
  one.due_us = std::min(now + settled_us, one.since_us + unsettled_us_max);
  watched_.erase(shard);
}

void vector_sharing::postpone_building() {
  for (const auto& [shard, loaded] : node_.loaded->list())
    if (const auto cell = pending_.contains(shard) ? loaded.lock() : nullptr; cell && cell->indexing) schedule(shard);
}

boost::asio::awaitable<void> vector_sharing::step(bool everything, std::vector<kv_garbage>& freed) {
  constexpr std::int64_t turn_us = 5'000'000;  // then deleted data has its turn
  for (const auto& shard : node_.segments->take_unchecked())
    if (enabled_) schedule(shard);
  if (const bool all = everything || !has_searched_; all || !watched_.empty()) {
    auto find = [this, all, everything] { return all ? find_all(everything) : find_with_deleted_files(); };
    const auto found = co_await run_in(node_.rt, sharing_pool, tenant_id{}, find);
    if (!found) co_return;
    has_searched_ = true;
    for (const auto& shard : *found) schedule(shard);
  }
  if (!pending_.empty()) postpone_building();
  const auto now = node_.time.steady_us();
  const auto wanted = everything ? sharing_mode::always : sharing_mode::worthwhile;
  const auto mode = enabled_ ? wanted : sharing_mode::off;
  for (auto next = pending_.begin(); next != pending_.end() && !stop_ && !node_.kv.failed();) {
    const auto at = next++;
    if (everything || (at->second.due_us <= now && node_.time.steady_us() < now + turn_us))
      co_await settle(at->first, mode, freed);
  }
}

boost::asio::awaitable<void> vector_sharing::settle(shard_key shard, sharing_mode mode,
                                                    std::vector<kv_garbage>& freed) {
  constexpr int doublings_max = 10;
  auto& next = pending_.at(shard);
  next.since_us = node_.time.steady_us();
  next.due_us = next.since_us + settled_us;
  const auto who = co_await grants_.grant(shard.owner);
  if (!who) co_return;
  const tenant_keyspace keys(*who);
  auto work = [&] { return share_vectors(node_.kv, keys, shard, shard_directory(node_, shard), mode, stop_); };
  auto done = co_await run_in(node_.rt, sharing_pool, shard.owner, work);
  if (!done) {
    next.due_us = node_.time.steady_us() + (settled_us << std::min(next.failures, doublings_max));
    // The first failure may only be a merge that has replaced a file.
    if (++next.failures > 1 && !stop_)
      log_event(log_level::warn, "store", "a shard's vectors could not be stored once; it is tried again",
                {{"tenant", to_string(shard.owner)},
                 {"collection", to_string(shard.collection)},
                 {"why", done.error().message + done.error().log_text}});
    co_return;
  }
  if (done->freed_bytes != 0) {
    log_event(
        log_level::info, "store",
        done->files.empty() ? "a shard's vectors were copied back into the store" : "a shard's vectors are stored once",
        {{"tenant", to_string(shard.owner)}, {"collection", to_string(shard.collection)}});
    auto range = keys.collection_range(shard.collection);
    freed.push_back({std::move(range.first), std::move(range.second), 0, done->freed_bytes});
  }
  if (done->is_unfinished) co_return;
  pending_.erase(shard);
  if (!done->files.empty()) watched_[shard] = std::move(done->files);
}

}  // namespace waggle
