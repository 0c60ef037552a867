#pragma once
// The newest account of every tenant that asks or writes: put there by the replication group before it answers a writer, when
// the store has it already; read by whoever admits or reports. Those of idle tenants are forgotten: the store has them. Any thread.
#include <array>
#include <atomic>
#include <boost/unordered/unordered_flat_set.hpp>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
#include <vector>

#include "base/tenant_map.hpp"
#include "storage/apply/annex.hpp"
#include "storage/apply/tenant_record.hpp"

namespace waggle {

class account_board {
 public:
  void put(const tenant_id& owner, const tenant_record& record) {
    auto& part = part_of(owner);
    std::lock_guard guard(part.lock);
    const auto [it, fresh] = part.accounts.try_emplace(owner, record);
    auto& kept = it->second;
    if (record.expires && (fresh || !kept.account->expires)) ++expiry_news_;
    *kept.account = record;
    kept.bytes = record.now.bytes;
    kept.in_use = true;
    if (notes_changes_) part.changed.insert(owner);
  }
  /// The owners of the entries that were applied since the last call. The first call begins to note them.
  std::vector<tenant_id> take_changed() {
    notes_changes_ = true;
    std::vector<tenant_id> all;
    for (auto& part : parts_) {
      std::lock_guard guard(part.lock);
      all.insert(all.end(), part.changed.begin(), part.changed.end());
      part.changed.clear();
    }
    return all;
  }
  /// What was read from disk: anything the group has put is newer. Gives the one that holds.
  tenant_record put_if_absent(const tenant_id& owner, const tenant_record& record) {
    auto& part = part_of(owner);
    std::lock_guard guard(part.lock);
    const auto [it, fresh] = part.accounts.try_emplace(owner, record);
    if (record.expires && fresh) ++expiry_news_;
    it->second.in_use = true;
    return *it->second.account;
  }
  std::optional<tenant_record> find(const tenant_id& owner) {
    auto& part = part_of(owner);
    std::lock_guard guard(part.lock);
    const auto* found = part.use(owner);
    return found ? std::optional(*found->account) : std::nullopt;
  }
  /// Cheap: every answer to a tenant says it.
  std::optional<std::uint64_t> bytes_of(const tenant_id& owner) {
    auto& part = part_of(owner);
    std::lock_guard guard(part.lock);
    const auto* found = part.use(owner);
    return found ? std::optional(found->bytes) : std::nullopt;
  }
  /// Forgets whom nobody has asked for since the last call.
  void forget_idle() {
    for (auto& part : parts_) {
      std::lock_guard guard(part.lock);
      erase_if(part.accounts, [](auto& one) { return !std::exchange(one.second.in_use, false); });
    }
  }
  /// What the store has now is newer.
  template <class Which>
  void forget(Which which) {
    for (auto& part : parts_) {
      std::lock_guard guard(part.lock);
      erase_if(part.accounts, [&](const auto& one) { return which(one.first); });
    }
    ++expiry_news_;
  }
  /// While this stays the same, no account in the store has begun to say `expires`.
  std::uint64_t expiry_news() const { return expiry_news_; }
  std::size_t size() const {
    std::size_t n = 0;
    for (const auto& part : parts_) {
      std::lock_guard guard(part.lock);
      n += part.accounts.size();
    }
    return n;
  }
  /// Calls `visit(owner, account)` for all but annexes; it must not come back here.
  template <class Visit>
  void each(Visit visit) const {
    for (const auto& part : parts_) {
      std::lock_guard guard(part.lock);
      for (const auto& [owner, one] : part.accounts)
        if (!is_annex(owner)) visit(owner, *one.account);
    }
  }

 private:
  struct entry {
    explicit entry(const tenant_record& record) : account(std::make_unique<tenant_record>(record)), bytes(account->now.bytes) {}
    std::unique_ptr<tenant_record> account;
    std::uint64_t bytes;  ///< of the account; here it costs one look into memory
    bool in_use = true;   ///< since the last look for idle ones
  };
  struct part {
    mutable std::mutex lock;
    tenant_map<entry> accounts;
    boost::unordered_flat_set<tenant_id, std::hash<tenant_id>> changed;
    const entry* use(const tenant_id& owner) {
      const auto it = accounts.find(owner);
      if (it == accounts.end()) return nullptr;
      it->second.in_use = true;
      return &it->second;
    }
  };
  part& part_of(const tenant_id& owner) { return parts_[std::hash<tenant_id>{}(owner) % parts_.size()]; }
  std::array<part, 16> parts_;
  std::atomic<std::uint64_t> expiry_news_{0};
  std::atomic<bool> notes_changes_{false};
};

}  // namespace waggle
