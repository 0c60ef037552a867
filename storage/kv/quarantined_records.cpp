#include "storage/kv/quarantined_records.hpp"

#include <algorithm>
#include <memory>
#include <mutex>

#include "base/checksum.hpp"
#include "storage/kv/kv_store_impl.hpp"
#include "storage/kv/value_reference.hpp"

namespace waggle {
namespace {
thread_local int reference_scopes = 0;

// In `raft_log`, behind all groups: no snapshot transfer or digest includes that family.
constexpr std::string_view quarantine_mark_prefix = "\xff\xff\xff\xff\xff\xff\xff\xffQ";

/// The rest of a record includes its version.
bool is_copy_of(const value_reference& reference, std::string_view stored, std::string_view copy) {
  const auto matches = [copy](const value_reference::extent& extent) {
    return extent.position + extent.size <= copy.size() &&
           (extent.crc == value_reference::unknown_crc ||
            extent.crc == crc32c(copy.substr(extent.position, extent.size)));
  };
  return std::ranges::all_of(reference.extents, matches) &&
         value_reference::encode(reference.file, reference.extents, copy) == stored;
}
}  // namespace

lost_vectors_as_references::lost_vectors_as_references() { ++reference_scopes; }
lost_vectors_as_references::~lost_vectors_as_references() { --reference_scopes; }
bool lost_vectors_as_references::active() { return reference_scopes > 0; }

void quarantined_records::mark(kv_batch& batch, const std::set<std::string>& shards, log_index index) {
  for (const auto& shard : shards)
    batch.put(kv_family::raft_log, std::string(quarantine_mark_prefix) + shard, std::to_string(index.value));
}

std::uint64_t quarantined_records::changes() const { return store_.quarantine_changes; }
void quarantined_records::note_change() { ++store_.quarantine_changes; }

result<std::map<std::string, std::string>> quarantined_records::marks() const {
  std::map<std::string, std::string> found;
  const auto add = [&found](std::string_view key, std::string_view value) {
    found.emplace(key.substr(quarantine_mark_prefix.size()), value);
    return true;
  };
  const auto range = erased_ranges::with_prefix(std::string(quarantine_mark_prefix));
  if (auto scanned = kv_.scan(kv_family::raft_log, range.first, range.second, add); !scanned) return scanned.error();
  return found;
}

result<void> quarantined_records::unmark(const std::string& shard, std::string_view mark) {
  const auto key = std::string(quarantine_mark_prefix) + shard;
  const auto erased = store_.replace_if(kv_family::raft_log, key, mark, std::nullopt);
  return erased ? result<void>() : erased.error();
}

result<std::vector<std::string>> quarantined_records::keys(const std::string& shard, char kind,
                                                           const std::string& after) const {
  constexpr std::size_t page_bytes = 1U << 20;
  const auto from = store_.find(kv_family::points, shard, nullptr);
  if (!from) return from.error();
  std::vector<std::string> found;
  if (!from->base) return found;
  const auto [begin, end] = erased_ranges::with_prefix(shard + kind);
  const auto upper = to_slice(end);
  rocksdb::ReadOptions read;
  read.fill_cache = false;
  read.iterate_upper_bound = &upper;
  const std::unique_ptr<rocksdb::Iterator> it(from->base->db->NewIterator(read, from->base->of(kv_family::points)));
  value_reader plain(store_.values.get());
  std::size_t bytes = 0;
  for (it->Seek(after.empty() ? begin : after + '\0'); it->Valid() && bytes < page_bytes; it->Next()) {
    const auto stored = plain(kv_family::points, it->key().ToStringView(), it->value().ToStringView());
    if (!stored) return stored.error();
    const auto reference = value_reference::decode(*stored);
    if (!reference || reference->file != value_reference::no_file) continue;
    bytes += found.emplace_back(it->key().ToStringView()).size() + stored->size();
    for (const auto& extent : reference->extents) bytes += extent.size;
  }
  if (!it->status().ok()) return store_.blame(*from, it->status(), "scan");
  return found;
}

result<bool> quarantined_records::heal(const std::string& key, std::string_view copy) {
  const lost_vectors_as_references as_stored;
  std::string stored;
  if (const auto found = kv_.get(kv_family::points, key, stored); !found) return found.error();
  const auto reference = value_reference::decode(stored);
  if (!reference) return true;  // it was replaced or deleted meanwhile
  if (!is_copy_of(*reference, stored, copy)) return false;
  return store_.replace_if(kv_family::points, key, stored, copy);
}

}  // namespace waggle
