#include "actors/protocol/segment_registry.hpp"

#include <utility>

namespace waggle {

void segment_registry::enable(std::function<bool(const tenant_id&)> leads) {
  const std::lock_guard guard(lock_);
  leads_ = std::move(leads);
}

void segment_registry::note_change(const shard_key& key, const handle& loaded) {
  const std::lock_guard guard(lock_);
  unchecked_.insert(key);
  if (!leads_) return;
  changed_at_[key] = ++cursor_;
  if (loaded) loaded_[key] = loaded;
}

void segment_registry::forget(const shard_key& key) {
  const std::lock_guard guard(lock_);
  changed_at_.erase(key);
  following_.erase(key);
}

std::set<shard_key> segment_registry::take_unchecked() {
  const std::lock_guard guard(lock_);
  return std::exchange(unchecked_, {});
}

segment_registry::changes segment_registry::changed_since(std::uint64_t cursor) const {
  const std::lock_guard guard(lock_);
  changes out{cursor_, {}};
  if (cursor == cursor_) return out;
  for (const auto& [key, at] : changed_at_)
    if (at > cursor) out.shards.push_back(key);
  return out;
}

std::vector<segment_registry::handle> segment_registry::loaded() {
  std::vector<handle> all;
  const std::lock_guard guard(lock_);
  std::erase_if(loaded_, [](const auto& one) { return one.second.expired(); });
  for (const auto& one : loaded_)
    if (auto shard = one.second.lock()) all.push_back(std::move(shard));
  return all;
}

segment_registry::handle segment_registry::find(const shard_key& key) const {
  const std::lock_guard guard(lock_);
  const auto found = loaded_.find(key);
  return found == loaded_.end() ? nullptr : found->second.lock();
}

void segment_registry::set_follows(const shard_key& key, bool on) {
  std::unique_lock guard(lock_);
  if (on) following_.insert(key);
  if (on || following_.erase(key) == 0) return;
  guard.unlock();
  if (const auto shard = find(key)) shard->notify(nullptr);
}

bool segment_registry::follows(const shard_key& key) const {
  const std::lock_guard guard(lock_);
  return leads_ && following_.contains(key) && !leads_(key.owner);
}

std::shared_ptr<void> segment_registry::lock_files(const shard_key& key, std::chrono::milliseconds patience) {
  std::unique_lock guard(lock_);
  if (!unlocked_.wait_for(guard, patience, [&] { return locked_.insert(key).second; })) return nullptr;
  guard.unlock();
  const auto unlock = [key](segment_registry* self) {
    const std::lock_guard held(self->lock_);
    self->locked_.erase(key);
    self->unlocked_.notify_all();
  };
  return std::shared_ptr<void>(this, unlock);
}

}  // namespace waggle
