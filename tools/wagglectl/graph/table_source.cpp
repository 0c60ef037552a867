// Nodes and relationships from delimited text.
#include <algorithm>
#include <charconv>
#include <set>
#include <utility>

#include "base/names.hpp"
#include "tools/wagglectl/graph/graph_source.hpp"
#include "tools/wagglectl/import/column_types.hpp"
#include "tools/wagglectl/import/record_reader.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {

/// Cypher tells 2.0 from 2, and has signed integers, so the graph needs more evidence than a payload.
struct number_evidence {
  column_evidence column;
  bool point = false, comma = false, exponent = false;
  std::string inexact;    ///< the first integer that a float would change
  std::string too_large;  ///< the first integer beyond 63 bits

  void see(const csv_rows& row, std::size_t i, const csv_dialect& dialect) {
    constexpr std::int64_t exact_max = std::int64_t{1} << 53;
    constexpr std::size_t exact_digits = 15;
    const auto cell = row.text(i);
    column.see(cell, row.quoted(i), row.line(), dialect);
    if (column.other_line != 0 || marks_missing_value(cell)) return;
    point = point || cell.find('.') != std::string_view::npos;
    comma = comma || cell.find(',') != std::string_view::npos;
    exponent = exponent || cell.find_first_of("eE") != std::string_view::npos;
    if (cell.size() <= exact_digits) return;
    for (const char mark : {'.', ','}) {
      const auto number = to_json_number(cell, mark);
      if (!number || number->find_first_of(".eE") != std::string::npos) continue;
      std::int64_t whole = 0;
      const bool fits = std::from_chars(number->data(), number->data() + number->size(), whole).ec == std::errc();
      if (!fits && too_large.empty()) too_large = cell;
      if ((whole > exact_max || whole < -exact_max) && inexact.empty()) inexact = cell;
    }
  }
};

/// Finds lists as JSON and Python write them, such as embeddings.
struct list_evidence {
  std::uint64_t bracketed = 0;
  std::uint64_t of_numbers = 0;
  bool has_float = false;
  bool has_inexact_integer = false;

  void see(std::string_view cell, json_parser& parser) {
    constexpr std::int64_t exact_max = std::int64_t{1} << 53;
    if (!cell.starts_with('[') || !cell.ends_with(']')) return;
    ++bracketed;
    const auto list = parser.parse(cell);
    if (!list) return;
    for (const auto element : list->as_array()) {
      const json_value item(element);
      std::int64_t whole = 0;
      if (!item.is_number() || (item.is_integer() && !item.get_int64(whole))) return;
      has_float = has_float || !item.is_integer();
      has_inexact_integer = has_inexact_integer || whole > exact_max || whole < -exact_max;
    }
    ++of_numbers;
  }
};

class table_source final : public graph_source {
 public:
  table_source(source_argument argument, std::vector<graph_file> files, source_settings& settings, source_format format)
      : graph_source(std::move(argument), std::move(files), settings), reading_(reading_options()) {
    reading_.postgres_text = format == source_format::postgres;
    if (reading_.delimiter == 0 && (format == source_format::tsv || reading_.postgres_text)) reading_.delimiter = '\t';
  }

  result<void> open() override {
    if (auto detected = detect(); !detected) return detected;
    auto header = read_header(dialect_.names, true, argument_, settings_.options, settings_.types);
    if (!header) return header.error();
    header_ = std::move(*header);
    // A header that is missing shows in names that are numbers.
    const auto is_number = [](const std::string& name) { return is_json_number(name); };
    if (reading_.columns.empty() && !header_.find(field_role::id) && header_.kind == entity_kind::node &&
        std::ranges::any_of(dialect_.names, is_number))
      return failure(ec::validation_error,
                     "the header " + name_list(dialect_.names) +
                         " seems to be data; name the columns with --columns, or give --id-field");
    note_names(header_);
    if (auto typed = detect_types(); !typed) return typed;
    for (const auto& field : header_.fields)
      if (field.type.is_temporal() && !field.property.empty()) temporal_[field.property] = field.type;
    if (dialect_.title_lines > 0)
      notes_.push_back("the header is line " + std::to_string(dialect_.title_lines + 1) +
                       ", and the lines above it are left out; --skip-rows chooses another");
    describe(header_, true);
    return {};
  }

 private:
  result<void> detect() {
    const auto stream = stream_of(files_.front(), "csv");
    if (!stream) return stream.error();
    bool whole = false;
    auto sample = sample_of((*stream)->input(), whole);
    if (!sample) return sample.error();
    if (!whole) *sample = sample->substr(0, sample->rfind('\n') + 1);
    auto dialect = detect_dialect(*sample, reading_);
    if (!dialect) return dialect.error();
    dialect_ = std::move(*dialect);
    const char delimiter = dialect_.syntax.delimiter;
    const auto encoding = (*stream)->encoding();
    layout_.emplace_back("format", "csv, separated by " + (delimiter == '\t' ? "tabs" : in_quotes({&delimiter, 1})) +
                                       (encoding.empty() ? "" : ", " + encoding));
    return {};
  }

  /// Calls `use(row, problem)` for each row that is not blank, until it returns false.
  template <class Use>
  result<bool> for_each_row(const graph_file& file, Use&& use) {
    const auto stream = stream_of(file, "csv");
    if (!stream) return stream.error();
    auto& in = (*stream)->input();
    const bool has_header = &file == &files_.front();
    const auto head = in.peek(3);
    if (!head) return head.error();
    if (const auto there = in.skip_to(has_header ? dialect_.data_offset : head->size() - without_bom(*head).size());
        !there)
      return there.error();
    std::uint64_t lines = has_header ? dialect_.data_lines : 0;
    csv_rows row(in, dialect_.syntax, lines);
    for (auto status = row.next(); status != csv_rows::status::end; status = row.next()) {
      if (status == csv_rows::status::failed)
        return failure(ec::parse_error, "line " + std::to_string(row.line()) + " is damaged: " + row.reason());
      std::string problem;
      if (status == csv_rows::status::bad)
        problem = row.reason();
      else if (row.blank() || (row.size() == 1 && dialect_.named_width > 1 && row.text(0) == "```"))
        continue;
      else if (!dialect_.fits_header(row))
        problem =
            "it has " + std::to_string(row.size()) + " cells, the header has " + std::to_string(dialect_.names.size());
      if (!use(row, problem)) return false;
    }
    return true;
  }

  result<void> detect_types() {
    auto& fields = header_.fields;
    const auto undeclared = [](const graph_field& f) {
      return !f.property.empty() && f.type.kind == value_kind::undeclared;
    };
    if (std::ranges::none_of(fields, undeclared)) return {};
    std::vector<number_evidence> evidence(fields.size());
    std::vector<list_evidence> lists(fields.size());
    json_parser parser;
    bool numbers_rows = fields[0].name.empty();
    std::uint64_t rows = 0;
    std::uint64_t first_number = 0;
    for (const auto& file : files_) {
      const auto read = for_each_row(file, [&](const csv_rows& row, const std::string& problem) {
        if (!problem.empty() || dialect_.repeats_header(row)) return true;
        if (rows == 0 && row.text(0) == "1") first_number = 1;
        numbers_rows = numbers_rows && row.text(0) == std::to_string(first_number + rows++);
        for (std::size_t i = 0; i < std::min(row.size(), fields.size()); ++i) {
          if (!undeclared(fields[i])) continue;
          evidence[i].see(row, i, dialect_);
          lists[i].see(row.text(i), parser);
        }
        return true;
      });
      if (!read) return read.error();
    }
    if (numbers_rows && fields[0].role == field_role::none && undeclared(fields[0])) {
      fields[0].property.clear();
      notes_.emplace_back(
          "the first column has no name and only numbers the rows; it is left out unless you add --id-field column_1");
    }
    std::set<char> marks;
    for (const auto& seen : evidence)
      if (seen.column.proven_mark() != 0) marks.insert(seen.column.proven_mark());
    for (std::size_t i = 0; i < fields.size(); ++i) {
      if (fields[i].name.empty() && evidence[i].column.values == 0 && evidence[i].column.missing_marker.empty() &&
          undeclared(fields[i]))
        fields[i].property.clear();
      if (!undeclared(fields[i]) || choose_list_type(fields[i], lists[i], evidence[i].column.values)) continue;
      if (auto chosen = choose_type(fields[i], evidence[i], marks.size() == 1 ? *marks.begin() : '\0'); !chosen)
        return chosen;
    }
    return {};
  }

  bool choose_list_type(graph_field& field, const list_evidence& seen, std::uint64_t values) {
    if (seen.bracketed == 0 || 2 * seen.bracketed < values) return false;
    if (seen.of_numbers == values && !(seen.has_float && seen.has_inexact_integer)) {
      field.type = {seen.has_float ? value_kind::floating : value_kind::integer, true};
      return true;
    }
    notes_.push_back(in_quotes(field.property) + " is text; if it holds lists, add --column-type '" + field.property +
                     "=float[]' or '" + field.property + "=string[]'");
    return false;
  }

  result<void> choose_type(graph_field& field, number_evidence seen, char file_mark) {
    // Each cell that counts as empty gets a warning with its line instead.
    seen.column.missing_marker.clear();
    const auto format = choose_column_format(field.property, seen.column, file_mark, dialect_, reading_, notes_);
    if (!format) return format.error();
    field.type = {format->type == column_type::boolean ? value_kind::boolean : value_kind::string};
    if (format->type != column_type::integer && format->type != column_type::number) return {};
    const bool fraction = seen.exponent || (format->decimal_mark == '.' ? seen.point : seen.comma);
    const auto& changed = fraction && seen.too_large.empty() ? seen.inexact : seen.too_large;
    if (changed.empty())
      field.type = {fraction ? value_kind::floating : value_kind::integer, false, format->decimal_mark};
    else
      notes_.push_back(in_quotes(field.property) + " is text, because a number cannot hold " + in_quotes(changed));
    return {};
  }

  result<bool> scan_file(graph_file& file, const record_visitor& visit) override {
    return for_each_row(file, [&](const csv_rows& row, const std::string& problem) {
      begin_record({&file, row.line()}, header_.kind);
      if (!problem.empty()) {
        reject(problem);
      } else if (dialect_.repeats_header(row)) {
        warn("the line repeats the header and is left out");
        return true;
      } else if (&file != &files_.front() && row.line() == 1 && names_a_column_with_role(row)) {
        reject("it is another header than that of " + files_.front().name + "; give the file as a separate argument");
      } else {
        read_row(row);
      }
      return visit(record_);
    });
  }

  bool names_a_column_with_role(const csv_rows& row) const {
    for (std::size_t i = 0; i < row.size(); ++i)
      for (const auto& field : header_.fields)
        if (field.role != field_role::none && field.name == trimmed(row.text(i))) return true;
    return false;
  }

  /// A node may be called Total, but hardly one that has only numbers and lacks the texts of the others.
  bool is_totals_row(const csv_rows& row) const {
    bool named_total = false, has_number = false, lacks_text = false;
    for (std::size_t i = 0; i < std::min(row.size(), header_.fields.size()); ++i) {
      const auto& field = header_.fields[i];
      const auto cell = trimmed(row.text(i));
      if (field.role == field_role::id) {
        named_total = lower_ascii(cell) == "total" || lower_ascii(cell) == "grand total";
      } else if (field.type.kind == value_kind::integer || field.type.kind == value_kind::floating) {
        has_number = has_number || !cell.empty();
      } else {
        if (!cell.empty()) return false;
        lacks_text = true;
      }
    }
    return named_total && has_number && lacks_text;
  }

  void read_row(const csv_rows& row) {
    const auto& fields = header_.fields;
    const std::size_t width = std::min(row.size(), fields.size());
    for (std::size_t i = 0; i < width; ++i) {
      const auto cell = row.text(i);
      if (!is_utf8(cell))
        return reject("its cell " + in_quotes(fields[i].name) +
                      " has bytes that the file's encoding lacks; see --encoding");
      if (dialect_.syntax.delimiter == '\t' && row.quoted(i) &&
          cell.find('\t', cell.find('\n')) != std::string_view::npos)
        warn("a quoted cell has line breaks and tabs, so a stray quote may have joined rows; see --no-quotes");
      set_role(fields[i], trimmed(cell));
    }
    const bool from_apoc = header_.kind == entity_kind::unknown;
    if (from_apoc)
      record_.kind = record_.start.empty() && record_.end.empty() ? entity_kind::node : entity_kind::relationship;
    for (std::size_t i = 0; i < width; ++i) {
      const auto& field = fields[i];
      const auto cell = row.text(i);
      const bool is_text = field.type.kind == value_kind::string || field.type.kind == value_kind::json;
      // APOC quotes the cells of absent properties, too.
      if (field.property.empty() || (cell.empty() && (!row.quoted(i) || from_apoc))) continue;
      if (!is_text && marks_missing_value(cell)) {
        if (!trimmed(cell).empty())
          warn(in_quotes(trimmed(cell)) + " in " + in_quotes(field.property) + " counts as an empty cell");
        continue;
      }
      add_property(field.property, cell, cell_property(cell, field.type, settings_.options.array_delimiter));
    }
    if (is_totals_row(row)) reject("it is a row of totals");
    finish_record(header_);
  }

  reader_options reading_;
  csv_dialect dialect_;
  graph_header header_;
};
}  // namespace

std::unique_ptr<graph_source> make_table_source(source_argument argument, std::vector<graph_file> files,
                                                source_settings& settings, source_format format) {
  return std::make_unique<table_source>(std::move(argument), std::move(files), settings, format);
}

}  // namespace waggle::ctl
