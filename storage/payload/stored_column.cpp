#include "storage/payload/stored_column.hpp"

#include <algorithm>
#include <limits>
#include <utility>

#include "base/time_slice.hpp"
#include "storage/payload/uuid.hpp"

namespace waggle {

std::string stored_name_of(const tokenizer& words) {
  if (!words) return {};
  if (words == tokenizer(&uuid_tokens)) return "uuid";
  return "words" + std::string(words.schema());
}

bool stored_column::is_of(const payload_path& key, const tokenizer& words) const {
  return path == key && tokenizer_name == stored_name_of(words);
}

std::string value_collector::stored() const {
  std::string bytes;
  byte_writer out(bytes);
  out.fixed(static_cast<std::uint8_t>(several_strings_));
  out.varint(with_values_.size());
  for (const std::uint64_t word : with_values_) out.fixed(word);
  std::vector<std::string_view> texts(known_.size());
  for (const auto& [text, number] : known_) texts[number] = text;
  out.varint(texts.size());
  for (const auto text : texts) out.text(text);
  out.varint(found_.size());
  std::uint32_t previous = 0;
  for (const auto& [value, row] : found_) {
    out.varint(row - std::exchange(previous, row));
    out.varint(value);
  }
  return bytes;
}

bool value_collector::restore(std::string_view stored) {
  byte_reader in(stored);
  const bool several_strings = in.fixed<std::uint8_t>() != 0;
  const auto words = in.varint();
  if (words > (std::uint64_t{rows_} + 63) / 64) return false;
  row_bits with_values(words);
  for (auto& word : with_values) word = in.fixed<std::uint64_t>();
  if (64 * words > rows_ && (with_values.back() >> (rows_ % 64)) != 0) return false;

  decltype(known_) known;
  std::size_t text_bytes = 0;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    const auto text = in.text();
    const bool is_new = known.try_emplace(std::string(text), static_cast<std::uint32_t>(known.size())).second;
    if (!is_new || (!words_ && !parser_.parse(text))) return false;
    text_bytes += text.size() + 1;
  }

  decltype(found_) found;
  std::uint64_t row = 0, used = 0;  // values are numbered by their first row
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    const auto step = in.varint(), value = in.varint();
    if (step >= rows_ - row || value > used) return false;
    used = std::max(used, value + 1);
    row += step;
    found.emplace_back(static_cast<std::uint32_t>(value), static_cast<std::uint32_t>(row));
  }
  if (!in.done() || used != known.size()) return false;

  several_strings_ = several_strings;
  with_values_ = std::move(with_values);
  known_ = std::move(known);
  found_ = std::move(found);
  text_bytes_ = text_bytes;
  next_ = rows_;
  return true;
}

void write_stored_columns(byte_writer& out, std::span<const declared_index> indexes, std::uint32_t rows,
                          const payload_of_row& payload, std::size_t bytes_max, const std::atomic<bool>& cancel) {
  constexpr std::chrono::microseconds step{100};
  std::string columns;
  byte_writer column(columns);
  std::size_t count = 0;
  for (const auto& index : indexes) {
    auto path = payload_path::parse(index.key, "field_name");
    if (!path || columns.size() >= bytes_max) continue;
    value_collector collector(std::move(*path), index.words, rows, payload, bytes_max - columns.size());
    auto state = value_collector::state::going_on;
    for (; state == value_collector::state::going_on && !cancel; end_slice_if_over())
      state = collector.go_on(std::chrono::steady_clock::now() + step, std::numeric_limits<std::size_t>::max());
    if (state != value_collector::state::complete) continue;
    column.text(index.key);
    column.text(stored_name_of(index.words));
    column.text(collector.stored());
    ++count;
  }
  out.varint(count);
  out.raw(columns);
}

std::vector<stored_column> read_stored_columns(byte_reader& in) {
  std::vector<stored_column> columns;
  for (auto left = in.varint(); left > 0 && in.ok(); --left) {
    auto path = payload_path::parse(in.text(), "field_name");
    if (!path) in.fail();
    if (path) columns.push_back({std::move(*path), std::string(in.text()), std::string(in.text())});
  }
  return columns;
}

}  // namespace waggle
