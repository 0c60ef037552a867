#include "actors/data/live_rows.hpp"

#include <utility>

#include "storage/apply/lost_points.hpp"
#include "storage/apply/nearby_points.hpp"
#include "storage/apply/write_overlay.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/kv/lost_vector_marks.hpp"

namespace waggle {
namespace {
result<row> decode_live_row(seq_no seq, std::string_view id, std::string_view bytes) {
  auto record = decode_marked_point(id, bytes);
  if (record && record->seq == seq) return row{seq, std::move(record->data)};
  failure f(ec::corrupt_data);
  f.log_text = "the change index names a point version that is not there";
  return f;
}
}  // namespace

result<void> scan_live_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_range range,
                            const kv_snapshot* at, function_ref<bool(seq_no, std::string_view id)> visit) {
  if (range.first > range.last) return {};
  const auto end = tenant_keyspace::after_prefix(keys.change(key.collection, key.shard, range.last));
  const auto if_live = [&visit](std::string_view change, std::string_view value) {
    return !value.starts_with('+') ||
           visit(seq_no(tenant_keyspace::read_be64(tenant_keyspace::rest(change))), value.substr(1));
  };
  return kv.scan(kv_family::points, keys.change(key.collection, key.shard, range.first), end, if_live, at);
}

result<row> read_live_row(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_no seq,
                          std::string_view id, const kv_snapshot* at) {
  std::string bytes;
  const auto found = kv.get(kv_family::points, keys.point(key.collection, key.shard, id), bytes, at);
  if (!found) return found.error();
  return decode_live_row(seq, id, bytes);
}

result<void> read_live_rows(const kv_store& kv, const tenant_keyspace& keys, const shard_key& key, seq_range range,
                            const kv_snapshot* at, function_ref<bool(row)> visit, std::vector<seq_no>* lost) {
  const lost_vector_marks marks(lost != nullptr);
  std::string fetched;
  constexpr std::size_t page_rows = 512;
  while (true) {
    std::vector<seq_no> seqs;
    std::vector<std::string> ids;
    const auto note = [&](seq_no seq, std::string_view id) {
      seqs.push_back(seq);
      ids.emplace_back(id);
      return ids.size() < page_rows;
    };
    if (auto scanned = scan_live_rows(kv, keys, key, range, at, note); !scanned) return scanned;
    const auto nearby = read_nearby_points(write_overlay(kv, at), keys, key.collection, key.shard, ids);
    if (!nearby) return nearby.error();
    for (std::size_t i = 0; i < ids.size(); ++i) {
      const auto known = nearby->find(ids[i]);
      if (known == nearby->end())
        if (const auto found = kv.get(kv_family::points, keys.point(key.collection, key.shard, ids[i]), fetched, at);
            !found)
          return found.error();
      const auto& value = known == nearby->end() ? fetched : known->second;
      if (lost != nullptr && value.starts_with(lost_vector_marks::mark)) lost->push_back(seqs[i]);
      auto one = decode_live_row(seqs[i], ids[i], value);
      if (!one) return one.error();
      if (!visit(std::move(*one))) return {};
    }
    if (ids.size() < page_rows) return {};
    range.first = seq_no(seqs.back().value + 1);
  }
}

}  // namespace waggle
