#include "storage/payload/value_index.hpp"

#include <algorithm>
#include <utility>

#include "storage/payload/column_store.hpp"
#include "storage/payload/selection.hpp"

namespace waggle {
namespace {

constexpr std::size_t cached_filters_max = 16;
constexpr std::size_t cached_text_max = 1024;
// The writer indexes a batch when it has this many rows, or this many bytes to parse for all keys.
constexpr std::uint32_t writer_batch_rows = 128;
constexpr std::size_t writer_batch_bytes = 1 << 20;
// Twice a sealed segment's allowance, because blocks repeat their values until they are merged.
constexpr std::size_t growing_bytes_per_payload_byte = 2, growing_bytes_per_row = 256;

std::optional<column_key> declared_key(const declared_index& index) {
  auto path = payload_path::parse(index.key, "field_name");
  if (!path) return std::nullopt;
  return column_key{column_kind::values, std::move(*path), index.words};
}

}  // namespace

value_index::value_index(std::uint32_t rows, payload_of_row payload, std::size_t bytes_max, id_of_row id)
    : rows_(rows), columns_(std::make_unique<column_store>(indexed_rows{std::move(payload), std::move(id)}, bytes_max)) {}

value_index::~value_index() = default;

value_index::selected value_index::select(const filter& accept, std::size_t rows, collecting missing) const {
  const auto* clauses = accept.clauses();
  if (clauses == nullptr || rows == 0) return nullptr;
  auto known = cached(clauses->text);
  const auto known_rows = known ? known->rows().universe() : 0;
  if (known_rows == rows) return known;
  // Rows never change, so an earlier result lacks only the rows that were appended since.
  const auto first = known_rows < rows ? known_rows : 0;
  auto found = select_by_columns(*columns_, *clauses, first, static_cast<std::uint32_t>(rows), missing);
  if (first != 0) found.rows.add(known->rows());
  auto out = std::make_shared<const selected_rows>(std::move(found.rows), found.exact);
  if (!out->exact && out->count == rows) return nullptr;
  // An inexact result may become exact later. A lookup of a few rows would evict results that cost more.
  if (out->exact && known_rows < rows && !(out->is_list() && is_single_lookup(*clauses))) cache(clauses->text, out);
  return out;
}

column_blocks value_index::columns(const payload_path& path, std::size_t rows, collecting missing, const tokenizer& words) const {
  return columns_->read({column_kind::values, path, words}, static_cast<std::uint32_t>(rows), missing);
}

column_blocks value_index::built_columns(const payload_path& path) const { return columns_->built(path); }

column_blocks value_index::existing_columns(const payload_path& path) const {
  return columns_->existing({column_kind::values, path, nullptr});
}

value_index::selected value_index::cached(std::string_view text) const {
  const std::lock_guard hold(mutex_);
  const auto found = std::ranges::find(cached_, text, &cached_filter::first);
  if (found == cached_.end()) return nullptr;
  std::rotate(cached_.begin(), found, found + 1);
  return cached_.front().second;
}

void value_index::cache(std::string_view text, const selected& rows) const {
  if (text.size() > cached_text_max) return;
  const std::lock_guard hold(mutex_);
  if (const auto found = std::ranges::find(cached_, text, &cached_filter::first); found != cached_.end()) {
    if (found->second->rows().universe() < rows->rows().universe()) found->second = rows;
    return;
  }
  if (cached_.size() == cached_filters_max) cached_.pop_back();
  cached_.emplace(cached_.begin(), text, rows);
}

void value_index::adopt(std::vector<stored_column> stored) { columns_->adopt(std::move(stored), {}); }

void value_index::adopt_saved(saved_columns saved) { columns_->adopt({}, std::move(saved)); }

bool value_index::declare(const std::vector<declared_index>& indexes, const std::atomic<bool>& cancel) const {
  std::unique_lock hold(mutex_);
  const auto before = std::exchange(declared_, {});
  hold.unlock();
  for (const auto& index : before)
    if (const auto key = declared_key(index); key && std::ranges::count(indexes, index) == 0) columns_->forget(*key);
  for (const auto& index : indexes)
    if (const auto key = declared_key(index); key && !columns_->complete(*key, rows_, cancel)) return false;
  columns_->adopt({}, {});  // what is left is no longer declared
  hold.lock();
  declared_ = indexes;
  return true;
}

bool value_index::has_declared(const std::vector<declared_index>& indexes) const {
  const std::lock_guard hold(mutex_);
  return declared_ == indexes;
}

void value_index::append(std::size_t payload_bytes, std::span<const declared_index> indexes) {
  const auto rows = ++rows_;
  columns_->allow_more(growing_bytes_per_payload_byte * payload_bytes + growing_bytes_per_row);
  batch_bytes_ += payload_bytes;
  const auto to_parse = batch_bytes_ * indexes.size();
  if (++batch_rows_ < writer_batch_rows && to_parse < writer_batch_bytes) return;
  const auto first = rows - std::exchange(batch_rows_, 0);
  batch_bytes_ = 0;
  // The writer cannot be interrupted, so it leaves huge payloads to the first reader, which can.
  if (to_parse > 2 * writer_batch_bytes) return;
  for (const auto& index : indexes)
    if (const auto key = declared_key(index)) columns_->append(*key, first, rows);
}

std::size_t value_index::bytes() const {
  auto total = columns_->bytes();
  const std::lock_guard hold(mutex_);
  for (const auto& [text, rows] : cached_) total += text.size() + rows->bytes();
  return total;
}

}  // namespace waggle
