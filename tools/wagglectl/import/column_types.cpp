#include "tools/wagglectl/import/column_types.hpp"

#include <algorithm>

#include "tools/wagglectl/import/date_notations.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
/// With `short_forms` also PostgreSQL's t and f, yes and no, and 1 and 0.
std::optional<bool> parse_boolean(std::string_view cell, bool short_forms) {
  cell = trimmed(cell);
  if (cell.size() > 5) return std::nullopt;
  const std::string word = lower_ascii(cell);
  if (word == "true" || (short_forms && (word == "t" || word == "yes" || word == "1"))) return true;
  if (word == "false" || (short_forms && (word == "f" || word == "no" || word == "0"))) return false;
  return std::nullopt;
}

/// The decimal mark with which every value of the column is a number; 0 if there is none.
result<char> column_mark(const std::string& name, const column_evidence& seen, char file_mark, char delimiter,
                         char given_mark, std::vector<std::string>& notes) {
  const bool point = seen.point.numbers == seen.values;
  const bool comma = seen.comma.numbers == seen.values;
  if (given_mark != 0) return (given_mark == '.' ? point : comma) ? given_mark : '\0';
  if (delimiter == ',' && comma && seen.has_comma) {
    // In quotes, "1,5" and "1,234" may as well be lists.
    notes.push_back(in_quotes(name) + " is text; if it holds numbers, add --decimal comma or --decimal point");
    return '\0';
  }
  // Points alone, as in 192.168.100.200, do not prove that they group thousands.
  if (!point) return comma && delimiter != ',' && (seen.has_comma || file_mark == ',') ? ',' : '\0';
  if (!comma || seen.ambiguous.empty() || delimiter == ',') return '.';
  if (file_mark != 0) return file_mark;
  if (delimiter != ';' && !seen.has_comma) return '.';
  return failure(ec::validation_error, in_quotes(seen.ambiguous) + " in the column " + in_quotes(name) +
                                           " can be a fraction or thousands; add --decimal comma or --decimal point");
}
}  // namespace

void column_evidence::see(std::string_view cell, bool is_quoted, std::uint64_t line, const csv_dialect& dialect) {
  constexpr std::size_t kept_bytes = 80;
  if (marks_missing_value(cell)) {
    if (missing_marker.empty()) missing_marker = trimmed(cell);
    return;
  }
  ++values;
  if (is_quoted && !dialect.all_quoted && cell.find(dialect.syntax.delimiter) == cell.npos) ++quoted;
  const auto with_point = to_json_number(cell, '.');
  const auto with_comma = to_json_number(cell, ',');
  const auto count = [](notation& in, const std::optional<std::string>& number) {
    if (number) ++in.numbers;
    if (number && as_whole_number(*number)) ++in.whole;
  };
  count(point, with_point);
  count(comma, with_comma);
  if (with_point || with_comma) {
    if (code_like.empty() && cell.find('E') != cell.npos && cell.find_first_of("+-.,") == cell.npos)
      code_like = trimmed(cell);
    has_comma = has_comma || cell.find(',') != cell.npos;
    if (with_point && with_comma && with_point != with_comma && ambiguous.empty()) ambiguous = trimmed(cell);
  } else if (parse_boolean(cell, dialect.syntax.escapes && cell.size() == 1).has_value()) {
    ++booleans;
  } else if (other_line == 0) {
    other = cell.substr(0, kept_bytes);
    other_line = line;
  }
}

char column_evidence::proven_mark() const {
  if (point.numbers == values && comma.numbers < values) return '.';
  return comma.numbers == values && point.numbers < values && has_comma ? ',' : '\0';
}

result<column_format> choose_column_format(const std::string& name, const column_evidence& evidence, char file_mark,
                                           const csv_dialect& dialect, const reader_options& options,
                                           std::vector<std::string>& notes) {
  column_format format;
  if (const auto given = options.column_types.find(name); given != options.column_types.end()) {
    format = {given->second, options.decimal_mark, true};
    if (format.decimal_mark == 0)
      format.decimal_mark = evidence.comma.numbers > evidence.point.numbers ? ',' : file_mark;
    if (format.decimal_mark == 0) format.decimal_mark = '.';
  } else if (evidence.values == 0 || evidence.quoted > 0) {
    return format;
  } else if (evidence.booleans == evidence.values) {
    format.type = column_type::boolean;
  } else {
    const auto mark = column_mark(name, evidence, file_mark, dialect.syntax.delimiter, options.decimal_mark, notes);
    if (!mark) return mark.error();
    if (*mark != 0) {
      const auto& notation = *mark == '.' ? evidence.point : evidence.comma;
      format = {notation.whole == evidence.values ? column_type::integer : column_type::number, *mark};
      if (!evidence.code_like.empty())
        notes.push_back(in_quotes(evidence.code_like) + " in " + in_quotes(name) +
                        " is read as a number; if it is a code, add --column-type " + name + "=text");
    } else if (evidence.other_line != 0 &&
               2 * std::max(evidence.point.numbers, evidence.comma.numbers) >= evidence.values) {
      notes.push_back(in_quotes(name) + " is text, because line " + std::to_string(evidence.other_line) + " has " +
                      in_quotes(evidence.other) + "; --column-type " + name + "=number rejects such lines instead");
    }
  }
  if (format.type != column_type::text && !evidence.missing_marker.empty())
    notes.push_back(in_quotes(evidence.missing_marker) + " in " + in_quotes(name) + " counts as an empty cell");
  return format;
}

std::string_view column_type_name(column_type type) {
  switch (type) {
    case column_type::integer: return "integer";
    case column_type::number: return "number";
    case column_type::boolean: return "boolean";
    case column_type::json: return "json";
    case column_type::date: return "date";
    case column_type::text: break;
  }
  return "text";
}

std::string without_currency(std::string_view cell, std::string_view sign) {
  const auto at = sign.empty() ? cell.npos : cell.find(sign);
  if (at == cell.npos) return std::string(cell);
  auto before = trimmed(cell.substr(0, at)), behind = trimmed(cell.substr(at + sign.size()));
  for (const std::string_view space : {"\u00a0", "\u202f"}) {
    if (before.ends_with(space)) before.remove_suffix(space.size());
    if (behind.starts_with(space)) behind.remove_prefix(space.size());
  }
  const bool at_an_end = before.empty() || before == "-" || before == "\u2212" || behind.empty();
  return at_an_end ? std::string(before).append(behind) : std::string(cell);
}

std::optional<std::string> typed_cell(std::string_view cell, const column_format& format) {
  if (format.type == column_type::date) {
    const auto date = to_iso_date(cell, format.order, format.short_years);
    return date ? std::optional('"' + *date + '"') : std::nullopt;
  }
  if (format.type == column_type::boolean) {
    const auto value = parse_boolean(cell, format.given || cell == "t" || cell == "f");
    if (!value) return std::nullopt;
    return *value ? "true" : "false";
  }
  auto number = to_json_number(without_currency(cell, format.currency), format.decimal_mark);
  if (!number || format.type == column_type::number) return number;
  if (const auto whole = as_whole_number(*number)) return std::string(*whole);
  if (format.given) return std::nullopt;
  return number;
}

}  // namespace waggle::ctl
