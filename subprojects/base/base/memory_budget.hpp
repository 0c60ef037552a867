#pragma once
// A node's heap memory, counted by use against one limit (ADR 0066). Mapped files are not counted, because the kernel
// can drop their pages. Owned by the node, and outlives every charge. Any thread; nothing here waits.
#include <array>
#include <atomic>
#include <cstdint>
#include <string_view>

#include "base/error.hpp"

namespace waggle {

enum class memory_use : std::uint8_t {
  unsealed,  ///< rows that are in no segment file yet
  indexes,   ///< codes, payload indexes, filter caches, cached blocks and decrypted segments
  builds,
  loads,
  store,  ///< memtables and the block cache
  raft_log,
  requests,  ///< bodies in flight, and what is decoded from them
  responses,
  other,  ///< resident memory that no other use explains
};
inline constexpr std::array<std::string_view, 9> memory_use_names{"unsealed", "indexes",  "builds",    "loads", "store",
                                                                  "raft_log", "requests", "responses", "other"};

enum class write_admission : std::uint8_t { admit, delay, refuse };

class memory_budget {
 public:
  static constexpr std::uint64_t unlimited = std::uint64_t{1} << 60;
  /// Less than this is never refused, so that small tenants and requests are served under any pressure.
  static constexpr std::uint64_t small_bytes = 1U << 20;

  explicit memory_budget(std::uint64_t limit = unlimited) : limit_(limit) {}

  std::uint64_t limit() const { return limit_; }
  std::uint64_t used(memory_use use) const { return used_[static_cast<std::size_t>(use)]; }
  /// What counts against the limit. The store and the log count for at most a quarter of it: they shrink only after
  /// further writes, so they must not keep those out.
  std::uint64_t used() const;
  /// Above this, collections are sealed and unloaded.
  std::uint64_t high_water() const { return limit_ / 4 * 3; }
  /// Above this, large writes are refused. The rest is for requests and loads.
  std::uint64_t write_ceiling() const { return limit_ / 8 * 7; }
  /// How much applied log a replication group may keep for lagging members.
  std::uint64_t raft_log_allowance() const {
    return used(memory_use::raft_log) > limit_ / 6 ? std::uint64_t{16} << 20 : unlimited;
  }
  /// For optional work, such as warming a replica: whether `bytes` more stay well below the high-water mark.
  bool has_spare(std::uint64_t bytes) const { return used() + bytes <= limit_ / 8 * 5; }

  /// The decision about a write of `bytes` to a collection that holds `unsealed` and `indexes` bytes.
  write_admission admit_write(std::uint64_t bytes, std::uint64_t unsealed, std::uint64_t indexes) const;
  /// The largest growth of `use` that was refused since the last call.
  std::uint64_t take_demand(memory_use use) { return demand_[static_cast<std::size_t>(use)].exchange(0); }
  /// Counts a refusal and returns its 429. `what` completes "no room for …".
  failure refuse(std::string_view what);

  std::atomic<std::uint64_t> early_seals{0}, unloads{0}, delayed_writes{0}, refusals{0};

 private:
  friend class memory_charge;
  /// Without what belongs to requests in flight.
  std::uint64_t retained() const;

  const std::uint64_t limit_;
  std::array<std::atomic<std::uint64_t>, memory_use_names.size()> used_{}, demand_{};
};

/// Bytes that count against a budget until this is destroyed. One thread at a time.
class memory_charge {
 public:
  /// Belongs to no budget, and every size fits.
  memory_charge() = default;
  memory_charge(memory_budget& budget, memory_use use, std::uint64_t bytes = 0) : budget_(&budget), use_(use) {
    resize(bytes);
  }
  memory_charge(memory_charge&& other) noexcept;
  memory_charge& operator=(memory_charge&& other) noexcept;
  ~memory_charge() { resize(0); }

  std::uint64_t bytes() const { return bytes_; }
  /// For memory that is allocated in any case.
  void resize(std::uint64_t bytes);
  /// False, with the size unchanged, if the budget has no room; the node then tries to free that much. A size above two
  /// thirds of the limit fits once two thirds are free, so that an idle node refuses nothing.
  [[nodiscard]] bool try_resize(std::uint64_t bytes);

 private:
  memory_budget* budget_ = nullptr;
  memory_use use_ = memory_use::other;
  std::uint64_t bytes_ = 0;
};

}  // namespace waggle
