#pragma once
// Intersects a posting list with a list of rows, in time that follows the shorter one. Pure; any thread.
#include <algorithm>
#include <cstdint>
#include <span>

namespace waggle {
namespace detail {

/// The first position from `low` on for which `below` is false, by exponential search around `guess`.
template <class Below>
std::size_t gallop(std::size_t low, std::size_t guess, std::size_t high, const Below& below) {
  if (below(guess)) {
    std::size_t step = 1;
    for (low = guess + 1; guess + step < high && below(guess + step); step *= 2) low = guess + step + 1;
    high = std::min(high, guess + step);
  } else {
    std::size_t step = 1;
    for (high = guess; low + step <= guess && !below(guess - step); step *= 2) high = guess - step;
    if (low + step <= guess) low = guess - step + 1;
  }
  while (low < high) {
    const auto middle = low + (high - low) / 2;
    const bool right = below(middle);
    low = right ? middle + 1 : low;
    high = right ? high : middle;
  }
  return low;
}

/// Calls f(i, j) where few(i) == many(j). Rows tend to be spread evenly, so each search starts at an interpolation.
template <class Few, class Many, class F>
void find_each(std::size_t few_size, const Few& few, std::size_t many_size, const Many& many, const F& f) {
  if (few_size == 0) return;
  const double density = static_cast<double>(many_size) / (static_cast<double>(many(many_size - 1) - many(0)) + 1);
  for (std::size_t i = 0, j = 0; i < few_size; ++i) {
    const auto row = few(i);
    if (many(j) < row) {
      const auto guess = std::min(many_size - 1, j + static_cast<std::size_t>((row - many(j)) * density));
      j = gallop(j, guess, many_size, [&](std::size_t at) { return many(at) < row; });
      if (j == many_size) return;
    }
    if (many(j) == row) f(i, j);
  }
}

}  // namespace detail

/// Calls f(position in `rows`, entry) for the entries whose `row` is listed. Both ascend strictly.
template <class Entry, class F>
void intersect_rows(std::span<const Entry> entries, std::span<const std::uint32_t> rows, const F& f) {
  const auto entry_row = [entries](std::size_t at) { return entries[at].row; };
  const auto listed_row = [rows](std::size_t at) { return rows[at]; };
  if (rows.size() <= entries.size())
    detail::find_each(rows.size(), listed_row, entries.size(), entry_row,
                      [&](std::size_t r, std::size_t e) { f(r, entries[e]); });
  else
    detail::find_each(entries.size(), entry_row, rows.size(), listed_row,
                      [&](std::size_t e, std::size_t r) { f(r, entries[e]); });
}

}  // namespace waggle
