#include "tools/wagglectl/import/csv_reader.hpp"

#include <algorithm>
#include <set>
#include <unordered_map>

#include "base/names.hpp"
#include "base/text_out.hpp"
#include "tools/wagglectl/import/path_survey.hpp"
#include "tools/wagglectl/import/payload_builder.hpp"
#include "tools/wagglectl/import/text_values.hpp"
#include "tools/wagglectl/import/vector_notations.hpp"

namespace waggle::ctl {

result<void> csv_reader::open() {
  bool whole = false;
  auto sample = peek_sample(whole);
  if (!sample) return sample.error();
  if (!whole) *sample = sample->substr(0, sample->rfind('\n') + 1);
  auto dialect = detect_dialect(*sample, options_);
  if (!dialect) return dialect.error();
  dialect_ = std::move(*dialect);
  name_columns();
  path_survey paths;
  if (auto assigned = assign_roles(survey(sample->substr(dialect_.data_offset), paths), paths); !assigned) return assigned;
  std::unique_ptr<byte_source> ahead = std::make_unique<memory_source>(*sample);
  if (!whole && options_.reopen) {
    auto again = options_.reopen();
    if (!again) return again.error();
    ahead = std::move(*again);
  }
  if (auto typed = assign_types(gather_evidence(*ahead, dialect_.data_offset)); !typed) return typed;
  in_.consume(dialect_.data_offset);
  consumed_ = dialect_.data_lines;
  rows_.emplace(in_, dialect_.syntax, consumed_);
  return {};
}

void csv_reader::name_columns() {
  const std::set<std::string_view> taken(dialect_.names.begin(), dialect_.names.end());
  for (std::size_t i = 0; i < dialect_.names.size(); ++i) {
    std::string name = dialect_.names[i];
    if (name.empty()) {
      // The suffix keeps these from looking like the components of a vector.
      name = i == 0 ? "index" : "column_" + std::to_string(i + 1) + "_unnamed";
      while (taken.contains(name)) name += '_';
    }
    columns_.push_back({std::move(name)});
  }
}

field_survey csv_reader::survey(std::string_view data, path_survey& paths) {
  field_survey fields;
  std::vector<field_profile*> profiles;
  for (const auto& one : columns_) profiles.push_back(&fields.at(one.name));
  memory_source source(data);
  buffered_input in(source, 4096);
  std::uint64_t lines = 0;
  csv_rows row(in, dialect_.syntax, lines);
  for (std::size_t records = 0; records < sample_records_max;) {
    const auto status = row.next();
    if (status == csv_rows::status::end) break;
    if (status != csv_rows::status::row || row.blank() || !dialect_.fits_header(row) || dialect_.repeats_header(row)) continue;
    ++records;
    for (std::size_t i = 0; i < std::min(row.size(), columns_.size()); ++i) {
      profiles[i]->see_cell(row.text(i));
      paths.see_cell(columns_[i].name, row.text(i));
    }
  }
  return fields;
}

result<void> csv_reader::assign_roles(const field_survey& fields, const path_survey& paths) {
  auto chosen = choose_path_roles(fields, paths, options_, field_kind::column, false, layout_);
  if (!chosen) return chosen.error();
  paths_ = path_reader(std::move(*chosen));
  const field_roles* roles = &paths_.roles().fields;
  for (const auto& [name, type] : options_.column_types)
    if (fields.find(name) == nullptr)
      return failure(ec::validation_error, "The header has no column " + in_quotes(name) +
                                               " (--column-type); the columns are " + name_list(fields.names()));
  std::unordered_map<std::string_view, std::size_t> component_index;
  for (const auto& name : roles->components) component_index.emplace(name, component_index.size());
  components_.resize(component_index.size());
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    auto& [name, role, format] = columns_[i];
    if (paths_.reads(name)) path_columns_.push_back(i);
    if (paths_.takes(name)) {
      role = column_role::ignored;
    } else if (const auto index = component_index.find(name); index != component_index.end()) {
      role = column_role::component;
      components_[index->second] = i;
    } else if (name == roles->id) {
      role = column_role::id;
    } else if (name == roles->text) {
      role = column_role::text;
    } else if (name == roles->vector) {
      role = column_role::vector;
    } else if (std::count(roles->objects.begin(), roles->objects.end(), name) > 0 &&
               !options_.column_types.contains(name)) {
      role = column_role::object;
    } else if (!options_.payload_wanted(name)) {
      role = column_role::ignored;
    }
  }
  return {};
}

std::vector<column_evidence> csv_reader::gather_evidence(byte_source& source, std::uint64_t start) {
  constexpr std::uint64_t component_rows = 20;  // They show only the decimal mark.
  std::vector<column_evidence> evidence(columns_.size());
  notations_.resize(columns_.size());
  buffered_input in(source, 16384);
  std::uint64_t lines = dialect_.data_lines;
  csv_rows row(in, dialect_.syntax, lines);
  if (const auto there = in.skip_to(start); !there || !*there) return evidence;
  numbers_rows_ = dialect_.names[0].empty() && columns_[0].role == column_role::payload;
  std::uint64_t first_number = 0;
  bool undecided = true;
  for (std::uint64_t records = 0; undecided && in.offset() < typed_bytes_max;) {
    const auto status = row.next();
    // The reader reports damage when it gets there.
    if (status == csv_rows::status::end || status == csv_rows::status::failed) break;
    if (status == csv_rows::status::bad || row.blank() || !dialect_.fits_header(row) || dialect_.repeats_header(row)) continue;
    if (records == 0 && row.text(0) == "1") first_number = 1;
    numbers_rows_ = numbers_rows_ && row.text(0) == std::to_string(first_number + records);
    ++records;
    const std::size_t width = std::min(row.size(), columns_.size());
    bool is_record = !path_columns_.empty() && (paths_.roles().nested_text || paths_.roles().vectors.replace_plain_vector());
    is_record = is_record || !options_.text_fields.empty();
    for (std::size_t i = 0; i < width && !is_record; ++i) {
      const auto role = columns_[i].role;
      is_record = !row.text(i).empty() &&
                  (role == column_role::text || role == column_role::vector || role == column_role::component);
    }
    // A row of units or totals is rejected, so it has no say.
    if (!is_record) continue;
    undecided = records < sample_records_max;
    for (std::size_t i = 0; i < width; ++i) {
      const bool payload = columns_[i].role == column_role::payload;
      if (payload || (columns_[i].role == column_role::component && records <= component_rows))
        evidence[i].see(row.text(i), row.quoted(i), row.line(), dialect_);
      if (payload && (records <= sample_records_max || notations_[i].values == 0 || notations_[i].undecided()))
        notations_[i].see(row.text(i), row.line(), dialect_, parser_);
      undecided = undecided || (payload && (evidence[i].other_line == 0 || notations_[i].undecided()));
    }
  }
  return evidence;
}

result<void> csv_reader::assign_types(const std::vector<column_evidence>& evidence) {
  std::set<char> marks;
  std::set<date_order> orders;
  bool decimal_commas = false;
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    if (notations_[i].proven_order() != date_order::unknown) orders.insert(notations_[i].proven_order());
    if (evidence[i].proven_mark() != 0) marks.insert(evidence[i].proven_mark());
    decimal_commas = decimal_commas || (columns_[i].role == column_role::component && evidence[i].has_comma);
  }
  const file_notations file{marks.size() == 1 ? *marks.begin() : '\0', orders.size() == 1 ? *orders.begin() : date_order::unknown};
  if (numbers_rows_ && evidence[0].values > 0) {
    columns_[0].role = column_role::ignored;
    layout_.notes.emplace_back(
        "the first column has no name and only numbers the rows; it is left out unless you add --id-field index");
  }
  for (std::size_t i = 0; i < columns_.size(); ++i) {
    auto& [name, role, format] = columns_[i];
    if (role == column_role::object) layout_.payload.emplace_back(name, "its members");
    if (role != column_role::payload) continue;
    auto chosen = choose_column_format(name, evidence[i], file.decimal_mark, dialect_, options_, layout_.notes);
    if (chosen) chosen = choose_notation(name, *chosen, notations_[i], file, dialect_, options_, layout_.notes);
    if (!chosen) return chosen.error();
    format = *chosen;
    decimal_commas = decimal_commas || (format.decimal_mark == ',' && format.type == column_type::number);
    if (evidence[i].values > 0 || !dialect_.names[i].empty())
      layout_.payload.emplace_back(name, column_type_name(format.type));
  }
  describe_dialect(decimal_commas);
  return {};
}

void csv_reader::describe_dialect(bool decimal_commas) {
  const char delimiter = dialect_.syntax.delimiter;
  layout_.counts_lines = true;
  layout_.dialect = delimiter == '\t' ? "separated by tabs" : "separated by " + in_quotes({&delimiter, 1});
  if (dialect_.syntax.escapes) layout_.dialect += ", PostgreSQL's escapes";
  if (decimal_commas) layout_.dialect += ", decimal commas";
  if (dialect_.title_lines > 0)
    layout_.notes.push_back("the header is line " + std::to_string(dialect_.title_lines + 1) +
                            ", and the lines above it are left out; --skip-rows chooses another");
}

bool csv_reader::read_vector(std::string_view cell, import_record& out) {
  if (marks_missing_value(cell)) return true;
  const auto parsed = read_vector_text(cell, out.vector);
  if (parsed) return true;
  // JSON has a packed form as well.
  if (const auto json = parser_.parse(cell); json && read_floats(*json, "vector", out.vector)) return true;
  reason_ = "its vector " + parsed.error().message;
  return false;
}

bool csv_reader::read_components(import_record& out) {
  const auto cell = [this](std::size_t i) { return i < rows_->size() ? rows_->text(i) : std::string_view(); };
  if (std::all_of(components_.begin(), components_.end(), [&](std::size_t i) { return trimmed(cell(i)).empty(); }))
    return true;
  for (const std::size_t i : components_) {
    const auto component = parse_component(cell(i));
    if (!component) {
      reason_ =
          "component " + std::to_string(out.vector.size()) + " of its vector is not a number: " + in_quotes(cell(i));
      return false;
    }
    out.vector.push_back(*component);
  }
  return true;
}

result<json_value> csv_reader::cells_for_paths() {
  if (path_columns_.empty()) return json_value();
  std::string text;
  json_writer cells(text);
  cells.begin_object();
  for (const std::size_t i : path_columns_)
    if (i < rows_->size() && !rows_->text(i).empty()) cells.member(columns_[i].name, rows_->text(i));
  cells.end_object();
  return cells_parser_.parse(text);
}

bool csv_reader::read_nested_roles(const json_value& cells, import_record& out) {
  const path_roles& roles = paths_.roles();
  if (const auto id = roles.nested_id ? paths_.find(cells, roles.fields.id) : json_value(); !id.missing()) {
    reason_ = "its id is neither a string nor an integer";
    if (!id.is_string() && !id.is_integer()) return false;
    out.id = id.is_string() ? std::string(id.as_string()) : id.to_text();
  }
  if (const auto text = roles.nested_text ? paths_.find(cells, roles.fields.text) : json_value(); !text.missing()) {
    reason_ = "its text is not a string";
    if (!text.is_string()) return false;
    out.text = text.as_string();
    out.has_text = true;
  }
  return true;
}

bool csv_reader::add_object(std::size_t i, payload_builder& payload) {
  const auto cell = rows_->text(i);
  if (marks_missing_value(cell)) return true;
  const auto value = parser_.parse(cell);
  if (!value || !value->is_object()) {
    reason_ = "its payload is neither a JSON object nor a Python dict of plain values: " + in_quotes(cell);
    return false;
  }
  for (const auto& change : parser_.changes()) warn(change);
  paths_.add_members_to_payload(payload, columns_[i].name, *value);
  return true;
}

bool csv_reader::add_cell(std::size_t i, payload_builder& payload) {
  const auto& [name, role, format] = columns_[i];
  const auto cell = rows_->text(i);
  if (cell.empty() && !rows_->quoted(i)) return true;
  std::optional<std::string> json;
  if (format.type != column_type::text) {
    if (marks_missing_value(cell)) return true;
    if (format.type != column_type::json)
      json = typed_cell(cell, format);
    else if (const auto value = parser_.parse(cell))
      json = value->to_text();
    const std::string type(json ? "" : column_type_name(format.type));
    if (!json && format.given) {
      reason_ = in_quotes(cell) + " in " + in_quotes(name) + " is not of the type " + type;
      return false;
    }
    if (!json)
      warn("a value of " + in_quotes(name) + " is not of the type " + type + " and stays text; --column-type " + name +
           "=text makes all of them text");
  }
  if (!json) append_json_string(json.emplace(), cell);
  payload.add(name, *json);
  return true;
}

read_event csv_reader::read(import_record& out) {
  csv_rows& row = *rows_;
  for (;;) {
    const auto status = row.next();
    if (status == csv_rows::status::end) return read_event::end;
    position_ = row.line();
    if (status == csv_rows::status::failed) return fail(row.reason());
    if (status == csv_rows::status::bad) return reject(row.reason());
    if (row.blank() || (row.size() == 1 && dialect_.named_width > 1 && row.text(0) == "```")) continue;
    if (!dialect_.fits_header(row))
      return reject("it has " + std::to_string(row.size()) + " cells, the header has " +
                    std::to_string(columns_.size()));
    if (!dialect_.repeats_header(row)) break;
    warn("the line repeats the header and is left out");
  }
  const std::size_t width = std::min(row.size(), columns_.size());
  for (std::size_t i = 0; i < width; ++i) {
    const auto cell = row.text(i);
    if (!is_utf8(cell)) return reject("its cell " + in_quotes(columns_[i].name) + " has bytes that the file's encoding lacks; see --encoding");
    if (dialect_.syntax.delimiter == '\t' && row.quoted(i) && cell.find('\t', cell.find('\n')) != cell.npos)
      warn("a quoted cell has line breaks and tabs, so a stray quote may have joined rows; --no-quotes reads quotes as characters");
    if (columns_[i].role == column_role::id) out.id = trimmed(cell);
    if (columns_[i].role == column_role::vector && !read_vector(cell, out)) return read_event::reject;
    if (columns_[i].role == column_role::text) {
      out.text = cell;
      out.has_text = !cell.empty() || row.quoted(i);
    }
  }
  const auto cells = cells_for_paths();
  if (!cells) return reject(cells.error().message);
  if (!read_nested_roles(*cells, out)) return read_event::reject;
  if (const auto id = lower_ascii(out.id);
      !layout_.text.empty() && layout_.text_fields.empty() && paths_.roles().copied_text.empty() && out.text.empty() && (id == "total" || id == "grand total"))
    return reject("it is a row of totals");
  if (!read_components(out)) return read_event::reject;
  payload_builder payload(options_, out.text);
  for (std::size_t i = 0; i < width; ++i)
    if (columns_[i].role == column_role::object && !add_object(i, payload)) return read_event::reject;
  for (std::size_t i = 0; i < width; ++i)
    if (columns_[i].role == column_role::payload && !add_cell(i, payload)) return read_event::reject;
  for (const auto& renaming : payload.renamings()) warn(renaming);
  out.payload = payload.finish();
  std::vector<std::string> warnings;
  if (const auto completed = paths_.complete(*cells, out, warnings); !completed) return reject(completed.error().message);
  for (const auto& warning : warnings) warn(warning);
  return read_event::record;
}

}  // namespace waggle::ctl
