#pragma once
// The node's one cache of verified, decrypted blocks of paged segments (ADR 0122). It takes up to a sixteenth of the
// memory budget, and drops the least recently used. Readers get copies, so nothing is pinned. Shared by the node and
// its segments; any thread.
#include <array>
#include <atomic>
#include <cstdint>
#include <list>
#include <map>
#include <memory>
#include <mutex>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.hpp"
#include "base/memory_budget.hpp"

namespace waggle {

class block_cache {
 public:
  /// An open file. No two get the same number, so a block can be found only through the file that it was read from.
  struct file {
    tenant_id owner;
    std::uint64_t number = 0;
  };

  explicit block_cache(std::shared_ptr<memory_budget> budget);

  file open(const tenant_id& owner);
  /// Drops its blocks.
  void close(const file& of);

  /// Fills `to` with the block's bytes from `offset` on. False: it is not cached.
  bool copy(const file& of, std::uint64_t block, std::size_t offset, std::span<char> to);
  bool contains(const file& of, std::uint64_t block);
  void insert(const file& of, std::uint64_t block, std::string_view bytes);

  /// Damage was found in this file, so its next opening verifies all of it.
  void suspect(const std::string& path);
  bool is_suspect(const std::string& path) const;
  void clear_suspicion(const std::string& path);

  memory_budget& budget() const { return *budget_; }
  std::uint64_t bytes() const;
  std::uint64_t bytes_of(const tenant_id& owner) const;
  std::map<tenant_id, std::uint64_t> bytes_by_owner() const;

  std::atomic<std::uint64_t> open_files{0}, hits{0}, misses{0}, read_bytes{0};

 private:
  using key = std::pair<std::uint64_t, std::uint64_t>;  ///< file and block
  struct entry {
    key place;
    tenant_id owner;
    std::vector<char> bytes;
  };
  using entry_index = std::map<key, std::list<entry>::iterator>;

  struct stripe {
    void add(entry added);
    entry_index::iterator drop(entry_index::iterator at);

    mutable std::mutex mutex;
    std::list<entry> entries;  ///< the most recently used first
    entry_index index;
    std::map<tenant_id, std::uint64_t> owners;
    memory_charge charge;
  };
  static constexpr std::size_t stripe_count = 16;
  static std::uint64_t cost_of(const entry& one);
  stripe& stripe_of(const key& place) { return stripes_[(place.first + place.second) % stripe_count]; }

  const std::shared_ptr<memory_budget> budget_;
  const std::uint64_t stripe_bytes_max_;
  std::array<stripe, stripe_count> stripes_;
  std::atomic<std::uint64_t> files_opened_{0};
  mutable std::mutex suspects_mutex_;
  std::set<std::string> suspects_;
};

}  // namespace waggle
