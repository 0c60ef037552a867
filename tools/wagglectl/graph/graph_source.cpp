#include "tools/wagglectl/graph/graph_source.hpp"

#include <algorithm>
#include <utility>

#include "base/text_out.hpp"
#include "graph_query/limits.hpp"
#include "tools/wagglectl/import/lenient_json.hpp"
#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {

std::string record_place::text() const {
  if (!file) return "--create-nodes";
  return file->name + (file->counts_lines ? ":" : ", record ") + std::to_string(position);
}

graph_source::graph_source(source_argument argument, std::vector<graph_file> files, source_settings& settings)
    : argument_(std::move(argument)), files_(std::move(files)), settings_(settings) {}

result<void> graph_source::scan(const record_visitor& visit) {
  for (auto& file : files_) {
    const auto more = scan_file(file, visit);
    if (!more) return failure(more.error().code, file.name + ": " + more.error().message);
    if (!*more) break;
  }
  scanned_ = true;
  return {};
}

result<std::unique_ptr<source_stream>> graph_source::stream_of(const graph_file& file, const char* format) const {
  return source_stream::open(file.path, format, settings_.options.encoding);
}

reader_options graph_source::reading_options() const {
  reader_options reading = settings_.options.reader;
  reading.repeated_names = true;
  reading.is_role_name = [this](std::string_view name) { return is_graph_role_name(name, settings_.options); };
  return reading;
}

void graph_source::describe(const graph_header& header, bool with_properties) {
  constexpr const char* role_names[] = {"properties", "id", "labels", "start", "end", "type"};
  std::map<field_role, std::string> parts;
  const auto add = [&parts](field_role role, const std::string& text) {
    parts[role].append(parts[role].empty() ? "" : ", ").append(text);
  };
  for (const auto& label : header.labels) add(field_role::label, label);
  if (!header.type.empty()) add(field_role::type, header.type);
  if (header.kind == entity_kind::node && !header.find(field_role::id))
    add(field_role::id, "none, so no relationship can name these nodes; see --id-field");
  for (const auto& field : header.fields) {
    if (field.role != field_role::none)
      add(field.role, in_quotes(field.name) + (field.space.empty() ? "" : " in the space " + field.space));
    if (with_properties && !field.property.empty())
      add(field_role::none, field.property + " (" + type_name(field.type) + ")");
  }
  for (const auto role :
       {field_role::id, field_role::label, field_role::start, field_role::end, field_role::type, field_role::none})
    if (parts.contains(role)) layout_.emplace_back(role_names[static_cast<int>(role)], parts[role]);
}

void graph_source::note_names(const graph_header& header) {
  for (const auto& field : header.fields) {
    settings_.names_seen.insert({field.name, field.property, field.name.substr(0, field.name.rfind(':'))});
    if (field.role != field_role::none) settings_.names_seen.insert(lower_ascii(field.name));
  }
}

void graph_source::warn(const std::string& what) {
  constexpr std::size_t kinds_max = 100;
  if (scanned_ || (warnings_.size() == kinds_max && !warnings_.contains(what))) return;
  if (auto& seen = warnings_[what]; seen.count++ == 0) seen.first = record_.place;
}

std::vector<std::string> graph_source::warnings() const {
  std::vector<std::string> out;
  out.reserve(notes_.size() + warnings_.size());
  for (const auto& note : notes_) out.push_back(files_.front().name + ": " + note);
  for (const auto& [what, seen] : warnings_)
    out.push_back(seen.first.text() + ": " + what +
                  (seen.count > 1 ? " (" + std::to_string(seen.count) + " times)" : ""));
  return out;
}

void graph_source::begin_record(record_place place, entity_kind kind) {
  record_.place = place;
  record_.kind = kind;
  record_.labels.clear();
  for (auto* text : {&record_.id, &record_.start, &record_.end, &record_.type, &record_.properties, &record_.problem})
    text->clear();
}

void graph_source::reject(std::string why) {
  if (record_.problem.empty()) record_.problem = std::move(why);
}

std::string graph_source::external_id(const graph_field& field, std::string_view text) {
  std::string json;
  if (text.empty()) return json;
  if (settings_.options.id_type != "integer") {
    if (marks_missing_value(text)) warn(in_quotes(text) + " in " + in_quotes(field.name) + " is taken as an id");
    if (text.ends_with(".0") && is_json_number(text))
      warn("an id in " + in_quotes(field.name) + " ends with '.0' and is taken as text; see --id-type");
    append_json_string(json, field.space.empty() ? text : field.space + ":" + std::string(text));
    return json;
  }
  const auto number = cell_property(text, {value_kind::integer}, "");
  if (!number) reject(in_quotes(text) + " in " + in_quotes(field.name) + " " + number.error().message);
  return number ? *number : json;
}

void graph_source::check_name(std::string_view what, std::string_view name) {
  if (name.size() > graph_query::limits::name_bytes || name.find('\0') != std::string_view::npos)
    reject("the " + std::string(what) + " " + in_quotes(name) + " is too long or has a NUL character");
}

void graph_source::add_label(std::string_view label) {
  check_name("label", label);
  if (!label.empty() && std::ranges::find(record_.labels, label) == record_.labels.end())
    record_.labels.emplace_back(label);
}

void graph_source::set_role(const graph_field& field, std::string_view text) {
  if (field.role == field_role::id) record_.id = external_id(field, text);
  if (field.role == field_role::start) record_.start = external_id(field, text);
  if (field.role == field_role::end) record_.end = external_id(field, text);
  if (field.role == field_role::type) record_.type = text;
  if (field.role != field_role::label) return;
  if (text.starts_with('[')) {
    lenient_json_parser parser;
    if (const auto list = parser.parse(text); list && list->is_array()) {
      for (const auto item : list->as_array())
        add_label(item.is_string() ? std::string(json_value(item).as_string()) : json_value(item).to_text());
      return;
    }
  }
  // APOC writes labels as Cypher does.
  const auto separator = text.starts_with(':') ? ":" : std::string_view(settings_.options.array_delimiter);
  for_each_part(text, separator, [this](std::string_view label) { add_label(trimmed(label)); });
}

void graph_source::add_property(std::string_view name, std::string_view written, const result<std::string>& json) {
  if (!json) return reject(in_quotes(written) + " in " + in_quotes(name) + " " + json.error().message);
  if (name.empty()) return reject("a property has no name");
  check_name("property name", name);
  if (name == "_id" && record_.kind == entity_kind::node) {
    if (*json != record_.id)
      reject("its property '_id' would replace its external id; add --id-field _id, or --column-type _id=ignore");
    return;
  }
  if (!record_.properties.empty()) record_.properties += ',';
  append_json_string(record_.properties, name);
  record_.properties.append(":").append(*json);
}

void graph_source::finish_record(const graph_header& header) {
  if (record_.kind == entity_kind::node) {
    for (const auto& label : header.labels) add_label(label);
    if (record_.id.empty() && header.find(field_role::id)) reject("its id is empty");
    return;
  }
  if (record_.type.empty()) record_.type = header.type;
  if (record_.start.empty()) reject("its start is empty");
  if (record_.end.empty()) reject("its end is empty");
  if (record_.type.empty()) reject("its type is empty");
  check_name("type", record_.type);
}

}  // namespace waggle::ctl
