#include "storage/offload/object_plan.hpp"

#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {
namespace {
/// Whether some file's row gives this record of that id.
bool is_in_files(const object_index& index, const object_index::shard& shard, const shard_files& files, seq_no seq,
                 std::string_view id, std::string_view record) {
  return std::ranges::any_of(files, [&](const auto& file) {
    const auto number = file->find(seq);
    if (!number) return false;
    const auto row = file->row(*number);
    return row.id == id && shard.point_record(row, index.stored_as) == record;
  });
}
}  // namespace

result<void> index_shard(const kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys, const shard_key& key,
                         const shard_files& open, object_index& index, std::uint64_t& room,
                         const std::atomic<bool>& stop) {
  constexpr std::uint64_t key_overhead = 96;
  auto& shard = index.shards[key.shard.value];
  std::vector<seq_no> in_files;
  const auto keep = [&](char kind, std::string_view rest, std::string_view value) -> result<void> {
    const auto bytes = key_overhead + rest.size() + value.size();
    if (bytes > room) return failure(ec::payload_too_large);
    room -= bytes;
    shard.keys.emplace(kind + std::string(rest), value);
    return {};
  };
  const auto take = [&](char kind, std::string_view rest, std::string_view value) -> result<void> {
    if (stop) return failure(ec::shutting_down);
    end_slice_if_over();
    if (kind == 'X') {
      const auto ms = static_cast<std::int64_t>(tenant_keyspace::read_be64(rest));
      shard.expiry_ms[seq_no(tenant_keyspace::read_be64(rest.substr(sizeof ms)))] = ms;
      return {};
    }
    if (kind == 'S' && std::ranges::binary_search(in_files, seq_no(tenant_keyspace::read_be64(rest)))) return {};
    if (kind != 'P') return keep(kind, rest, value);
    const auto record = decode_point(rest, value);
    if (!record) return record.error();
    if (!is_in_files(index, shard, open, record->seq, rest, value)) return keep(kind, rest, value);
    in_files.push_back(record->seq);
    return {};
  };
  for (const char kind : {'X', 'P', 'R', 'S'}) {
    result<void> taken;
    const auto visit = [&](std::string_view whole, std::string_view value) {
      if (kind != 'X') index.checksum += checksum_of(whole, value);
      taken = take(kind, tenant_keyspace::rest(whole), value);
      return taken.has_value();
    };
    const auto [begin, end] = keys.range(key.collection, key.shard, kind);
    if (auto scanned = kv.scan(kv_family::points, begin, end, visit, at, false); !scanned) return scanned;
    if (!taken) return taken;
    std::ranges::sort(in_files);
  }
  for (const auto& file : open)
    for (const auto seq : file->seqs())
      if (!std::ranges::binary_search(in_files, seq_no(seq))) shard.unused_rows.emplace_back(seq);
  return {};
}

}  // namespace waggle
