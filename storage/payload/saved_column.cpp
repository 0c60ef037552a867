#include "storage/payload/saved_column.hpp"

#include <algorithm>
#include <limits>
#include <set>
#include <utility>

#include "base/checksum.hpp"
#include "base/time_slice.hpp"
#include "base/work_limit.hpp"
#include "storage/payload/stored_column.hpp"

namespace waggle {

std::string signature_of(std::span<const declared_index> indexes) {
  std::string bytes;
  byte_writer out(bytes);
  for (const auto& index : indexes) {
    out.text(index.key);
    out.text(stored_name_of(index.words));
  }
  return bytes;
}

void saved_column::write(const declared_index& index, const value_column& column, byte_writer& directory,
                         function_ref<std::uint64_t(std::string_view)> append) {
  constexpr std::size_t chunk_bytes_min = std::size_t{32} << 10;
  directory.raw(signature_of({&index, 1}));
  directory.fixed(static_cast<std::uint8_t>(column.has_several_strings()));
  directory.varint(column.rows_with_values().size());
  for (const std::uint64_t word : column.rows_with_values()) directory.fixed(word);

  std::vector<chunk> written;
  std::vector<std::uint32_t> buffer;
  std::string bytes, gaps;
  for (std::uint32_t value = 0; value < column.values(); bytes.clear()) {
    end_slice_if_over();
    const auto first = column.text(value);
    for (byte_writer out(bytes); value < column.values() && bytes.size() < chunk_bytes_min; ++value) {
      gaps.clear();
      byte_writer list(gaps);
      for (std::uint32_t previous = 0; const auto row : column.postings(value, buffer))
        list.varint(row - std::exchange(previous, row));
      out.text(column.text(value));
      out.text(gaps);
    }
    written.push_back({std::string(first), append(bytes), bytes.size(), crc32c(bytes)});
  }
  directory.varint(written.size());
  for (const auto& one : written) {
    directory.text(one.first_value);
    directory.varint(one.offset);
    directory.varint(one.size);
    directory.fixed(one.checksum);
  }
}

saved_column::saved_column(byte_reader& directory, std::uint32_t rows, chunk_reader read)
    : rows_(rows), read_(std::move(read)), bytes_(directory.left()) {
  if (auto path = payload_path::parse(directory.text(), "field_name"))
    path_ = std::move(*path);
  else
    directory.fail();
  tokenizer_name_ = directory.text();
  several_strings_ = directory.fixed<std::uint8_t>() != 0;
  for (auto left = directory.varint(); left > 0 && directory.ok(); --left)
    with_values_.push_back(directory.fixed<std::uint64_t>());
  if (with_values_.size() > (std::size_t{rows} + 63) / 64 ||
      (64 * with_values_.size() > rows && (with_values_.back() >> (rows % 64)) != 0))
    directory.fail();
  for (auto left = directory.varint(); left > 0 && directory.ok(); --left)
    chunks_.push_back(
        {std::string(directory.text()), directory.varint(), directory.varint(), directory.fixed<std::uint32_t>()});
  bytes_ = bytes_ - directory.left() + chunks_.size() * sizeof(chunk);
}

bool saved_column::is_of(const payload_path& key, const tokenizer& words) const {
  return path_ == key && tokenizer_name_ == stored_name_of(words);
}

bool saved_column::restore(std::size_t number, value_collector& to) const {
  const auto all = [](std::string_view) { return true; };
  return restore(number, to, all);
}

bool saved_column::restore(std::size_t number, value_collector& to, function_ref<bool(std::string_view)> wanted) const {
  const auto bytes = read_(chunks_[number]);
  if (!bytes) return false;
  std::vector<std::uint32_t> rows;
  byte_reader in(*bytes);
  while (in.ok() && in.left() > 0) {
    const auto value = in.text();
    byte_reader gaps(in.text());
    if (!wanted(value)) continue;
    rows.clear();
    for (std::uint64_t row = 0; gaps.left() > 0;) {
      const auto gap = gaps.varint();
      if (!gaps.ok() || gap >= rows_ - row) return false;
      row += gap;
      rows.push_back(static_cast<std::uint32_t>(row));
    }
    if (!to.restore_value(value, rows)) return false;
  }
  return in.ok();
}

std::shared_ptr<const value_column> saved_column::excerpt(const tokenizer& words, std::vector<std::string> values,
                                                          bool prefixes) const {
  std::ranges::sort(values);
  std::set<std::size_t> numbers;
  for (const auto& value : values) {
    auto next = std::ranges::upper_bound(chunks_, value, {}, &chunk::first_value);
    if (next != chunks_.begin()) numbers.insert(static_cast<std::size_t>(next - chunks_.begin()) - 1);
    for (; prefixes && next != chunks_.end() && next->first_value.starts_with(value); ++next)
      numbers.insert(static_cast<std::size_t>(next - chunks_.begin()));
  }
  const auto is_wanted = [&](std::string_view text) {
    if (!prefixes) return std::ranges::binary_search(values, text, std::less<>());
    return std::ranges::any_of(values, [text](const auto& prefix) { return text.starts_with(prefix); });
  };
  const payload_of_row unread;
  value_collector found(path_, words, rows_, unread, std::numeric_limits<std::size_t>::max());
  for (const auto number : numbers) {
    work_limit::check();
    if (!restore(number, found, is_wanted)) return nullptr;
  }
  finish(found);
  return std::make_shared<const value_column>(found.take());
}

bool value_collector::restore_value(std::string_view text, std::span<const std::uint32_t> rows) {
  const auto number = static_cast<std::uint32_t>(known_.size());
  if (rows.empty() || (!words_ && !parser_.parse(text)) || !known_.try_emplace(std::string(text), number).second)
    return false;
  text_bytes_ += text.size() + 1;
  for (const auto row : rows) found_.emplace_back(number, row);
  return true;
}

void value_collector::finish_restore(row_bits with_values, bool several_strings) {
  with_values_ = std::move(with_values);
  several_strings_ = several_strings;
  next_ = rows_;
}

void value_collector::cancel_restore() {
  known_.clear();
  found_.clear();
  text_bytes_ = 0;
}

}  // namespace waggle
