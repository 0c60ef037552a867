#include "storage/shard/row_run.hpp"

#include <algorithm>

#include "storage/shard/id_order.hpp"
#include "storage/shard/match_cache.hpp"
#include "storage/shard/sketch_excerpts.hpp"
#include "storage/text/row_set.hpp"

namespace waggle {

std::optional<std::size_t> row_run::find(seq_no seq, std::size_t count) const {
  std::size_t low = 0, high = count;
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    const auto s = stretch_at(middle);
    const auto found = s.seqs[middle - s.first];
    if (found == seq.value) return middle;
    if (found < seq.value)
      low = middle + 1;
    else
      high = middle;
  }
  return std::nullopt;
}

void row_run::mark_deleted(std::size_t row, std::uint64_t at) {
  store_deleted(row, at);
  const std::lock_guard hold(marked_mutex_);
  marked_.push_back(static_cast<std::uint32_t>(row));
}

std::vector<std::uint32_t> row_run::marked_since(std::size_t known) const {
  const std::lock_guard hold(marked_mutex_);
  return {marked_.begin() + static_cast<std::ptrdiff_t>(known), marked_.end()};
}

struct row_run::known_dead {
  row_set rows;
  std::size_t read = 0;  ///< of the marked rows; those after it may be missing
};

std::shared_ptr<const row_set> row_run::dead_rows(std::size_t count, std::size_t live, std::uint64_t as_of) const {
  const auto dead = count - live;
  const auto known = dead_.load();
  if (known && known->rows.size() == dead) return {known, &known->rows};
  const bool grows = known && known->rows.size() < dead;
  const std::shared_ptr<known_dead> made(grows ? new known_dead{row_set(known->rows, count), known->read}
                                               : new known_dead{row_set(count)});
  bool all = true;
  for (const auto row : marked_since(made->read)) {
    const auto s = stretch_at(row);
    const bool is_dead = row < count && !s.visible(row - s.first, as_of);
    if (is_dead) made->rows.insert(row);
    all = all && is_dead;
    made->read += all;
  }
  if (!known || grows) dead_.store(made);
  return {made, &made->rows};
}

struct sealed_run::listing_caches {
  explicit listing_caches(const segment& of)
      : by_bytes(of, of.rows(), id_collation::bytes), integers_first(of, of.rows(), id_collation::integers_first) {}
  id_order by_bytes, integers_first;
  match_cache filters;
};

id_order& sealed_run::sorted_by(id_collation by) const { return by == id_collation::bytes ? listing_->by_bytes : listing_->integers_first; }

match_cache& sealed_run::matches() const { return listing_->filters; }

sealed_run::sealed_run(std::shared_ptr<const segment> file)
    : file_(std::move(file)), excerpts_(std::make_unique<sketch_excerpts>(file_->rows())), listing_(std::make_unique<listing_caches>(*file_)) {
  for (const auto& space : file_->spaces()) spaces_.push_back(std::make_unique<sealed_run>(std::shared_ptr<const segment>(file_, space.get())));
}

std::vector<row_run::space_run> sealed_run::spaces() const {
  std::vector<space_run> all;
  for (const auto& one : spaces_) all.push_back({one->file_->space().name, one->file_->space().layout, one.get(), one->file_->rows()});
  return all;
}

sealed_run::~sealed_run() = default;

row_run::stretch sealed_run::stretch_at(std::size_t) const {
  return {0, file_->vectors(), file_->seqs().data(), shown_tombstones_.load(std::memory_order_acquire)};
}

std::uint32_t sealed_run::text_length(std::size_t row) const {
  const auto* text = file_->text();
  return text ? text->length(static_cast<std::uint32_t>(row)) : 0;
}

void sealed_run::store_deleted(std::size_t row, std::uint64_t at) {
  if (!tombstones_) {
    tombstones_ = std::make_unique<std::atomic<std::uint64_t>[]>(file_->rows());
    shown_tombstones_.store(tombstones_.get(), std::memory_order_release);
  }
  tombstones_[row].store(at, std::memory_order_relaxed);
  for (const auto& space : spaces_)
    if (const auto number = space->file_->find(seq_no(file_->seqs()[row]))) space->mark_deleted(*number, at);
}

std::uint64_t sealed_run::own_bytes() const {
  auto bytes = (stretch_at(0).tombstones ? file_->rows() * sizeof(std::uint64_t) : 0) + excerpts_->bytes();
  bytes += listing_->by_bytes.bytes() + listing_->integers_first.bytes() + listing_->filters.bytes();
  for (const auto& space : spaces_) bytes += space->own_bytes();
  return bytes;
}

run_bytes sealed_run::bytes() const {
  auto bytes = file_->bytes();
  bytes.index += own_bytes();
  return {bytes.vectors, bytes.payload, bytes.index};
}

}  // namespace waggle
