#include "storage/payload/value_column.hpp"

#include <algorithm>
#include <numeric>

#include "base/work_limit.hpp"
#include "storage/payload/value_text.hpp"

namespace waggle {
namespace {

constexpr std::uint32_t rows_between_checks = 256;
constexpr std::size_t bytes_between_checks = 16 << 10;
constexpr std::uint32_t places_between_checks = 16;  // a polygon may have 65,536 corners
// Bits of a stretch take a 64th of a segment's rows in words: four times fewer than there are rows in it.
constexpr std::uint32_t stretches_of_segment = 16;
constexpr std::uint32_t indexed_rows_min = 1024;
// A bitmap of fewer rows is no smaller than their list.
constexpr std::size_t frequent_rows_min = 256;
// What a value takes beside its text, at most.
constexpr std::size_t value_bytes = 16;

/// One value on its own.
json_value read_value(std::string_view text) {
  thread_local json_parser parser;
  return parser.parse(text).value();
}

using value_text::number_in;
using value_text::time_in;

}  // namespace

row_list::row_list(std::vector<std::uint32_t> rows, std::uint32_t rows_of_segment)
    : rows_(std::move(rows)), stretch_(std::max(rows_of_segment / stretches_of_segment, 1u)), words_((rows_of_segment + 63) / 64) {
  if (rows_of_segment < indexed_rows_min) return;
  bits_.resize(rows_.size() / stretch_ * words_);
  for (std::size_t i = 0; i < rows_.size() / stretch_ * stretch_; ++i)
    bits_[i / stretch_ * words_ + rows_[i] / 64] |= std::uint64_t{1} << (rows_[i] % 64);
}

void row_list::select(std::uint32_t first, std::uint32_t end, row_collector& out) const {
  while (first < end) {
    const auto next = std::min(end, (first / stretch_ + 1) * stretch_);
    if (!bits_.empty() && next - first == stretch_)
      out.add_bits(std::span(bits_).subspan(first / stretch_ * words_, words_));
    else
      out.add(std::span(rows_).subspan(first, next - first));
    first = next;
  }
}

value_collector::state value_collector::go_on(std::chrono::steady_clock::time_point until, std::size_t text_max) {
  for (std::size_t unchecked_bytes = 0; next_ < rows_; ++next_) {
    if (words_ || next_ % rows_between_checks == 0) {
      work_limit::check();
      if (std::chrono::steady_clock::now() >= until || text_bytes_ > text_max) return state::going_on;
    }
    const auto text = payload_(next_);
    if (text.empty()) continue;
    if (unchecked_bytes += text.size(); unchecked_bytes >= bytes_between_checks) {
      work_limit::check();
      unchecked_bytes = 0;
    }
    const auto parsed = parser_.parse_padded(text);
    if (!parsed) return state::useless;
    int strings = 0;
    path_.any(*parsed, [&](const json_value& value) {
      return any_element(value, [&](const json_value& one) {
        if (!one.is_null()) {
          with_values_.resize(next_ / 64 + 1);
          set_bit(with_values_, next_);
        }
        if (!words_) {
          add(one.to_text(), one.is_object() ? sizeof(value_column::place) : 0);
        } else if (one.is_string()) {
          several_strings_ |= ++strings > 1;
          for (auto& word : words_(one.as_string())) add(std::move(word), 0);
        }
        return false;
      });
    });
    const auto row_bytes = sizeof(std::uint32_t) + (words_ ? 0 : row_list::bytes_per_row);
    if (text_bytes_ + other_bytes_ + found_.size() * row_bytes > bytes_max_) return state::useless;
  }
  return state::complete;
}

void value_collector::add(std::string text, std::size_t more_bytes) {
  const auto [at, added] = known_.try_emplace(std::move(text), static_cast<std::uint32_t>(known_.size()));
  if (added) {
    text_bytes_ += at->first.size() + 1;
    other_bytes_ += value_bytes + more_bytes;
  }
  if (found_.empty() || found_.back() != std::pair{at->second, next_}) found_.emplace_back(at->second, next_);
}

value_column value_collector::take() {
  value_column out;
  out.with_values_ = with_values_;
  std::vector<const std::pair<const std::string, std::uint32_t>*> sorted;
  for (const auto& value : known_) sorted.push_back(&value);
  std::sort(sorted.begin(), sorted.end(), [](const auto* a, const auto* b) { return a->first < b->first; });
  std::vector<std::uint32_t> place(sorted.size());
  out.texts_.reserve(text_bytes_ + 2 + json_parser::padding);
  out.texts_ = "[";
  for (std::uint32_t i = 0; i < sorted.size(); ++i) {
    place[sorted[i]->second] = i;
    out.texts_ += sorted[i]->first;
    out.text_ends_.push_back(static_cast<std::uint32_t>(out.texts_.size()));
    out.texts_ += ',';
  }
  if (sorted.empty()) out.texts_ += ',';
  out.texts_.back() = ']';
  out.texts_.append(json_parser::padding, ' ');

  std::vector<std::uint32_t> starts(sorted.size() + 2), rows(found_.size());
  for (const auto& [value, row] : found_) ++starts[place[value] + 2];
  std::partial_sum(starts.begin(), starts.end(), starts.begin());
  for (const auto& [value, row] : found_) rows[starts[place[value] + 1]++] = row;
  const auto rows_of = [&](std::uint32_t value) { return std::span(rows).subspan(starts[value], starts[value + 1] - starts[value]); };
  for (std::uint32_t value = 0; value < out.values(); ++value) {
    if (const auto its = rows_of(value); its.size() >= frequent_rows_min)
      out.frequent_.emplace(value, its);
    else
      out.rows_.insert(out.rows_.end(), its.begin(), its.end());
    out.row_ends_.push_back(static_cast<std::uint32_t>(out.rows_.size()));
  }
  out.rows_.shrink_to_fit();
  out.several_strings_ = several_strings_;
  if (words_) return out;

  const auto in_order = [&]<class T>(std::optional<T> (*read)(std::string_view)) {
    std::vector<std::pair<T, std::uint32_t>> keys;
    for (std::uint32_t value = 0; value < out.values(); ++value)
      if (const auto key = read(out.text(value))) keys.emplace_back(*key, value);
    std::sort(keys.begin(), keys.end());
    if constexpr (std::is_same_v<T, instant>)
      out.leap_second_ = std::ranges::any_of(keys, [](const auto& key) { return key.first.nanoseconds >= 1'000'000'000; });
    value_column::sorted_range range;
    std::vector<std::uint32_t> all;
    for (const auto& [key, value] : keys) {
      std::ranges::copy(rows_of(value), std::back_inserter(all));
      range.values.push_back(value);
      range.row_ends.push_back(static_cast<std::uint32_t>(all.size()));
    }
    range.rows = {std::move(all), rows_};
    return range;
  };
  out.numbers_ = in_order(number_in);
  out.note_floats();
  out.times_ = in_order(time_in);
  for (std::uint32_t value = 0; value < out.values(); ++value)
    if (const auto at = out.text(value).front() == '{' ? read_place(read_value(out.text(value))) : std::nullopt) out.places_.push_back({*at, value});
  std::sort(out.places_.begin(), out.places_.end(), [](const auto& a, const auto& b) { return a.at.lat < b.at.lat; });
  return out;
}

std::size_t value_column::bytes() const {
  auto all = texts_.size() + (text_ends_.size() + row_ends_.size() + rows_.size()) * sizeof(std::uint32_t) + numbers_.bytes() + times_.bytes() +
             places_.size() * sizeof(place) + with_values_.size() * sizeof(std::uint64_t);
  for (const auto& [value, rows] : frequent_) all += rows.bytes();
  return all;
}

std::string_view value_column::text(std::uint32_t value) const {
  const std::size_t begin = value == 0 ? 1 : text_ends_[value - 1] + 1;
  return std::string_view(texts_).substr(begin, text_ends_[value] - begin);
}

void value_column::select(std::uint32_t value, row_collector& out) const {
  const auto first = value == 0 ? 0 : row_ends_[value - 1];
  if (first == row_ends_[value]) return out.add(frequent_.at(value));
  out.add(std::span(rows_).subspan(first, row_ends_[value] - first));
}

void value_column::select_text(std::string_view wanted, row_collector& out, bool as_prefix) const {
  const auto value_of = [this](const std::uint32_t& end) { return static_cast<std::uint32_t>(&end - text_ends_.data()); };
  auto at = std::partition_point(text_ends_.begin(), text_ends_.end(), [&](const std::uint32_t& end) { return text(value_of(end)) < wanted; });
  const auto matches = [&](std::string_view value) { return as_prefix ? value.starts_with(wanted) : value == wanted; };
  for (; at != text_ends_.end() && matches(text(value_of(*at))); ++at) select(value_of(*at), out);
}

bool value_column::select_words(const has_words& test, row_collector& out) const {
  if (test.how == has_words::mode::except) {
    for (std::uint32_t value = 0; value < values(); ++value) {
      if (value % rows_between_checks == 0) work_limit::check();
      if (!std::binary_search(test.words.begin(), test.words.end(), text(value))) select(value, out);
    }
    return true;
  }
  const bool prefixes = test.tokens.matches_prefixes();
  const bool one_will_do = test.how == has_words::mode::any || test.words.size() <= 1;
  row_collector found(out.universe());
  for (const auto& word : test.words) {
    work_limit::check();
    if (one_will_do || &word == &test.words.front()) {
      select_text(word, found, prefixes);
      continue;
    }
    row_collector with_word(out.universe());
    select_text(word, with_word, prefixes);
    found.retain(std::move(with_word));
  }
  out.add(found);
  return one_will_do || (test.how == has_words::mode::every && (test.across_values || !several_strings_));
}

template <class Area>
bool value_column::select_by(const is_within<Area>& test, row_collector& out) const {
  const latitudes band = test.area.band();
  auto at = std::partition_point(places_.begin(), places_.end(), [&](const place& p) { return p.at.lat < band.south; });
  for (std::uint32_t asked = 0; at != places_.end() && at->at.lat <= band.north; ++at) {
    if (asked++ % places_between_checks == 0) work_limit::check();
    if (test.area.contains(at->at)) select(at->value, out);
  }
  return true;
}

template <class Test>
bool value_column::select_by(const Test& test, row_collector& out) const {
  thread_local json_parser parser;
  const auto all = parser.parse_padded(std::string_view(texts_).substr(0, texts_.size() - json_parser::padding));
  if (!all) return false;
  std::uint32_t value = 0;
  for (const auto item : all->as_array()) {
    if (value % rows_between_checks == 0) work_limit::check();
    if (test.holds(json_value(item))) select(value, out);
    ++value;
  }
  return true;
}

bool value_column::is_looked_up(const predicate& test) {
  return std::visit([]<class T>(const T&) { return std::is_same_v<T, is_one_of> || requires { &T::range; } || requires { &T::area; }; }, test);
}

bool value_column::select(const predicate& test, row_collector& out) const {
  return std::visit([&](const auto& one) { return select_by(one, out); }, test);
}

}  // namespace waggle
