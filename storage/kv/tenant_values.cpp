#include "storage/kv/tenant_values.hpp"

#include <algorithm>

#include "storage/kv/tenant_route.hpp"
#include "storage/seal/guard.hpp"

namespace waggle {
namespace {
constexpr std::size_t mark_bytes = 4;
constexpr std::size_t head_bytes = mark_bytes + position_cipher::nonce_size;
constexpr std::size_t known_max = 10000;

failure damaged(const tenant_id& owner, std::string_view why) {
  failure f(ec::corrupt_data);
  f.log_text = "a value of " + to_string(owner) + " " + std::string(why);
  return f;
}
}  // namespace

tenant_values::data_key::data_key(const tenant_id& of, const secret_key& from)
    : owner(of), of_files(from), key(from.derive("values in a shared database")), mark(from.derive("mark of a data key").bytes().substr(0, mark_bytes)) {}

std::shared_ptr<tenant_values> tenant_values::of(const std::filesystem::path& database) {
  // A state that comes from another node lies beside it until it is taken over, under the node's key alone.
  if (database.filename() != "kv" || database.parent_path().filename() != "_node") return nullptr;
  const auto guard = guard_of(database);
  return guard ? std::shared_ptr<tenant_values>(new tenant_values(guard->keys)) : nullptr;
}

std::optional<tenant_id> tenant_values::owner_of(kv_family family, std::string_view key) {
  return family == kv_family::points ? tenant_route::owner_of(family, key) : std::nullopt;
}

result<tenant_values::shared_key> tenant_values::key_of(const tenant_id& owner, bool make) {
  std::uint64_t destroyed;
  {
    const std::lock_guard guard(lock_);
    if (const auto it = known_.find(owner); it != known_.end()) return it->second;
    destroyed = destroyed_;
  }
  const auto key = make ? keys_->make(owner) : keys_->key_of(owner);
  if (!key) return key.error();
  auto fresh = std::make_shared<const data_key>(owner, *key);
  const std::lock_guard guard(lock_);
  if (destroyed != destroyed_) return fresh;  // it may have been this one
  if (known_.size() >= known_max) known_.clear();
  known_[owner] = fresh;
  return fresh;
}

tenant_values::shared_key tenant_values::former(std::string_view mark) const {
  const std::lock_guard guard(lock_);
  const auto it = std::find_if(former_.begin(), former_.end(), [&](const auto& key) { return key->mark == mark; });
  return it == former_.end() ? nullptr : *it;
}

result<std::string_view> tenant_values::seal(const tenant_id& owner, std::string_view value, std::string& room) {
  if (value.empty()) return value;
  const auto key = key_of(owner, true);
  if (!key) return key.error();
  const auto nonce = position_cipher::new_nonce();
  room.assign((*key)->mark).append(nonce).append(value);
  if (!position_cipher((*key)->key, nonce).apply(0, room.data() + head_bytes, value.size())) return damaged(owner, "can't be encrypted");
  return std::string_view(room);
}

result<std::string_view> tenant_values::open(const tenant_id& owner, std::string_view sealed, std::string& room) {
  if (sealed.empty()) return sealed;
  if (sealed.size() < head_bytes) return damaged(owner, "is too short");
  const auto mark = sealed.substr(0, mark_bytes);
  auto key = former(mark);
  if (!key) {
    auto found = key_of(owner, false);
    if (!found) return found.error();
    key = std::move(*found);
  }
  if (key->mark != mark) return damaged(owner, "is under a key that is gone");
  room.assign(sealed.substr(head_bytes));
  if (!position_cipher(key->key, sealed.substr(mark_bytes, position_cipher::nonce_size)).apply(0, room.data(), room.size()))
    return damaged(owner, "can't be decrypted");
  return std::string_view(room);
}

bool tenant_values::reseal(const tenant_id& owner, std::string_view sealed, std::string& value) {
  const auto key = key_of(owner, false);
  if (!key || !sealed.starts_with((*key)->mark)) return false;
  const auto nonce = position_cipher::new_nonce();
  if (!position_cipher((*key)->key, nonce).apply(0, value.data(), value.size())) return false;
  value = std::string((*key)->mark).append(nonce).append(value);
  return true;
}

result<std::vector<secret_key>> tenant_values::file_keys(const tenant_id& owner) {
  std::vector<secret_key> keys;
  const auto present = key_of(owner, false);
  if (present) keys.push_back((*present)->of_files);
  const std::lock_guard guard(lock_);
  for (const auto& key : former_)
    if (key->owner == owner) keys.push_back(key->of_files);
  if (keys.empty()) return present.error();
  return keys;
}

result<void> tenant_values::destroy(const tenant_id& owner) {
  static_cast<void>(key_of(owner, false));  // for who holds a snapshot
  const auto gone = keys_->destroy(owner);
  const std::lock_guard guard(lock_);
  ++destroyed_;
  if (auto known = known_.extract(owner); !known.empty()) former_.push_back(std::move(known.mapped()));
  return gone;
}

void tenant_values::forget_former() {
  const std::lock_guard guard(lock_);
  former_.clear();
}

}  // namespace waggle
