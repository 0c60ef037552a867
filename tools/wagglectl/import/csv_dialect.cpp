#include "tools/wagglectl/import/csv_dialect.hpp"

#include <algorithm>
#include <map>
#include <optional>
#include <set>
#include <tuple>

#include "base/names.hpp"
#include "tools/wagglectl/import/field_roles.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::size_t trial_rows_max = 50;

struct trial_row {
  std::uint64_t line = 0;
  std::size_t begin = 0, end = 0;  ///< offsets in the sample
  std::uint64_t end_lines = 0;
  std::size_t width = 0;
  std::size_t filled = 0;  ///< cells that are not blank
  std::size_t roles = 0;   ///< cells that name a role
  bool has_data = false;   ///< a cell is a vector or a fraction, which no header has
  bool has_null = false;   ///< PostgreSQL's
  bool all_quoted = true;
  bool padded = true;  ///< a blank follows each separator
};

/// The first rows of a sample, read with one syntax.
struct trial {
  csv_syntax syntax;
  std::vector<trial_row> rows;  ///< without blank and broken ones
  std::size_t broken = 0;
  std::string first_error;                  ///< if the very first row is broken
  std::size_t width = 0;                    ///< the most common one
  std::size_t agreeing = 0;                 ///< rows of that width
  std::optional<std::size_t> named_header;  ///< a row that names a role, with only titles above it

  auto rank() const {
    const std::size_t named_width = named_header ? rows[*named_header].filled : 0;
    return std::tuple(named_width > 1, named_width == 1, width > 1, agreeing * 10 / (rows.size() + broken + 1));
  }
};

bool is_data_cell(std::string_view cell) {
  std::vector<float> vector;
  if (parse_component(cell)) return cell.find_first_of(".,") != cell.npos;
  return cell.find_first_of("[({") == 0 && parse_vector_text(cell, vector) && vector.size() > 1;
}

void find_header(trial& t) {
  std::map<std::size_t, std::size_t> widths;
  for (const auto& row : t.rows) ++widths[row.width];
  for (const auto& [width, count] : widths)
    if (count >= t.agreeing) std::tie(t.width, t.agreeing) = std::pair(width, count);
  for (std::size_t i = 0; i < t.rows.size() && !t.named_header; ++i) {
    const auto& row = t.rows[i];
    if (row.roles > 0 && !row.has_data && (row.filled > 1 || row.width == t.width)) t.named_header = i;
    if (row.filled == t.width && row.width == t.width) break;
  }
  // One column, whose texts have commas.
  if (!t.named_header && !t.rows.empty() && t.rows[0].roles == 1 && t.rows[0].width == 1) t.named_header = 0;
}

trial run_trial(std::string_view sample, std::size_t start, std::uint64_t lines, csv_syntax syntax,
                const reader_options& options) {
  trial t;
  t.syntax = syntax;
  memory_source source(sample.substr(start));
  buffered_input in(source, 4096);
  csv_rows rows(in, syntax, lines);
  while (t.rows.size() + t.broken < trial_rows_max) {
    const std::size_t begin = start + in.offset();
    const auto status = rows.next();
    if (status == csv_rows::status::end) break;
    if (status != csv_rows::status::row) {
      if (t.broken++ == 0 && t.rows.empty()) t.first_error = rows.reason();
      continue;
    }
    if (rows.blank()) continue;
    trial_row row{rows.line(), begin, start + in.offset(), lines, rows.size()};
    row.padded = rows.size() > 1;
    for (std::size_t i = 0; i < rows.size(); ++i) {
      const auto cell = trimmed(rows.text(i));
      if (cell.empty()) continue;
      ++row.filled;
      // Until the syntax is known to be padded, a quote behind a blank is part of the cell.
      const bool enclosed = cell.size() > 2 && cell.front() == '"' && cell.back() == '"';
      if (names_a_role(enclosed ? cell.substr(1, cell.size() - 2) : cell, options)) ++row.roles;
      row.has_data = row.has_data || is_data_cell(cell);
      row.has_null = row.has_null || cell == "\\N";
      row.all_quoted = row.all_quoted && rows.quoted(i);
      row.padded = row.padded && (i == 0 || rows.text(i).starts_with(' '));
    }
    t.rows.push_back(row);
  }
  find_header(t);
  return t;
}

trial best_trial(std::string_view sample, std::size_t start, std::uint64_t lines, const reader_options& options,
                 char delimiter) {
  const bool quotes = !options.postgres_text && !options.no_quotes;
  trial best = run_trial(sample, start, lines, {delimiter != 0 ? delimiter : ',', quotes}, options);
  // The later one wins a tie, because decimal commas and vectors are full of commas.
  for (const char candidate : std::string_view(delimiter != 0 ? "" : "|;\t")) {
    auto t = run_trial(sample, start, lines, {candidate, quotes}, options);
    const std::size_t columns = t.named_header ? t.rows[*t.named_header].width : t.width;
    if (columns > 1 && t.rank() >= best.rank()) best = std::move(t);
  }
  csv_syntax syntax = best.syntax;
  const auto& rows = best.rows;
  syntax.padded = !rows.empty() && rows[best.named_header.value_or(0)].padded;
  if (syntax.delimiter == '\t') {
    const auto plain = run_trial(sample, start, lines, {'\t', false}, options);
    const bool nulls = std::any_of(plain.rows.begin(), plain.rows.end(), [](const auto& row) { return row.has_null; });
    syntax.escapes = options.postgres_text || nulls;
    // Many programs write tab-separated text without any quoting.
    if (syntax.escapes || (best.broken > 0 && plain.agreeing == plain.rows.size())) syntax.quotes = false;
  } else {
    syntax.escapes = options.postgres_text;
  }
  return run_trial(sample, start, lines, syntax, options);
}

std::vector<std::string> cells_of(std::string_view row, csv_syntax syntax) {
  memory_source source(row);
  buffered_input in(source, 4096);
  std::uint64_t lines = 0;
  csv_rows rows(in, syntax, lines);
  std::vector<std::string> cells;
  if (rows.next() != csv_rows::status::row) return cells;
  cells.reserve(rows.size());
  for (std::size_t i = 0; i < rows.size(); ++i) cells.emplace_back(trimmed(rows.text(i)));
  return cells;
}

/// A name that ends with `*` stands for the columns that the others leave: `v*` for `v0`, `v1` and so on.
result<std::vector<std::string>> expand_columns(const std::vector<std::string>& given, std::size_t width) {
  std::vector<std::string> names;
  for (const auto& name : given) {
    if (!name.ends_with('*') || width == 0) names.push_back(name);
    for (std::size_t i = 0; name.ends_with('*') && i + given.size() <= width; ++i)
      names.push_back(name.substr(0, name.size() - 1) + std::to_string(i));
  }
  if (names.size() == width || width == 0) return names;
  return failure(ec::validation_error, "--columns names " + std::to_string(names.size()) +
                                           " columns, but the rows have " + std::to_string(width) +
                                           "; if the separator is another, give --delimiter");
}

result<void> check_names(const std::vector<std::string>& names, bool may_repeat) {
  std::set<std::string_view> seen;
  for (const auto& name : names) {
    if (!is_utf8(name)) return failure(ec::parse_error, "The header is not UTF-8; name its encoding with --encoding");
    if (!name.empty() && !may_repeat && !seen.insert(name).second)
      return failure(ec::parse_error, "Two columns have the name " + in_quotes(name) +
                                          "; rename one, or replace the header with --skip-rows 1 and --columns");
  }
  return {};
}

/// Without a row that names a role, the header is the first that is about as full as the table is wide.
std::size_t header_index(const trial& t) {
  if (t.named_header) return *t.named_header;
  for (std::size_t i = 0; i < t.rows.size(); ++i)
    if (t.rows[i].width == t.width && t.rows[i].filled > t.width / 2) return i;
  return 0;
}

}  // namespace

bool csv_dialect::fits_header(const csv_rows& row) const {
  for (std::size_t i = names.size(); i < row.size(); ++i)
    if (!trimmed(row.text(i)).empty()) return false;
  return row.size() >= named_width;
}

bool csv_dialect::repeats_header(const csv_rows& row) const {
  for (std::size_t i = 0; i < named_width; ++i)
    if (trimmed(without_bom(row.text(i))) != names[i]) return false;
  return named_width > 1;
}

result<csv_dialect> detect_dialect(std::string_view sample, const reader_options& options) {
  std::size_t start = sample.size() - without_bom(sample).size();
  std::uint64_t lines = 0;
  const auto skip_line = [&] {
    start = std::min(sample.find('\n', start), sample.size() - 1) + 1;
    ++lines;
  };
  char delimiter = options.delimiter;
  // Excel reads the separator from such a line.
  if (const auto first = sample.substr(start, sample.find('\n') - start);
      first.starts_with("sep=") && first.size() > 4 && trimmed(first.substr(5)).empty()) {
    if (delimiter == 0) delimiter = first[4];
    skip_line();
  }
  while (start < sample.size() && lines < options.skip_rows.value_or(0)) skip_line();
  if (lines < options.skip_rows.value_or(0))
    return failure(ec::validation_error, "--skip-rows reaches beyond the source, or beyond its first 4 MiB");
  const trial t = best_trial(sample, start, lines, options, delimiter);
  csv_dialect dialect{t.syntax, {}, start, lines};
  std::size_t first_data_row = 0;
  if (!options.columns.empty()) {
    auto names = expand_columns(options.columns, t.width);
    if (!names) return names.error();
    dialect.names = std::move(*names);
  } else {
    if (!t.first_error.empty() && !t.named_header)
      return failure(ec::parse_error, "The CSV header row cannot be read: " + t.first_error);
    if (t.rows.empty()) return failure(ec::parse_error, "The CSV file is empty; it needs a header row");
    const std::size_t index = options.skip_rows ? 0 : header_index(t);
    const auto& header = t.rows[index];
    if (header.has_data && header.roles == 0)
      return failure(ec::validation_error, "The header is missing: line " + std::to_string(header.line) +
                                               " holds data; name its " + std::to_string(header.width) +
                                               " columns with --columns" +
                                               (options.is_role_name ? "" : ", such as id,text,vector or id,v*"));
    dialect.names = cells_of(sample.substr(header.begin, header.end - header.begin), t.syntax);
    dialect.data_offset = header.end;
    dialect.data_lines = header.end_lines;
    if (index > 0 || !t.first_error.empty()) dialect.title_lines = header.line - 1;
    first_data_row = index + 1;
  }
  if (auto usable = check_names(dialect.names, options.repeated_names); !usable) return usable.error();
  for (std::size_t i = 0; i < dialect.names.size(); ++i)
    if (!dialect.names[i].empty()) dialect.named_width = i + 1;
  dialect.all_quoted = std::all_of(t.rows.begin() + static_cast<std::ptrdiff_t>(first_data_row), t.rows.end(),
                                   [](const trial_row& row) { return row.all_quoted; });
  return dialect;
}

bool looks_like_table(std::string_view text) {
  if (text.starts_with("sep=")) return true;
  if (text.find('\0') != text.npos) return false;
  const trial t = best_trial(text, 0, 0, {}, 0);
  if (t.width < 2) return false;
  if (t.named_header && t.rows[*t.named_header].width == t.width) return true;
  const auto data = std::count_if(t.rows.begin(), t.rows.end(), [](const trial_row& row) { return row.has_data; });
  const bool regular = t.agreeing + 1 >= t.rows.size() && t.agreeing > 1;
  return regular &&
         (2 * static_cast<std::size_t>(data) >= t.rows.size() || (t.syntax.delimiter == '\t' && t.rows[0].filled > 1));
}

}  // namespace waggle::ctl
