#include "storage/segment/block_cache.hpp"

#include <algorithm>
#include <cstring>
#include <utility>

namespace waggle {
namespace {
constexpr std::uint64_t cache_share_of_budget = 16;
// The kernel's page cache lies behind it, so a larger one would mostly hold the same bytes twice.
constexpr std::uint64_t cache_bytes_max = std::uint64_t{1} << 30;
}  // namespace

block_cache::block_cache(std::shared_ptr<memory_budget> budget)
    : budget_(std::move(budget)),
      stripe_bytes_max_(std::min(budget_->limit() / cache_share_of_budget, cache_bytes_max) / stripe_count) {
  for (auto& one : stripes_) one.charge = memory_charge(*budget_, memory_use::indexes);
}

std::uint64_t block_cache::cost_of(const entry& one) {
  constexpr std::uint64_t bookkeeping = 144;
  return one.bytes.size() + bookkeeping;
}

void block_cache::stripe::add(entry added) {
  owners[added.owner] += cost_of(added);
  charge.resize(charge.bytes() + cost_of(added));
  entries.push_front(std::move(added));
  index.emplace(entries.front().place, entries.begin());
}

block_cache::entry_index::iterator block_cache::stripe::drop(entry_index::iterator at) {
  const auto& dropped = *at->second;
  auto& held = owners[dropped.owner];
  held -= cost_of(dropped);
  if (held == 0) owners.erase(dropped.owner);
  charge.resize(charge.bytes() - cost_of(dropped));
  entries.erase(at->second);
  return index.erase(at);
}

block_cache::file block_cache::open(const tenant_id& owner) {
  ++open_files;
  return {owner, ++files_opened_};
}

void block_cache::close(const file& of) {
  --open_files;
  for (auto& one : stripes_) {
    const std::lock_guard hold(one.mutex);
    for (auto at = one.index.lower_bound({of.number, 0}); at != one.index.end() && at->first.first == of.number;)
      at = one.drop(at);
  }
}

bool block_cache::copy(const file& of, std::uint64_t block, std::size_t offset, std::span<char> to) {
  const key place{of.number, block};
  auto& in = stripe_of(place);
  const std::lock_guard hold(in.mutex);
  const auto found = in.index.find(place);
  if (found == in.index.end()) return false;
  in.entries.splice(in.entries.begin(), in.entries, found->second);
  std::memcpy(to.data(), found->second->bytes.data() + offset, to.size());
  return true;
}

bool block_cache::contains(const file& of, std::uint64_t block) {
  const key place{of.number, block};
  const auto& in = stripe_of(place);
  const std::lock_guard hold(in.mutex);
  return in.index.contains(place);
}

void block_cache::insert(const file& of, std::uint64_t block, std::string_view bytes) {
  entry added{{of.number, block}, of.owner, {bytes.begin(), bytes.end()}};
  auto& in = stripe_of(added.place);
  const std::lock_guard hold(in.mutex);
  if (in.index.contains(added.place)) return;
  in.add(std::move(added));
  while (in.charge.bytes() > stripe_bytes_max_) in.drop(in.index.find(in.entries.back().place));
}

void block_cache::suspect(const std::string& path) {
  const std::lock_guard hold(suspects_mutex_);
  suspects_.insert(path);
}

bool block_cache::is_suspect(const std::string& path) const {
  const std::lock_guard hold(suspects_mutex_);
  return suspects_.contains(path);
}

void block_cache::clear_suspicion(const std::string& path) {
  const std::lock_guard hold(suspects_mutex_);
  suspects_.erase(path);
}

std::uint64_t block_cache::bytes() const {
  std::uint64_t total = 0;
  for (const auto& one : stripes_) {
    const std::lock_guard hold(one.mutex);
    total += one.charge.bytes();
  }
  return total;
}

std::uint64_t block_cache::bytes_of(const tenant_id& owner) const {
  std::uint64_t total = 0;
  for (const auto& one : stripes_) {
    const std::lock_guard hold(one.mutex);
    if (const auto found = one.owners.find(owner); found != one.owners.end()) total += found->second;
  }
  return total;
}

std::map<tenant_id, std::uint64_t> block_cache::bytes_by_owner() const {
  std::map<tenant_id, std::uint64_t> all;
  for (const auto& one : stripes_) {
    const std::lock_guard hold(one.mutex);
    for (const auto& [owner, held] : one.owners) all[owner] += held;
  }
  return all;
}

}  // namespace waggle
