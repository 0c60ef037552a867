#include "storage/apply/collection_store.hpp"

#include <algorithm>
#include <map>

#include "base/codec.hpp"
#include "storage/apply/keyspace.hpp"
#include "storage/apply/snapshot_task.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/kv/held_snapshots.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_vector_marks.hpp"
#include "storage/kv/offload_source.hpp"

namespace waggle {
namespace {
/// Earlier releases take all but `get` for `scan`.
enum class asked : std::uint8_t { get, scan, scan_marking_lost };
/// Owner, collection and shard: each end of a line has its own, and only what follows travels.
constexpr std::size_t own_prefix_bytes = tenant_keyspace::prefix_bytes - 1;
constexpr std::size_t first_page_bytes = 32u << 10, page_bytes_max = 4u << 20;

std::string_view within_shard(std::string_view key) { return key.substr(own_prefix_bytes); }

shard_id shard_in(std::string_view key) {
  return shard_id(static_cast<std::uint32_t>(tenant_keyspace::read_be64(key.substr(own_prefix_bytes - 8, 8))));
}

/// Scans the points of one collection as they were before a staged write, or are after it.
result<void> scan_whole(const kv_store& kv, const std::string& begin, const std::string& end, kv_store::visitor visit) {
  const auto& holds = *kv.held();
  auto version = holds.version();
  for (;; version = holds.version()) {
    if (const auto held = holds.find(begin)) return kv.scan(kv_family::points, begin, end, visit, held.get());
    // A scan reads one moment, which has passed when its first key arrives.
    bool whole = false;
    const auto checked = [&](std::string_view key, std::string_view value) {
      whole = whole || holds.version() == version;
      return whole && visit(key, value);
    };
    if (auto scanned = kv.scan(kv_family::points, begin, end, checked); !scanned) return scanned;
    if (whole || holds.version() == version) break;
  }
  // A restore may have begun since the collection was opened.
  const auto keys = tenant_keyspace::of_verified_owner(tenant_keyspace::owner_of(begin));
  const collection_id collection(tenant_keyspace::read_be64(std::string_view(begin).substr(keys.owner().bytes.size())));
  const auto progress = find_snapshot_progress(write_overlay(kv), keys, collection);
  if (!progress) return progress.error();
  if (!*progress || ((*progress)->kind == task_kind::writing && holds.version() != version)) return {};
  return check_readable((*progress)->kind);
}

collection_id collection_in(std::string_view key) { return collection_id(tenant_keyspace::read_be64(key.substr(sizeof(tenant_id), 8))); }

result<tier_record> tier_of(const kv_store& kv, const kv_snapshot* at, std::string_view key) {
  if (!is_offloaded_kind(key)) return tier_record();
  return read_tier(write_overlay(kv, at), tenant_keyspace::owner_of(key), collection_in(key));
}

result<std::shared_ptr<const offloaded_keys>> open_object(const kv_store& kv, std::string_view key, const object_descriptor& object) {
  if (kv.offloads() == nullptr) return failure(ec::not_ready, "The collection is offloaded to a bucket, which only a running node reads");
  return kv.offloads()->open(tenant_keyspace::owner_of(key), collection_in(key), object);
}
}  // namespace

result<std::vector<std::string>> collection_store::ask(std::vector<shard_line::question> questions) const {
  if (!line_) return failure::internal("a collection that is spread over groups was read without a line to its shards");
  return line_->ask(shard_topic::keys, std::move(questions));
}

result<collection_store::value> collection_store::get(const std::string& key) const {
  if (is_spread_) {
    auto one = get(std::span(&key, 1));
    return one ? result<value>(std::move(one->front())) : one.error();
  }
  // A key that is there is right, even in the middle of an onload. One that is missing must be missing in one tier throughout.
  for (std::uint64_t changes = 0;;) {
    auto stored = get_stored(key);
    if (!stored || *stored) return stored;
    const auto tier = tier_of(*kv_, at_, key);
    if (!tier) return tier.error();
    if (tier->object) {
      const auto object = open_object(*kv_, key, *tier->object);
      return object ? (*object)->get(key) : object.error();
    }
    if (std::exchange(changes, tier->changes) == tier->changes) return stored;
  }
}

result<collection_store::value> collection_store::get_stored(const std::string& key) const {
  std::string bytes;
  const lost_vector_marks marks(marks_lost_);
  for (const auto& holds = *kv_->held();;) {
    const auto version = holds.version();
    const auto held = at_ ? nullptr : holds.find(key);
    const auto found = kv_->get(kv_family::points, key, bytes, held ? held.get() : at_);
    if (!found) return found.error();
    if (at_ || held || holds.version() == version) return *found ? value(std::move(bytes)) : value();
  }
}

result<std::vector<collection_store::value>> collection_store::get(std::span<const std::string> keys) const {
  std::vector<value> values(keys.size());
  std::map<shard_id, std::vector<std::size_t>> places;
  for (std::size_t i = 0; i < keys.size(); ++i) {
    if (is_spread_)
      places[shard_in(keys[i])].push_back(i);
    else if (auto one = get(keys[i]))
      values[i] = std::move(*one);
    else
      return one.error();
  }
  if (places.empty()) return values;
  std::vector<shard_line::question> questions;
  for (const auto& [shard, all] : places) {
    byte_writer w(questions.emplace_back(shard_line::question{shard, {}}).text);
    w.fixed(static_cast<std::uint8_t>(asked::get));
    for (const auto i : all) w.text(within_shard(keys[i]));
  }
  const auto answers = ask(std::move(questions));
  if (!answers && marks_lost_ && answers.error().code == ec::corrupt_data) {
    for (std::size_t i = 0; i < keys.size(); ++i) {
      const auto keep = [&](std::string_view, std::string_view stored) {
        values[i] = stored;
        return false;
      };
      if (auto scanned = scan(kv_family::points, keys[i], keys[i] + '\0', keep); !scanned) return scanned.error();
    }
    return values;
  }
  if (!answers) return answers.error();
  auto answer = answers->begin();
  for (const auto& [shard, all] : places) {
    byte_reader r(*answer++);
    for (const auto i : all)
      if (r.fixed<std::uint8_t>() != 0) values[i].emplace(r.text());
    if (!r.done()) return failure(ec::corrupt_data);
  }
  return values;
}

result<void> collection_store::scan(kv_family family, const std::string& begin, const std::string& end, kv_store::visitor visit, std::size_t bytes) const {
  if (!is_spread_) {
    if (family != kv_family::points) return kv_->scan(family, begin, end, visit, at_);
    const auto tier = tier_of(*kv_, at_, begin);
    if (!tier) return tier.error();
    if (tier->object) {
      const auto object = open_object(*kv_, begin, *tier->object);
      return object ? (*object)->scan(begin, end, visit) : object.error();
    }
    const lost_vector_marks marks(marks_lost_);
    if (at_) return kv_->scan(family, begin, end, visit, at_);
    if (auto scanned = scan_whole(*kv_, begin, end, visit); !scanned) return scanned;
    const auto after = tier_of(*kv_, nullptr, begin);
    if (!after) return after.error();
    return after->changes == tier->changes ? result<void>() : failure(ec::not_ready, failure_reason::collection_offloaded);
  }
  std::string key = begin;
  for (auto page_bytes = bytes != 0 ? bytes : first_page_bytes;; page_bytes = std::min(4 * page_bytes, page_bytes_max)) {
    shard_line::question question{shard_in(begin), {}};
    byte_writer w(question.text);
    w.fixed(static_cast<std::uint8_t>(marks_lost_ ? asked::scan_marking_lost : asked::scan));
    w.fixed(static_cast<std::uint8_t>(family == kv_family::meta));
    w.text(within_shard(key));
    w.text(within_shard(end));
    w.varint(page_bytes);
    const auto page = ask({std::move(question)});
    if (!page) return page.error();
    for (byte_reader r(page->front()); r.left() > 0;) {
      key.resize(own_prefix_bytes);
      key += r.text();
      const auto stored = r.text();
      if (!r.ok()) return failure(ec::corrupt_data);
      if (!visit(key, stored)) return {};
    }
    if (page->front().size() < page_bytes) return {};
    key += '\0';
  }
}

result<std::string> collection_store::answer(const kv_store& kv, const kv_snapshot* at, const tenant_id& annex, collection_id collection,
                                             std::string_view question) {
  const auto prefix = tenant_keyspace::of_verified_owner(annex).counters(collection, shard_id{}).substr(0, own_prefix_bytes);
  byte_reader r(question);
  const auto next_key = [&] { return std::string(prefix).append(r.text()); };
  std::string out;
  byte_writer w(out);
  const auto what = static_cast<asked>(r.fixed<std::uint8_t>());
  const lost_vector_marks marks(what == asked::scan_marking_lost);
  if (what == asked::get) {
    for (std::string bytes; r.ok() && r.left() > 0;) {
      const auto found = kv.get(kv_family::points, next_key(), bytes, at);
      if (!found) return found.error();
      w.fixed(static_cast<std::uint8_t>(*found));
      if (*found) w.text(bytes);
    }
    return r.ok() ? result<std::string>(std::move(out)) : failure(ec::bad_request);
  }
  const auto family = r.fixed<std::uint8_t>() != 0 ? kv_family::meta : kv_family::points;
  const auto begin = next_key(), end = next_key();
  const auto page_bytes = r.varint();
  if (!r.done() || page_bytes > 2 * page_bytes_max) return failure(ec::bad_request);
  const auto add = [&](std::string_view key, std::string_view stored) {
    w.text(within_shard(key));
    w.text(stored);
    return out.size() < page_bytes;
  };
  if (auto scanned = kv.scan(family, begin, end, add, at); !scanned) return scanned.error();
  return out;
}

}  // namespace waggle
