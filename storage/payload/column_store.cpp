#include "storage/payload/column_store.hpp"

#include <algorithm>
#include <thread>

#include "base/time_slice.hpp"
#include "base/work_limit.hpp"

namespace waggle {
namespace {

constexpr std::size_t keys_max = 32;
constexpr std::size_t column_bytes_max = std::size_t{1} << 31;  // offsets have 32 bits
constexpr std::chrono::microseconds share_of_search = std::chrono::milliseconds(100);
constexpr std::chrono::microseconds until_done = std::chrono::hours(1);  // `work_limit` still applies
constexpr std::chrono::microseconds background_step{100};
constexpr std::chrono::milliseconds busy_poll{5};
// Each block has more than this many times the rows of all later ones.
constexpr std::uint64_t block_ratio = 3;

/// The number of leading blocks that stay as they are when the column grows to `end` rows.
std::size_t blocks_to_keep(const std::vector<column_block>& blocks, std::uint32_t end) {
  const auto too_small = [end](const column_block& block) {
    return block.end - block.first <= block_ratio * (end - block.end);
  };
  return static_cast<std::size_t>(std::ranges::find_if(blocks, too_small) - blocks.begin());
}

std::size_t bytes_of_blocks(std::span<const column_block> blocks) {
  std::size_t total = 0;
  for (const auto& block : blocks) total += sizeof(value_column) + block.values->bytes();
  return total;
}

/// A request chooses the path, and an entry would keep it in memory.
bool is_too_long(const payload_path& path) {
  constexpr std::size_t path_bytes_max = 2048;
  std::size_t bytes = 0;
  for (const auto& step : path.steps()) bytes += sizeof step + step.name.size();
  return bytes > path_bytes_max;
}

/// `added` replaces the blocks that it covers.
column_blocks with_block(std::vector<column_block> blocks, column_block added) {
  std::erase_if(blocks, [&added](const column_block& block) { return block.first >= added.first; });
  blocks.push_back(std::move(added));
  return std::make_shared<const std::vector<column_block>>(std::move(blocks));
}

}  // namespace

struct column_store::entry {
  column_key key;
  column_blocks blocks = std::make_shared<const std::vector<column_block>>();
  std::size_t bytes = 0;
  std::unique_ptr<column_builder> builder;
  bool busy = false;             ///< a thread is running the builder
  std::uint32_t waiting = 0;     ///< requests that want to take the builder over
  std::uint32_t target = 0;      ///< the rows that the last builder was to reach
  std::uint64_t retry_rows = 0;  ///< it did not fit, and is not tried again with fewer rows

  std::uint32_t rows() const { return blocks->empty() ? 0 : blocks->back().end; }
};

column_blocks column_store::read(const column_key& key, std::uint32_t rows, collecting missing, std::size_t text_max) {
  lock held(mutex_);
  const auto column = entry_for(key, rows);
  if (!column) return nullptr;
  if (column->busy && column->rows() == 0 && missing == collecting::all) wait_for_builder(held, *column, rows);
  if (rows < column->retry_rows) return nullptr;
  if (column->busy) return read_busy(held, *column, rows);
  do {
    const auto end = std::max(rows, column->rows());
    const auto kept = blocks_to_keep(*column->blocks, end);
    if (end == column->rows() && kept == column->blocks->size()) break;
    if (!column->builder) start_block(*column, kept, end);
  } while (resume(held, *column, missing == collecting::all ? until_done : share_of_search, text_max, true));
  return column->rows() >= rows ? column->blocks : nullptr;
}

void column_store::wait_for_builder(lock& held, entry& column, std::uint32_t rows) {
  constexpr std::chrono::microseconds scan_per_row{1};
  const auto until = std::chrono::steady_clock::now() + scan_per_row * rows;
  const auto wake = [&held](entry* own) {
    held.lock();
    --own->waiting;
  };
  while (column.busy && std::chrono::steady_clock::now() < until) {
    ++column.waiting;
    held.unlock();
    const std::unique_ptr<entry, decltype(wake)> asleep(&column, wake);
    std::this_thread::sleep_for(2 * background_step);
    work_limit::check();
  }
}

column_blocks column_store::read_busy(lock& held, const entry& column, std::uint32_t rows) const {
  constexpr std::uint32_t private_rows_max = 1024;
  auto blocks = column.blocks;
  const auto first = column.rows();
  if (first >= rows) return blocks;
  if (first == 0 || rows - first > private_rows_max) return nullptr;
  column_builder rest(column.key, source_, {}, first, rows, room());
  held.unlock();
  const auto state = rest.resume(std::chrono::steady_clock::time_point::max(), any_text, true);
  return state == value_collector::state::complete ? with_block(*blocks, rest.take()) : nullptr;
}

bool column_store::complete(const column_key& key, std::uint32_t rows, const std::atomic<bool>& cancel) {
  while (!cancel) {
    lock held(mutex_);
    const auto column = entry_for(key, rows);
    if (!column || column->rows() >= rows) return true;
    const bool busy = column->busy || column->waiting != 0;
    if (!busy && !column->builder) start_block(*column, 0, rows);
    if (!busy) resume(held, *column, background_step, any_text, false);
    held.unlock();
    if (busy) std::this_thread::sleep_for(busy_poll);
    end_slice_if_over();
  }
  return false;
}

void column_store::append(const column_key& key, std::uint32_t first, std::uint32_t end) {
  lock held(mutex_);
  const auto column = entry_for(key, end);
  if (!column || column->busy || column->builder || column->rows() < first || column->rows() >= end) return;
  start_block(*column, column->blocks->size(), end);
  resume(held, *column, until_done, any_text, false);
}

void column_store::start_block(entry& column, std::size_t kept, std::uint32_t end) {
  const auto merged = std::span(*column.blocks).subspan(kept);
  // The collector estimates generously, so it may count up to three times what the same values take now.
  const auto allowed = std::min(column_bytes_max, room() == 0 ? 0 : room() + 3 * bytes_of_blocks(merged));
  column.builder = std::make_unique<column_builder>(column.key, source_, merged, column.rows(), end, allowed);
  column.target = end;
  if (column.rows() == 0) column.builder->restore_from(find_saved(column.key));
  const auto is_stored = [&column](const stored_column& one) { return one.is_of(column.key.path, column.key.words); };
  const auto stored = std::ranges::find_if(stored_, is_stored);
  if (stored == stored_.end() || column.key.kind != column_kind::values || column.rows() != 0) return;
  column.builder->restore_from(std::move(stored->values));
  stored_.erase(stored);
}

void column_store::adopt(std::vector<stored_column> stored, saved_columns saved) {
  const std::lock_guard hold(mutex_);
  stored_ = std::move(stored);
  saved_ = std::move(saved);
  has_saved_ = !saved_.empty();
}

std::shared_ptr<const saved_column> column_store::find_saved(const column_key& key) const {
  const auto found = std::ranges::find_if(saved_, [&key](const auto& one) { return one->is_of(key.path, key.words); });
  return found != saved_.end() && key.kind == column_kind::values ? *found : nullptr;
}

column_blocks column_store::excerpt(const column_key& key, std::uint32_t rows, const std::vector<std::string>& values,
                                    bool prefixes) const {
  if (!has_saved_ || has_blocks(key)) return nullptr;
  lock held(mutex_);
  const auto saved = find_saved(key);
  held.unlock();
  auto found = saved ? saved->excerpt(key.words, values, prefixes) : nullptr;
  return found ? with_block({}, {0, rows, std::move(found)}) : nullptr;
}

bool column_store::resume(lock& held, entry& column, std::chrono::microseconds at_most, std::size_t text_max,
                          bool for_request) {
  column_blocks blocks;
  std::size_t bytes = 0;
  auto builder = std::move(column.builder);
  column.busy = true;
  held.unlock();
  {
    // Also when the work limit throws: the next request continues with the same builder.
    const auto hand_back = [&](entry* own) {
      held.lock();
      own->busy = false;
      own->builder = std::move(builder);
    };
    const std::unique_ptr<entry, decltype(hand_back)> claim(&column, hand_back);
    const auto state = builder->resume(std::chrono::steady_clock::now() + at_most, text_max, for_request);
    if (state == value_collector::state::going_on) return false;
    blocks = state == value_collector::state::complete ? with_block(*column.blocks, builder->take()) : entry().blocks;
    bytes = bytes_of_blocks(*blocks);
    builder.reset();
  }
  column.blocks = std::move(blocks);
  column.bytes = bytes;
  if (column.blocks->empty()) column.retry_rows = 2 * std::uint64_t{column.target};
  return !column.blocks->empty();
}

std::shared_ptr<column_store::entry> column_store::entry_for(const column_key& key, std::uint32_t rows) {
  for (const auto& column : entries_)
    if (column->key == key) return rows >= column->retry_rows ? column : nullptr;
  if (entries_.size() == keys_max || is_too_long(key.path)) return nullptr;
  entries_.push_back(std::make_shared<entry>());
  entries_.back()->key = key;
  return entries_.back();
}

void column_store::forget(const column_key& key) {
  const std::lock_guard hold(mutex_);
  std::erase_if(entries_, [&key](const auto& column) { return column->key == key; });
}

column_blocks column_store::built(const payload_path& path) const {
  const std::lock_guard hold(mutex_);
  column_blocks longest;
  for (const auto& column : entries_) {
    if (column->key.kind != column_kind::values || column->key.path != path) continue;
    if (column->rows() > (longest ? longest->back().end : 0)) longest = column->blocks;
  }
  return longest;
}

column_blocks column_store::existing(const column_key& key) const {
  const std::lock_guard hold(mutex_);
  for (const auto& column : entries_)
    if (column->key == key && column->rows() != 0) return column->blocks;
  return nullptr;
}

std::size_t column_store::room() const {
  auto left = std::min(bytes_max_.load(), column_bytes_max);
  for (const auto& column : entries_) left -= std::min(left, column->bytes);
  return left;
}

std::size_t column_store::bytes() const {
  const std::lock_guard hold(mutex_);
  std::size_t total = 0;
  for (const auto& one : stored_) total += one.values.size();
  for (const auto& one : saved_) total += one->bytes();
  for (const auto& column : entries_) {
    total += column->bytes + (column->builder ? column->builder->text_bytes() : 0);
    for (const auto& block : *column->blocks) total += sizeof(column_cache) + block.values->cache().bytes();
  }
  return total;
}

}  // namespace waggle
