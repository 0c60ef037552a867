#include "tools/wagglectl/import/column_notations.hpp"

#include <algorithm>

#include "tools/wagglectl/import/date_notations.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
std::string_view currency_in(std::string_view cell) {
  for (const std::string_view sign : {"$", "€", "£", "¥", "₹"})
    if (cell.find(sign) != cell.npos) return sign;
  return {};
}

std::uint64_t amounts_in(const notation_evidence& seen) {
  return std::max(seen.amounts.point.numbers, seen.amounts.comma.numbers);
}

void see_date(notation_evidence& seen, std::string_view cell) {
  const auto day_first = to_iso_date(cell, date_order::dmy, false);
  const auto month_first = to_iso_date(cell, date_order::mdy, false);
  if (day_first) ++seen.day_first;
  if (month_first) ++seen.month_first;
  if (!day_first && !month_first) return;
  ++seen.dates;
  if (day_first == cell)
    ++seen.iso_dates;
  else if (seen.first_date.empty())
    seen.first_date = cell;
  if (day_first && month_first && day_first != month_first && seen.ambiguous_date.empty() && cell.find('.') > 2)
    seen.ambiguous_date = cell;
}

/// The order that reads every date of the column; unknown if there is none.
result<date_order> column_order(const std::string& name, const notation_evidence& seen, date_order file_order) {
  if (seen.day_first < seen.dates || seen.month_first < seen.dates) return seen.proven_order();
  if (seen.ambiguous_date.empty()) return date_order::dmy;
  if (file_order != date_order::unknown) return file_order;
  return failure(ec::validation_error, in_quotes(seen.ambiguous_date) + " in the column " + in_quotes(name) +
                                           " can have the day or the month first; add --date-order dmy or --date-order "
                                           "mdy, or keep the text with --column-type " +
                                           name + "=text");
}

result<column_format> choose_date(const std::string& name, const column_format& plain, const notation_evidence& seen,
                                  date_order file_order, const reader_options& options,
                                  std::vector<std::string>& notes) {
  const bool order_given = options.order_of_dates != date_order::unknown;
  const std::string remedy =
      "; --column-type " + name + "=date with --date-order converts the dates, and rejects other lines";
  if (!plain.given && seen.dates + (order_given ? seen.short_dates : 0) < seen.values) {
    notes.push_back(in_quotes(name) + (seen.dates + seen.short_dates == seen.values
                                           ? " is text, because its years have two digits; --date-order makes it dates"
                                           : " is text, because not all of its values are dates" + remedy));
    return plain;
  }
  const auto order = order_given ? options.order_of_dates : column_order(name, seen, file_order);
  if (!order) return order.error();
  if (*order == date_order::unknown) {
    const std::string mixed = "dates in " + in_quotes(name) + " have the day first, and others the month";
    if (plain.given) return failure(ec::validation_error, "Some " + mixed + "; choose with --date-order");
    notes.push_back("some " + mixed + ", so it is text" + remedy);
    return plain;
  }
  if (const auto example = to_iso_date(seen.first_date, *order, true); example && !plain.given)
    notes.push_back(in_quotes(seen.first_date) + " in " + in_quotes(name) + " becomes " + in_quotes(*example) +
                    "; --column-type " + name + "=text keeps the dates as they are");
  return column_format{.type = column_type::date, .given = plain.given, .order = *order, .short_years = order_given};
}
}  // namespace

void notation_evidence::see(std::string_view cell, std::uint64_t line, const csv_dialect& dialect,
                            lenient_json_parser& parser) {
  constexpr std::size_t amount_bytes_max = 40;
  if (marks_missing_value(cell)) return;
  cell = trimmed(cell);
  ++values;
  if (cell.starts_with('[') || cell.starts_with('{')) {
    if (const auto value = parser.parse(cell)) ++(value->is_array() ? lists : objects);
    return;
  }
  if (const auto sign = cell.size() <= amount_bytes_max ? currency_in(cell) : std::string_view(); !sign.empty()) {
    if (currency.empty()) currency = sign;
    amounts.see(without_currency(cell, currency), false, line, dialect);
    return;
  }
  const std::uint64_t dates_before = dates;
  see_date(*this, cell);
  // With points or hyphens and fewer digits, it is rather a version or a code.
  if (dates == dates_before && (cell.size() >= 8 || cell.find('/') != cell.npos) &&
      (to_iso_date(cell, date_order::dmy, true) || to_iso_date(cell, date_order::mdy, true) ||
       to_iso_date(cell, date_order::ymd, true)))
    ++short_dates;
}

bool notation_evidence::undecided() const {
  return values > 0 &&
         ((dates + short_dates == values && iso_dates < values) || lists == values || amounts_in(*this) == values);
}

date_order notation_evidence::proven_order() const {
  if (day_first == month_first || std::max(day_first, month_first) < dates) return date_order::unknown;
  return day_first == dates ? date_order::dmy : date_order::mdy;
}

result<column_format> choose_notation(const std::string& name, const column_format& plain,
                                      const notation_evidence& seen, file_notations file, const csv_dialect& dialect,
                                      const reader_options& options, std::vector<std::string>& notes) {
  const bool open = plain.type == column_type::text && !plain.given && seen.values > 0;
  const auto most = [&seen](std::uint64_t count) { return 2 * count >= seen.values; };
  const std::uint64_t dates = seen.dates + seen.short_dates;
  if (plain.type == column_type::date || (open && most(dates) && dates > seen.iso_dates))
    return choose_date(name, plain, seen, file.order, options, notes);
  const bool given_number = plain.given && (plain.type == column_type::number || plain.type == column_type::integer);
  if (amounts_in(seen) > 0 && (given_number || (open && amounts_in(seen) == seen.values))) {
    auto format = choose_column_format(name, seen.amounts, file.decimal_mark, dialect, options, notes);
    if (!format || format->type == column_type::text) return format;
    format->currency = seen.currency;
    notes.push_back(in_quotes(name) + " has numbers, without their " + in_quotes(seen.currency) + "; --column-type " +
                    name + "=text keeps it");
    return format;
  }
  if (!open) return plain;
  if (seen.lists == seen.values) {
    notes.push_back(in_quotes(name) + " has lists; --column-type " + name + "=text keeps them as text");
    return column_format{column_type::json};
  }
  if (most(seen.lists + seen.objects))
    notes.push_back(in_quotes(name) + " is text; --column-type " + name + "=json lets filters look into its values");
  else if (amounts_in(seen) > 0 && most(seen.amounts.values))
    notes.push_back(in_quotes(name) + " is text, because not all of its values are amounts in " +
                    in_quotes(seen.currency) + "; --column-type " + name + "=number rejects other lines instead");
  return plain;
}

}  // namespace waggle::ctl
