#include "storage/apply/request_queue.hpp"

#include <algorithm>

#include "base/codec.hpp"
#include "base/limits.hpp"
#include "storage/apply/group_keys.hpp"
#include "storage/apply/write_overlay.hpp"

namespace waggle {
namespace {
constexpr std::uint8_t request_queue_version = 1;

/// Every group has entries without an owner, but only group 0 may write the nil tenant's keys.
bool uses_group_keys(group_id group, const tenant_id& owner) { return owner.is_nil() && group != group_id{}; }

failure corrupt_request_queue() {
  failure why(ec::corrupt_data);
  why.log_text = "a record of the request queue is missing or unreadable";
  return why;
}
}  // namespace

std::string outcome_key(group_id group, const tenant_id& owner, const request_id& id) {
  if (uses_group_keys(group, owner)) return group_keys::request(group, id);
  return tenant_keyspace::of_verified_owner(owner).request_record(id);
}

request_queue::request_queue(write_overlay& store, group_id group, const log_entry& entry, log_index index)
    : store_(store),
      group_(group),
      entry_(entry),
      index_(index),
      key_(uses_group_keys(group, entry.owner)
               ? group_keys::key('I', group)
               : tenant_keyspace::of_verified_owner(entry.owner).request_queue_record()) {}

std::string request_queue::item_key(std::uint64_t number) const { return key_ + tenant_keyspace::be64(number); }

result<void> request_queue::load() {
  const auto stored = store_.get(kv_family::meta, key_);
  if (!stored) return stored.error();
  if (*stored) {
    byte_reader r(**stored);
    if (r.fixed<std::uint8_t>() != request_queue_version) return corrupt_request_queue();
    for (auto* number : {&first_, &next_, &bytes_, &first_index_}) *number = r.varint();
    for (auto* time : {&clock_ms_, &last_time_ms_, &first_clock_ms_}) *time = r.fixed<std::int64_t>();
    if (!r.done()) return corrupt_request_queue();
    // A new leader's clock may be hours off, and a failover is when clients retry. Steps back count too, so that
    // proposers who take turns do not speed this clock up.
    const auto step_max = entry_.retention.ms() / 8;
    clock_ms_ += std::clamp(entry_.time_ms - last_time_ms_, -step_max, step_max);
  }
  last_time_ms_ = entry_.time_ms;
  return expire();
}

bool request_queue::may_expire_first() const {
  if (first_ == next_ || clock_ms_ - first_clock_ms_ < entry_.retention.ms()) return false;
  // While there is room, a quiet log keeps ids longer. After a tenant's move, the index is that of another log.
  const auto [low, high] = std::minmax(first_index_, index_.value);
  return is_full() || high - low > limits::dedup_window_entries;
}

result<void> request_queue::expire() {
  constexpr std::size_t usual_max = 4, when_full_max = 4096;
  for (std::size_t count = 0; count < (is_full() ? when_full_max : usual_max) && may_expire_first(); ++count) {
    auto key = item_key(first_);
    const auto stored = store_.get(kv_family::meta, key);
    if (!stored) return stored.error();
    if (!*stored) return corrupt_request_queue();
    byte_reader r(**stored);
    if (r.fixed<std::uint8_t>() != request_queue_version) return corrupt_request_queue();
    request_id id;
    for (auto& byte : id.bytes) byte = r.fixed<std::uint8_t>();
    first_clock_ms_ = r.fixed<std::int64_t>();
    first_index_ = r.varint();
    const auto bytes = r.varint();
    if (!r.done() || bytes > bytes_) return corrupt_request_queue();
    if (!may_expire_first()) break;
    expired_keys_.push_back(std::move(key));
    expired_keys_.push_back(outcome_key(group_, entry_.owner, id));
    bytes_ -= bytes;
    ++first_;
  }
  return {};
}

void request_queue::push(std::string outcome) {
  constexpr std::uint64_t overhead_bytes = 112;  // two keys and the item
  const auto bytes = overhead_bytes + outcome.size();
  std::string item;
  byte_writer w(item);
  w.fixed(request_queue_version);
  item.append(entry_.request.bytes.begin(), entry_.request.bytes.end());
  w.fixed(clock_ms_);
  w.varint(index_.value);
  w.varint(bytes);
  store_.put(kv_family::meta, item_key(next_++), std::move(item));
  bytes_ += bytes;
  save();
  store_.put(kv_family::meta, outcome_key(group_, entry_.owner, entry_.request), std::move(outcome));
}

void request_queue::save() {
  for (auto& key : expired_keys_) store_.erase(kv_family::meta, std::move(key));
  expired_keys_.clear();
  std::string record;
  byte_writer w(record);
  w.fixed(request_queue_version);
  for (const auto number : {first_, next_, bytes_, first_index_}) w.varint(number);
  for (const auto time : {clock_ms_, last_time_ms_, first_clock_ms_}) w.fixed(time);
  store_.put(kv_family::meta, key_, std::move(record));
}

}  // namespace waggle
