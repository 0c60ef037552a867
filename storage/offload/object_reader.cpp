#include "storage/offload/object_reader.hpp"

#include <algorithm>

#include "base/time_slice.hpp"
#include "storage/apply/records.hpp"
#include "storage/apply/tier_record.hpp"
#include "storage/segment/segment.hpp"

namespace waggle {
namespace {
constexpr std::size_t kind_at = tenant_keyspace::prefix_bytes - 1;

failure differs_from_store() { return failure(ec::conflict, "The collection was changed while it was uploaded"); }

/// The points that the index holds as records and no file does, by seq.
result<std::vector<row>> unsealed_rows(const object_index::shard& shard) {
  std::vector<row> rows;
  for (auto it = shard.keys.lower_bound("P"); it != shard.keys.end() && it->first.starts_with('P'); ++it) {
    auto record = decode_point(std::string_view(it->first).substr(1), it->second);
    if (!record) return record.error();
    rows.push_back({record->seq, std::move(record->data)});
  }
  std::ranges::sort(rows, {}, &row::seq);
  return rows;
}
}  // namespace

object_reader::object_reader(const tenant_keyspace& keys, collection_id collection, object_index index,
                             std::vector<shard_files> files)
    : keys_(keys), collection_(collection), index_(std::move(index)), rows_(files.size()) {
  for (std::size_t s = 0; s < rows_.size(); ++s) {
    auto& rows = rows_[s];
    rows.files = std::move(files[s]);
    for (std::uint32_t file = 0; file < rows.files.size(); ++file) {
      const auto seqs = rows.files[file]->seqs();
      for (std::uint32_t number = 0; number < seqs.size(); ++number)
        if (!std::ranges::binary_search(index_.shards[s].unused_rows, seq_no(seqs[number])))
          rows.by_seq.push_back({file, number});
    }
  }
}

row_fields object_reader::row_keys(const shard_rows& rows, row_place at) const {
  return rows.files[at.file]->keys(at.number);
}

std::string object_reader::key_of(const shard_rows& rows, row_place at, char kind) const {
  const auto row = row_keys(rows, at);
  return kind + (kind == 'P' ? std::string(row.id) : tenant_keyspace::be64(row.seq.value));
}

result<std::string> object_reader::value_of(shard_id shard, row_place at, char kind) const {
  const auto& file = *rows_[shard.value].files[at.file];
  auto value = kind == 'P' ? index_.shards[shard.value].point_record(file.row(at.number), index_.stored_as)
                           : '+' + std::string(file.keys(at.number).id);
  if (auto sound = file.mapping().check(); !sound) return sound.error();
  return value;
}

std::span<const object_reader::row_place> object_reader::rows_in_order(const shard_rows& rows, char kind) const {
  if (kind != 'P') return kind == 'S' ? std::span(rows.by_seq) : std::span<const row_place>();
  std::call_once(rows.sorted, [&] {
    std::vector<std::pair<std::string_view, row_place>> ids;
    ids.reserve(rows.by_seq.size());
    for (const auto at : rows.by_seq) ids.emplace_back(row_keys(rows, at).id, at);
    std::ranges::sort(ids, {}, [](const auto& one) { return one.first; });
    rows.by_id.reserve(ids.size());
    for (const auto& one : ids) rows.by_id.push_back(one.second);
  });
  return rows.by_id;
}

result<std::optional<std::string>> object_reader::get(std::string_view key) const {
  std::optional<std::string> found;
  const auto keep = [&found](std::string_view, std::string_view value) {
    found = value;
    return false;
  };
  if (auto scanned = scan(key, std::string(key) + '\0', keep); !scanned) return scanned.error();
  return found;
}

result<void> object_reader::scan(std::string_view begin, std::string_view end, kv_store::visitor visit) const {
  const shard_id shard(static_cast<std::uint32_t>(tenant_keyspace::read_be64(begin.substr(kind_at - 8, 8))));
  if (shard.value >= rows_.size()) return {};
  const char kind = begin[kind_at];
  const auto& rows = rows_[shard.value];
  const auto& stored = index_.shards[shard.value].keys;
  const auto in_order = rows_in_order(rows, kind);
  const auto is_before = [&](row_place at) { return key_of(rows, at, kind) < begin.substr(kind_at); };
  auto next_row = std::partition_point(in_order.begin(), in_order.end(), is_before);
  auto next_stored = stored.lower_bound(begin.substr(kind_at));
  for (std::string key(begin.substr(0, kind_at));; key.resize(kind_at)) {
    const bool has_stored = next_stored != stored.end() && next_stored->first.starts_with(kind);
    const auto of_row = next_row == in_order.end() ? std::string() : key_of(rows, *next_row, kind);
    if (!has_stored && of_row.empty()) return {};
    const bool takes_stored = has_stored && (of_row.empty() || next_stored->first < of_row);
    key += takes_stored ? next_stored->first : of_row;
    if (key >= end) return {};
    const auto value = takes_stored ? result<std::string>((next_stored++)->second) : value_of(shard, *next_row++, kind);
    if (!value) return value.error();
    if (!visit(key, *value)) return {};
  }
}

std::vector<std::pair<std::string, std::string>> object_reader::ranges() const {
  std::vector<std::pair<std::string, std::string>> all;
  for (std::uint32_t s = 0; s < rows_.size(); ++s)
    for (const char kind : offloaded_kinds) all.push_back(keys_.range(collection_, shard_id(s), kind));
  return all;
}

result<void> object_reader::compare(const kv_store& kv, const std::atomic<bool>& stop) const {
  constexpr std::size_t page_bytes = 1U << 20;
  for (auto [begin, end] : ranges()) {
    while (begin != end) {
      if (stop) return failure(ec::shutting_down);
      end_slice_if_over();
      std::vector<std::pair<std::string, std::string>> page;
      std::size_t bytes = 0, same = 0;
      const auto keep = [&](std::string_view key, std::string_view value) {
        page.emplace_back(key, value);
        return (bytes += key.size() + value.size()) < page_bytes;
      };
      if (auto read = scan(begin, end, keep); !read) return read;
      const auto until = bytes < page_bytes ? end : page.back().first + '\0';
      bool differs = false;
      const auto check = [&](std::string_view key, std::string_view value) {
        differs = same == page.size() || page[same].first != key || page[same].second != value;
        ++same;
        return !differs;
      };
      if (auto read = kv.scan(kv_family::points, begin, until, check, nullptr, false); !read) return read;
      if (differs || same != page.size()) return differs_from_store();
      begin = until;
    }
  }
  return {};
}

result<shard_core> object_reader::load(shard_config config) const {
  const auto& shard = index_.shards[config.key.shard.value];
  const auto& rows = rows_[config.key.shard.value];
  std::vector<segment_ref> refs;
  open_segments by_name;
  for (std::size_t i = 0; i < shard.files.size(); ++i) {
    refs.push_back(shard.files[i].ref);
    by_name[refs.back().file] = rows.files[i];
  }
  const auto opener = [&by_name](const segment_ref& ref) -> result<std::shared_ptr<const segment>> {
    return by_name.at(ref.file);
  };
  auto opened = shard_core::open(std::move(config), std::move(refs), opener);
  if (!opened.rejected.empty()) return opened.rejected.front().why;
  auto& core = opened.core;
  const auto held = core.last_seq();
  auto unsealed = unsealed_rows(shard);
  if (!unsealed) return unsealed.error();
  std::vector<seq_no> live;
  live.reserve(rows.by_seq.size());
  for (const auto at : rows.by_seq) live.emplace_back(rows.files[at.file]->seqs()[at.number]);
  for (const auto& one : *unsealed)
    if (one.seq <= held) live.push_back(one.seq);
  std::ranges::sort(live);
  for (const auto range : opened.missing) {
    const auto first = std::ranges::lower_bound(*unsealed, range.first, {}, &row::seq);
    const auto last = std::ranges::upper_bound(*unsealed, range.last, {}, &row::seq);
    if (first == last) continue;
    std::vector<row> between(std::make_move_iterator(first), std::make_move_iterator(last));
    if (auto added = core.restore_rows(range, std::move(between)); !added) return added.error();
  }
  for (auto& one : *unsealed) {
    if (one.seq <= held) continue;
    if (auto added = core.insert(std::move(one)); !added) return added.error();
  }
  if (held == seq_no()) return std::move(core);
  for (const auto& [seq, ms] : shard.expiry_ms)
    if (seq <= held) core.ends(seq, ms);
  core.retain({seq_no(1), held}, live, shard.last_seq);
  return std::move(core);
}

}  // namespace waggle
