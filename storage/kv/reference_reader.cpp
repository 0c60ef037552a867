#include "storage/kv/reference_reader.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include "base/checksum.hpp"
#include "storage/kv/archived_shard.hpp"
#include "storage/kv/lost_vector_marks.hpp"
#include "storage/kv/quarantined_records.hpp"
#include "storage/kv/stored_references.hpp"
#include "storage/kv/tenant_values.hpp"
#include "storage/kv/value_sharing.hpp"
#include "storage/kv/vector_source.hpp"

namespace waggle {
namespace {
thread_local bool reads_lost_as_zeros = false;

failure unresolved(std::string why) {
  failure f(ec::corrupt_data);
  f.log_text = std::move(why);
  return f;
}

void report_unless_archived(rocks_database& in, const link_id& link) {
  std::string deletion, counters;
  if (in.db->Get(rocksdb::ReadOptions(), in.of(kv_family::meta), shard_deletion_key(link.shard), &deletion).ok())
    return;
  const auto s =
      in.db->Get(rocksdb::ReadOptions(), in.of(kv_family::points), shard_counters_key(link.shard), &counters);
  if (!s.IsNotFound()) in.links.report_lost(link);
}

void note_damaged_link(rocks_database& in, const link_id& link, bool lost) {
  if (lost) report_unless_archived(in, link);
  in.links.note_damage(link, lost);
}
}  // namespace

lost_vectors_as_zeros::lost_vectors_as_zeros(bool on) : before_(std::exchange(reads_lost_as_zeros, on)) {}
lost_vectors_as_zeros::~lost_vectors_as_zeros() { reads_lost_as_zeros = before_; }

result<opened_link*> reference_reader::file_of(const link_id& link) {
  constexpr std::size_t open_max = 32;
  if (const auto known = open_.find(link); known != open_.end()) return known->second.get();
  if (open_.size() == open_max) open_.clear();
  auto file = opened_link::open(base_, link);
  if (!file) return file.error();
  return (open_[link] = std::move(*file)).get();
}

result<bool> reference_reader::read(const link_id& link, std::uint64_t offset, std::span<char> to) {
  const auto file = file_of(link);
  if (!file) return file.error();
  return *file != nullptr && (*file)->read(offset, to);
}

bool reference_reader::recover(const link_id& link, std::uint64_t offset, std::span<char> to) {
  const auto file = file_of(link);
  return file && *file != nullptr && (*file)->recover(offset, to);
}

/// Snapshots and compactions also read values that have been overwritten, whose loss is no damage any more.
bool reference_reader::is_current(std::string_view key, std::string_view stored) const {
  std::string now;
  const auto s = base_.db->Get(rocksdb::ReadOptions(), base_.of(family_), rocksdb::Slice(key.data(), key.size()), &now);
  if (!s.ok()) return !s.IsNotFound();
  value_reader plain(base_.values.get());
  const auto present = plain(family_, key, now);
  return !present || *present == stored;
}

result<std::string_view> reference_reader::resolve(std::string_view key, std::string_view stored) {
  if (stored_references::wanted()) return stored;
  const auto reference = value_reference::decode(stored);
  if (!reference) return unresolved("a reference to vectors is malformed");
  const link_id link{std::string(key.substr(0, shard_prefix_bytes)), reference->file};
  reference->expand(value_);
  const bool marks = lost_vector_marks::wanted() && key[shard_prefix_bytes] != snapshot_key_kind;
  const auto marked = [&] {
    reference->expand(value_);
    return std::string_view(value_.insert(0, 1, lost_vector_marks::mark));
  };
  if (reference->file == value_reference::no_file) {
    if (reads_lost_as_zeros) return std::string_view(value_);
    if (lost_vectors_as_references::active()) return stored;
    if (is_point_key(key)) report_unless_archived(base_, link);
    if (marks) return marked();
    return unresolved("the record is quarantined, because its vectors were lost");
  }
  std::vector<value_reference::extent> missing;
  for (const auto& extent : reference->extents) {
    const auto part = std::span(value_).subspan(extent.position, extent.size);
    const auto is_right = [&] { return crc32c({part.data(), part.size()}) == extent.crc; };
    const auto whole = read(link, extent.offset, part);
    if (!whole) return whole.error();
    if (*whole && is_right()) continue;
    if (reads_lost_as_zeros) {
      std::ranges::fill(part, '\0');
      continue;
    }
    if (base_.other_vectors && base_.other_vectors->read(key, *reference, extent, base_.links.path_of(link), part)) {
      base_.links.note_broken(link);
      continue;
    }
    const bool lost = !recover(link, extent.offset, part) || !is_right();
    if (!lost || is_current(key, stored)) note_damaged_link(base_, link, lost);
    if (lost && lost_vectors_as_references::active())
      missing.push_back(extent);
    else if (lost && marks)
      return marked();
    else if (lost)
      return unresolved(base_.links.path_of(link).string() + " is damaged at byte " + std::to_string(extent.offset));
  }
  if (!missing.empty()) value_ = value_reference::encode(reference->file, missing, value_);
  return std::string_view(value_);
}

}  // namespace waggle
