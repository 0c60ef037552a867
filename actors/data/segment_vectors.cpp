#include "actors/data/segment_vectors.hpp"

#include <algorithm>
#include <charconv>
#include <map>
#include <mutex>
#include <utility>

#include "actors/data/shared_vectors.hpp"
#include "base/checksum.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/linked_files.hpp"
#include "storage/segment/file_io.hpp"
#include "storage/segment/vector_locations.hpp"

namespace waggle {
namespace {

/// A segment file's name begins with its first seq. A later version may have kept the vectors of one of its rows.
bool may_hold_vectors(std::string_view name, seq_no row) {
  constexpr std::size_t digits = 16;
  if (name.size() <= 2 * digits || !name.ends_with(".segment")) return false;
  std::uint64_t first = 0;
  const auto from = name.substr(0, digits);
  std::from_chars(from.data(), from.data() + from.size(), first, 16);
  return first <= row.value;
}

class segment_vectors final : public vector_source {
 public:
  explicit segment_vectors(std::filesystem::path data_dir) : data_dir_(std::move(data_dir)) {}

  bool read(std::string_view key, const value_reference& point, const value_reference::extent& extent,
            const std::filesystem::path& link, std::span<char> to) const override {
    std::string value;
    point.expand(value);
    const auto record = decode_point("", value);
    if (!record) return false;
    const auto shard = shard_of_prefix(key.substr(0, shard_prefix_bytes));
    const auto directory =
        data_dir_ / to_string(shard.owner) / to_string(shard.collection) / std::to_string(shard.shard.value);
    // A merge may replace a file during the first pass.
    for (int pass = 0; pass < 2; ++pass) {
      std::error_code failed, missing;
      for (std::filesystem::directory_iterator it(directory, failed), end; !failed && it != end; it.increment(failed))
        if (may_hold_vectors(it->path().filename().string(), record->seq) &&
            !std::filesystem::equivalent(it->path(), link, missing) &&
            read_from(it->path().string(), shard, record->seq, extent, to))
          return true;
    }
    return false;
  }

 private:
  bool read_from(const std::string& path, const shard_key& shard, seq_no row, const value_reference::extent& extent,
                 std::span<char> to) const {
    const auto file = file_reader::open(path);
    if (!file) return false;
    const auto is_at = [&](std::uint64_t offset) {
      const auto bytes = file->read(offset, extent.size);
      if (!bytes || crc32c(*bytes) != extent.crc) return false;
      std::ranges::copy(*bytes, to.begin());
      return true;
    };
    if (is_at(extent.offset)) return true;
    const auto locations = locations_in(path, file->size(), shard);
    return locations && std::ranges::any_of(locations->of(row), [&](const auto& range) {
             return range.second == extent.size && is_at(range.first);
           });
  }

  std::shared_ptr<const vector_locations> locations_in(const std::string& path, std::uint64_t size,
                                                       const shard_key& shard) const {
    constexpr std::size_t files_max = 8;
    const std::lock_guard lock(mutex_);
    if (const auto known = cache_.find({path, size}); known != cache_.end()) return known->second;
    auto found = vector_locations::read(path, shard);
    if (!found) return nullptr;
    if (cache_.size() == files_max) cache_.clear();
    return cache_[{path, size}] = std::make_shared<const vector_locations>(std::move(*found));
  }

  const std::filesystem::path data_dir_;
  mutable std::mutex mutex_;
  mutable std::map<std::pair<std::string, std::uint64_t>, std::shared_ptr<const vector_locations>> cache_;
};

}  // namespace

std::shared_ptr<const vector_source> make_segment_vectors(std::filesystem::path data_dir) {
  return std::make_shared<const segment_vectors>(std::move(data_dir));
}

std::optional<shard_key> shard_with_broken_link(const damage_report& report) {
  const auto link = report.detail == broken_link_detail ? linked_files::id_of(report.file) : std::nullopt;
  return link ? std::optional(shard_of_prefix(link->shard)) : std::nullopt;
}

bool has_broken_link(const damage_registry& damage, const shard_key& shard) {
  return damage.has(damage_kind::corrupt_file, shard.owner, shard.collection) &&
         std::ranges::any_of(damage.list(),
                             [&](const damage_report& one) { return shard_with_broken_link(one) == shard; });
}

}  // namespace waggle
