#include "actors/data/update_scan.hpp"

#include <algorithm>
#include <filesystem>
#include <utility>

#include "actors/data/live_rows.hpp"
#include "base/log.hpp"
#include "base/time_slice.hpp"
#include "storage/apply/records.hpp"
#include "storage/kv/kv_store.hpp"
#include "storage/segment/row_equality.hpp"
#include "storage/segment/searched_text.hpp"
#include "storage/shard/spill.hpp"

namespace waggle {
namespace {
// No merge crosses a reserved range.
constexpr std::size_t reserved_gaps_max = 4;

std::uint32_t short_hash_of(std::string_view id) {
  return static_cast<std::uint32_t>(std::hash<std::string_view>()(id));
}
}  // namespace

update_scan::update_scan(kv_store& kv, const kv_snapshot* at, const tenant_keyspace& keys, const shard_config& config,
                         std::uint64_t points, open_segments files, const std::deque<seq_range>& gaps)
    : kv_(kv), at_(at), keys_(keys), config_(config), points_(points), gaps_(gaps) {
  for (auto& [name, file] : files)
    if (!is_spill(name)) targets_.push_back({name, std::move(file)});
}

std::uint64_t update_scan::updates_min(std::uint64_t rows_in_files, const build_bounds& bounds) {
  constexpr std::uint64_t rows_min = 1024;
  // From there on, a merge would rewrite the files for them.
  return std::max(rows_min, rows_in_files / bounds.join_ratio_max);
}

std::size_t update_scan::others_max() const {
  return std::min(config_.bounds.graph_rows_min, config_.bounds.seal_rows);
}

bool update_scan::step() {
  if (!std::exchange(begun_, true)) {
    if (begin()) return true;
  } else if (read_some()) {
    if (!unread_.empty()) return true;
    commit();
  }
  if (!find_ranges()) found = {};
  for (const auto& one : targets_) {
    if (!ids_.empty()) one.file->let_go();
    if (std::error_code ignored; !found.files.contains(one.name))
      std::filesystem::remove(payload_file_of(one.file->mapping().path()), ignored);
  }
  return false;
}

bool update_scan::begin() {
  if (config_.blocks) return false;  // a payload file is not paged
  std::uint64_t in_files = 0, seqs = 0;
  bool has_payload_files = false;
  for (const auto& one : targets_) {
    in_files += one.file->rows();
    std::error_code unknown;
    has_payload_files |= std::filesystem::exists(payload_file_of(one.file->mapping().path()), unknown);
  }
  for (const auto& gap : gaps_) seqs += gap.last.value - gap.first.value + 1;
  const auto least = updates_min(in_files, config_.bounds);
  const bool may_write = in_files >= least && seqs >= least && points_ <= in_files + others_max();
  if (!may_write && !has_payload_files) return false;

  const auto note = [this](seq_no seq, std::string_view /*id*/) {
    live_.push_back(seq);
    return true;
  };
  for (const auto& gap : gaps_)
    if (!scan_live_rows(kv_, keys_, config_.key, gap, at_, note)) return false;
  open_payload_files();
  if (!may_write || std::cmp_less(std::count(held_.begin(), held_.end(), false), least)) return false;
  hash_ids();
  unread_ = gaps_;
  return true;
}

void update_scan::open_payload_files() {
  found.files.clear();
  held_.assign(live_.size(), false);
  // After a crash between two commits, two files may have the same version.
  const auto claim = [this](seq_no version) {
    const auto at = std::ranges::lower_bound(live_, version);
    if (at == live_.end() || *at != version || held_[at - live_.begin()]) return false;
    held_[at - live_.begin()] = true;
    return true;
  };
  for (const auto& one : targets_) {
    auto opened = payload_file::open(*one.file, config_.key, claim);
    if (opened && !(*opened)->rows().empty()) found.files[one.name] = std::move(*opened);
    if (!opened && opened.error().code != ec::not_found)
      log_event(log_level::warn, "shard", "a payload file failed verification; its points are read again",
                {{"tenant", to_string(config_.key.owner)},
                 {"collection", to_string(config_.key.collection)},
                 {"file", payload_file_of(one.name)},
                 {"why", opened.error().log_text}});
  }
}

void update_scan::hash_ids() {
  for (std::uint32_t f = 0; f < targets_.size(); ++f) {
    const auto& file = *targets_[f].file;
    for (std::uint32_t number = 0; number < file.rows(); ++number)
      ids_.push_back({short_hash_of(file.keys(number).id), f, number});
    end_slice_if_over();
  }
  std::ranges::sort(ids_);
}

bool update_scan::read_some() {
  constexpr std::size_t rows_per_step = 4096;
  auto& gap = unread_.front();
  std::size_t rows = 0;
  auto last = gap.last;
  const auto take = [&](row read) {
    const auto one = std::move(read);
    if (!place(one)) ++others_;
    if (++rows == rows_per_step) last = one.seq;
    return rows < rows_per_step && others_ <= others_max();
  };
  if (!read_live_rows(kv_, keys_, config_.key, gap, at_, take) || others_ > others_max()) return false;
  gap.first = seq_no(last.value + 1);
  if (gap.first > gap.last) unread_.pop_front();
  return true;
}

bool update_scan::place(const row& one) {
  end_slice_if_over();
  const auto now = fields_of(one.seq, one.data);
  for (const auto& candidate : std::ranges::equal_range(ids_, short_hash_of(now.id), {}, &hashed_id::hash)) {
    auto& to = targets_[candidate.file];
    const auto was = to.file->row(candidate.row);
    const auto& analysis = to.file->text() != nullptr ? to.file->text()->analysis() : config_.analysis;
    if (was.seq >= now.seq || !have_same_id_and_vectors(was, now) ||
        searched_text(was.payload, analysis) != searched_text(now.payload, analysis))
      continue;
    if (!to.writer) to.writer = std::make_unique<payload_file_writer>(*to.file);
    to.writer->add(now.seq, was.seq, now.payload);
    return true;
  }
  return false;
}

void update_scan::commit() {
  found.files.clear();  // those of an encrypted shard are on the heap
  for (auto& one : targets_)
    if (const auto writer = std::move(one.writer)) static_cast<void>(writer->commit());
  open_payload_files();
  drop_tombstones();
}

/// Of the versions that no segment has. Otherwise each update of all rows would leave as many behind.
void update_scan::drop_tombstones() {
  constexpr std::size_t batch_bytes = 1U << 20;
  const auto& key = config_.key;
  kv_batch batch;
  const auto write = [&] {
    const bool written = kv_.write(batch, kv_sync::no).has_value();
    batch.clear();
    return written;
  };
  const auto erase = [&](std::string_view tombstone, std::string_view /*deleted_at*/) {
    batch.erase(kv_family::points, tombstone);
    return batch.bytes() < batch_bytes || write();
  };
  for (const auto& gap : gaps_) {
    const auto end = tenant_keyspace::after_prefix(keys_.tombstone(key.collection, key.shard, gap.last));
    if (!kv_.scan(kv_family::points, keys_.tombstone(key.collection, key.shard, gap.first), end, erase, at_)) break;
  }
  write();
}

bool update_scan::find_ranges() {
  if (found.files.empty()) return true;
  std::size_t gaps = 0, others = 0, at = 0;
  std::uint64_t other_bytes = 0;
  std::vector<seq_no> between;
  const auto keep = [&](row one) {
    other_bytes += logical_bytes(one.data);
    found.ranges.back().others.push_back(std::move(one));
    return true;
  };
  for (const auto& gap : gaps_) {
    const auto ranges_before = found.ranges.size();
    // Each range has to fit into one build.
    for (std::size_t rows = 0; at < live_.size() && live_[at] <= gap.last; ++at) {
      if (!held_[at]) {
        if (rows != 0) between.push_back(live_[at]);
        continue;
      }
      if (rows == 0) found.ranges.push_back({{live_[at], live_[at]}, {}});
      found.ranges.back().versions.last = live_[at];
      rows += 1 + between.size();
      others += between.size();
      if (others > others_max()) return false;
      for (const auto seq : std::exchange(between, {}))
        if (!read_live_rows(kv_, keys_, config_.key, {seq, seq}, at_, keep) || other_bytes > config_.bounds.seal_bytes)
          return false;
      if (rows + others_max() >= config_.bounds.segment_rows_max) rows = 0;
    }
    between.clear();
    gaps += found.ranges.size() != ranges_before ? 1 : 0;
  }
  return gaps <= reserved_gaps_max;
}

std::deque<seq_range> update_scan::gaps_left() const {
  std::deque<seq_range> left;
  auto next = found.ranges.begin();
  for (auto gap : gaps_) {
    for (; next != found.ranges.end() && next->versions.last <= gap.last; ++next) {
      if (gap.first < next->versions.first) left.push_back({gap.first, seq_no(next->versions.first.value - 1)});
      gap.first = seq_no(next->versions.last.value + 1);
    }
    if (gap.first <= gap.last) left.push_back(gap);
  }
  return left;
}

}  // namespace waggle
