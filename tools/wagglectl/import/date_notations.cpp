#include "tools/wagglectl/import/date_notations.hpp"

#include <algorithm>
#include <array>
#include <chrono>
#include <cstddef>
#include <utility>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::string_view date_digits = "0123456789";

std::string_view take_run_of(std::string_view& text, std::string_view characters) {
  const auto run = text.substr(0, text.find_first_not_of(characters));
  text.remove_prefix(run.size());
  return run;
}

/// -1 unless it has `fewest` to `most` digits.
int value_of(std::string_view digits, std::size_t fewest, std::size_t most) {
  if (digits.size() < fewest || digits.size() > most || digits.find_first_not_of(date_digits) != digits.npos) return -1;
  int number = 0;
  for (const char digit : digits) number = 10 * number + (digit - '0');
  return number;
}

/// From 1; -1 for another word.
int month_called(std::string_view word) {
  constexpr std::array<std::string_view, 12> names{"january",   "february", "march",    "april",
                                                   "may",       "june",     "july",     "august",
                                                   "september", "october",  "november", "december"};
  const auto* found = std::ranges::find_if(names, [word](auto name) { return name.starts_with(word); });
  return word.size() < 3 || found == names.end() ? -1 : static_cast<int>(found - names.begin()) + 1;
}

std::string two_digits(int number) { return (number < 10 ? "0" : "") + std::to_string(number); }

/// "T14:30:00", or "" for no time. The text is in lower case.
std::optional<std::string> iso_time(std::string_view text) {
  if (text.empty()) return "";
  if (take_run_of(text, " ,t").empty()) return std::nullopt;
  int hour = value_of(take_run_of(text, date_digits), 1, 2);
  const auto sixtieths = [&text] {
    const int number = take_run_of(text, ":").size() == 1 ? value_of(take_run_of(text, date_digits), 2, 2) : -1;
    return number < 60 ? number : -1;
  };
  const int minute = sixtieths();
  const int second = text.starts_with(':') ? sixtieths() : 0;
  std::string rest;
  if (text.starts_with('.') && text.find_first_of(date_digits) == 1) {
    text.remove_prefix(1);
    rest.append(".").append(take_run_of(text, date_digits));
  }
  text = trimmed(text);
  if (text == "am" || text == "pm")
    hour = hour < 1 || hour > 12 ? -1 : hour % 12 + (text == "pm" ? 12 : 0);
  else if (text == "z" || text == "utc" || text == "gmt")
    rest += 'Z';
  else if (text.size() >= 3 && text.find_first_of("+-") == 0 && text.find_first_not_of("0123456789:", 1) == text.npos)
    rest += text;
  else if (!text.empty())
    return std::nullopt;
  if (hour < 0 || hour > 23 || minute < 0 || second < 0) return std::nullopt;
  return "T" + two_digits(hour) + ":" + two_digits(minute) + ":" + two_digits(second) + rest;
}

struct date_parts {
  std::array<std::string_view, 3> words;
  std::array<std::string_view, 2> gaps;
};

date_parts take_date_parts(std::string_view& text) {
  date_parts parts;
  for (std::size_t i = 0; i < parts.words.size(); ++i) {
    parts.words[i] = take_run_of(text, date_digits);
    if (parts.words[i].empty()) parts.words[i] = take_run_of(text, "abcdefghijklmnopqrstuvwxyz");
    if (i < parts.gaps.size()) parts.gaps[i] = take_run_of(text, "/.-, ");
  }
  return parts;
}

date_order order_of(const date_parts& parts, date_order given) {
  const auto& [words, gaps] = parts;
  if (month_called(words[0]) > 0) return date_order::mdy;
  const bool year_first = words[0].size() == 4;
  if (month_called(words[1]) > 0) return year_first || given == date_order::ymd ? date_order::ymd : date_order::dmy;
  if (gaps[0] != gaps[1] || (gaps[0] != "/" && gaps[0] != "." && gaps[0] != "-")) return date_order::unknown;
  // 2024.1.5 is rather a version.
  if (year_first && gaps[0] == "." && words[1].size() + words[2].size() < 4) return date_order::unknown;
  return year_first ? date_order::ymd : given;
}
}  // namespace

std::optional<std::string> to_iso_date(std::string_view text, date_order order, bool short_years) {
  constexpr std::size_t bytes_min = 6, bytes_max = 48;
  constexpr int first_year = 1000, last_year = 2999, first_short_year = 69;
  text = trimmed(text);
  if (text.size() < bytes_min || text.size() > bytes_max) return std::nullopt;
  const std::string lower = lower_ascii(text);
  std::string_view rest = lower;
  const auto parts = take_date_parts(rest);
  order = order_of(parts, order);
  if (order == date_order::unknown) return std::nullopt;
  auto [day_word, month_word, year_word] = parts.words;
  if (order == date_order::mdy) std::swap(day_word, month_word);
  if (order == date_order::ymd) std::swap(day_word, year_word);
  int year = value_of(year_word, 4, 4);
  if (const int in_century = value_of(year_word, 2, 2); short_years && in_century >= 0)
    year = in_century + (in_century < first_short_year ? 2000 : 1900);
  const int month = std::max(value_of(month_word, 1, 2), month_called(month_word));
  const int day = value_of(day_word, 1, 2);
  if (year < first_year || year > last_year || month < 1 || day < 1 || !(std::chrono::year(year) / month / day).ok())
    return std::nullopt;
  const auto time = iso_time(rest);
  if (!time) return std::nullopt;
  const std::string date = std::to_string(year) + "-" + two_digits(month) + "-" + two_digits(day);
  const bool is_iso =
      text.starts_with(date) &&
      (time->empty() || (text.substr(date.size() + 1).starts_with(time->substr(1, 5)) && text[date.size()] != ',' &&
                         text.find_first_not_of("0123456789:.+-Z", date.size() + 1) == text.npos));
  return is_iso ? std::string(text) : date + *time;
}

}  // namespace waggle::ctl
