#pragma once
// Values of tenants in the encrypted database that they share, each under its owner's data key: without that they are noise, wherever a copy of
// the disk may lie (ADR 0034). Family `points` only: what outlives a tenant, as its account does, is in `meta`.
//
//   mark of the key (4) · nonce (16) · the value, AES-256-CTR        an empty value stays empty
//
// Inside of storage/kv only. Any thread; blocks where a key is read or made.
#include <map>
#include <memory>
#include <mutex>
#include <optional>
#include <shared_mutex>
#include <string>
#include <string_view>
#include <vector>

#include "storage/kv/kv_batch.hpp"
#include "storage/seal/key_ring.hpp"

namespace waggle {

class tenant_values {
 public:
  /// Of the database that tenants share in a data directory. Null: it has none of their keys.
  static std::shared_ptr<tenant_values> of(const std::filesystem::path& database);
  /// Whose key a value is under; none: nobody's in particular.
  static std::optional<tenant_id> owner_of(kv_family family, std::string_view key);

  /// Held by who writes, from the first value that it seals until they are in the database; alone by who destroys a key.
  std::shared_mutex& writing() { return writing_; }
  /// Makes a key for an owner who has none. The view lives until the next call with the same `room`.
  result<std::string_view> seal(const tenant_id& owner, std::string_view value, std::string& room);
  /// CORRUPT_DATA: its key is gone or damaged.
  result<std::string_view> open(const tenant_id& owner, std::string_view sealed, std::string& room);
  /// Encrypts `value` in place of `sealed`. False if that is not under the owner's present key.
  bool reseal(const tenant_id& owner, std::string_view sealed, std::string& value);
  /// What the owner's segment files may be under: the present key, and destroyed ones that a snapshot still needs.
  result<std::vector<secret_key>> file_keys(const tenant_id& owner);

  /// Destroys the owner's key. Who still holds a snapshot can read what is in it until `forget_former`.
  result<void> destroy(const tenant_id& owner);
  void forget_former();
  const key_ring& keys() const { return *keys_; }

 private:
  struct data_key {
    data_key(const tenant_id& of, const secret_key& from);
    tenant_id owner;
    secret_key of_files, key;
    std::string mark;  ///< says nothing about it
  };
  using shared_key = std::shared_ptr<const data_key>;
  explicit tenant_values(std::shared_ptr<key_ring> keys) : keys_(std::move(keys)) {}
  result<shared_key> key_of(const tenant_id& owner, bool make);
  shared_key former(std::string_view mark) const;

  const std::shared_ptr<key_ring> keys_;
  std::shared_mutex writing_;
  mutable std::mutex lock_;
  std::map<tenant_id, shared_key> known_;
  std::vector<shared_key> former_;
  std::uint64_t destroyed_ = 0;  ///< so many keys
};

/// Reads values one after the other, as a scan meets them. One thread.
class value_reader {
 public:
  /// `values` may be null: then they are as they lie.
  explicit value_reader(tenant_values* values) : values_(values) {}
  /// The view lives until the next call.
  result<std::string_view> operator()(kv_family family, std::string_view key, std::string_view value) {
    const auto owner = values_ ? tenant_values::owner_of(family, key) : std::nullopt;
    return owner ? values_->open(*owner, value, room_) : result<std::string_view>(value);
  }

 private:
  tenant_values* const values_;
  std::string room_;
};

}  // namespace waggle
