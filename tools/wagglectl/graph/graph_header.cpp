#include "tools/wagglectl/graph/graph_header.hpp"

#include <algorithm>
#include <optional>
#include <set>
#include <utility>

#include "tools/wagglectl/import/text_values.hpp"

namespace waggle::ctl {
namespace {
constexpr std::pair<std::string_view, field_role> role_suffixes[] = {{"id", field_role::id},
                                                                     {"label", field_role::label},
                                                                     {"start_id", field_role::start},
                                                                     {"end_id", field_role::end},
                                                                     {"type", field_role::type}};
/// The ends are recognised in pairs, so that a `source` beside `from` and `to` stays a property.
constexpr std::pair<std::string_view, std::string_view> end_names[] = {
    {"_start", "_end"}, {"source", "target"}, {"source_id", "target_id"}, {"src", "dst"},  {"src_id", "dst_id"},
    {"from", "to"},     {"from_id", "to_id"}, {"start_id", "end_id"},     {"start", "end"}};
constexpr std::string_view other_role_names[] = {"id", "_id", "label", "labels", "_labels", "type", "_type"};

failure bad_header(std::string why) { return {ec::validation_error, std::move(why)}; }

/// `name:suffix(space){options}`.
struct annotation {
  std::string_view name, suffix, space, options;
  field_role role = field_role::none;
  std::optional<property_type> type;

  explicit annotation(std::string_view text) {
    const auto take_group = [&text](char open, char close) {
      const auto at = text.rfind(open);
      if (!text.ends_with(close) || at == std::string_view::npos) return std::string_view();
      const auto inner = text.substr(at + 1, text.size() - at - 2);
      text = trimmed(text.substr(0, at));
      return inner;
    };
    options = take_group('{', '}');
    space = take_group('(', ')');
    const auto colon = text.rfind(':');
    if (colon == std::string_view::npos) return;
    name = trimmed(text.substr(0, colon));
    suffix = trimmed(text.substr(colon + 1));
    type = parse_property_type(suffix);
    for (const auto& [word, known] : role_suffixes)
      if (lower_ascii(suffix) == word) role = known;
    // `rdf:type` and `rdfs:label` are names.
    if ((suffix == "type" || suffix == "label") && !name.empty()) role = field_role::none;
  }
};

class header_reader {
 public:
  header_reader(const source_argument& source, const graph_import_options& options)
      : source_(source), options_(options) {}

  result<graph_header> read(const std::vector<std::string>& names, bool annotated, const declared_types& types) {
    strict_ =
        annotated && std::ranges::any_of(names, [](const auto& n) { return annotation(n).role != field_role::none; });
    for (const auto& name : names) {
      auto& field = header_.fields.emplace_back(graph_field{name, name});
      if (name.empty()) field.property = "column_" + std::to_string(header_.fields.size());
      if (auto understood = annotated ? annotate(field) : result<void>(); !understood) return understood.error();
      auto given = types.find(field.property);
      if (given == types.end()) given = types.find(name);
      if (given != types.end()) field.type = given->second;
      field.type.decimal_mark = options_.reader.decimal_mark;
      if (field.type.kind == value_kind::ignored) field.property.clear();
    }
    choose_kind();
    if (auto named = choose_roles(); !named) return named.error();
    if (auto complete = check(); !complete) return complete.error();
    return std::move(header_);
  }

 private:
  result<void> annotate(graph_field& field) {
    const annotation parts(field.name);
    const bool has_role = parts.role != field_role::none;
    if (!has_role && !parts.type) {
      if (parts.suffix.empty() || (!strict_ && !lower_ascii(parts.suffix).starts_with("point"))) {
        // As neo4j-admin has it.
        if (strict_) field.type.kind = value_kind::string;
        return {};
      }
      return bad_header("the column " + in_quotes(field.name) + " has the unsupported type " + in_quotes(parts.suffix) +
                        "; write :string to keep its text, or :IGNORE");
    }
    field.role = parts.role;
    field.space = parts.space;
    field.property = has_role && parts.role != field_role::id ? "" : parts.name;
    field.type =
        parts.type.value_or(property_type{options_.id_type == "integer" ? value_kind::integer : value_kind::string});
    if (!has_role && parts.name.empty() && field.type.kind != value_kind::ignored)
      return bad_header("the column " + in_quotes(field.name) + " has no name");
    bool understood =
        parts.space.empty() || (has_role && parts.role != field_role::label && parts.role != field_role::type);
    if (!parts.options.empty())
      for_each_part(parts.options, ",",
                    [&](std::string_view option) { understood = take_option(field, option) && understood; });
    if (understood) return {};
    return bad_header("the column " + in_quotes(field.name) +
                      " has an unsupported option; only ids take a space, and only :ID takes label and id-type");
  }

  bool take_option(graph_field& field, std::string_view option) {
    const auto colon = option.find(':');
    if (field.role != field_role::id || colon == std::string_view::npos) return false;
    const auto key = lower_ascii(trimmed(option.substr(0, colon)));
    auto value = trimmed(option.substr(colon + 1));
    if (value.size() > 2 && value.find_first_of("'\"") == 0 && value.back() == value.front())
      value = value.substr(1, value.size() - 2);
    if (key == "label" && !value.empty()) {
      header_.labels.emplace_back(value);
      return true;
    }
    const auto type = parse_property_type(value);
    if (key != "id-type" || !type || type->list) return false;
    field.type = *type;
    return true;
  }

  /// A field that has no role yet. The exact spelling wins over another letter case.
  graph_field* free_field(std::string_view name) {
    graph_field* found = nullptr;
    for (auto& field : header_.fields) {
      if (field.role != field_role::none) continue;
      if (field.property == name || field.name == name) return &field;
      if (!found && lower_ascii(field.property) == lower_ascii(name)) found = &field;
    }
    return found;
  }

  /// Gives the role to the first of these fields that exists, unless a field has it. An id remains a property too.
  bool assign(field_role role, const std::vector<std::string>& names) {
    for (const auto& name : names) {
      auto* field = header_.find(role) ? nullptr : free_field(name);
      if (!field) continue;
      field->role = role;
      if (role != field_role::id || field->property == "_id") field->property.clear();
    }
    return header_.find(role) != nullptr;
  }

  void assign_ends() {
    const bool has_start = assign(field_role::start, options_.start_fields);
    const bool has_end = assign(field_role::end, options_.end_fields);
    for (const auto& [start, end] : end_names) {
      if (strict_ || !(has_start || free_field(start)) || !(has_end || free_field(end))) continue;
      assign(field_role::start, {std::string(start)});
      assign(field_role::end, {std::string(end)});
    }
  }

  void choose_kind() {
    if (free_field("_id") && free_field("_start") && free_field("_end") && free_field("_labels")) {
      header_.kind = entity_kind::unknown;
      return;
    }
    header_.kind = source_.kind;
    if (header_.kind != entity_kind::unknown) return;
    const auto before = header_.fields;
    assign_ends();
    const bool has_ends = header_.find(field_role::start) && header_.find(field_role::end);
    header_.kind = has_ends ? entity_kind::relationship : entity_kind::node;
    header_.fields = before;
  }

  result<void> choose_roles() {
    // With a label or a type on the command line, a column `label` or `type` is data, as in Gephi's files.
    const bool named = !source_.names.empty();
    if (header_.kind != entity_kind::relationship) {
      assign(field_role::id, options_.id_fields);
      assign(field_role::label, options_.label_fields);
      if (!strict_) {
        assign(field_role::id, {"_id", "id"});
        assign(field_role::label, {"_labels", "labels"});
        if (!named) assign(field_role::label, {"label"});
      }
    }
    if (header_.kind != entity_kind::node) {
      assign_ends();
      assign(field_role::type, options_.type_fields);
      if (!strict_) assign(field_role::type, {"_type"});
      if (!strict_ && !named) assign(field_role::type, {"type", "rel_type", "label"});
    }
    if (source_.kind == entity_kind::node)
      header_.labels.insert(header_.labels.end(), source_.names.begin(), source_.names.end());
    if (source_.kind == entity_kind::relationship && named) header_.type = source_.names.front();
    for (auto& field : header_.fields) {
      const bool is_id =
          field.role == field_role::id || field.role == field_role::start || field.role == field_role::end;
      if (!is_id || source_.spaces.empty()) continue;
      const auto& space = field.role == field_role::end ? source_.spaces.back() : source_.spaces.front();
      if (!field.space.empty() && field.space != space)
        return bad_header("the column " + in_quotes(field.name) + " has another id space than " + in_quotes(space));
      field.space = space;
    }
    return {};
  }

  result<void> check() const {
    std::set<field_role> roles;
    std::set<std::string_view> properties;
    for (const auto& field : header_.fields) {
      const bool of_node = field.role == field_role::id || field.role == field_role::label;
      if (field.role != field_role::none && header_.kind == (of_node ? entity_kind::relationship : entity_kind::node))
        return bad_header(in_quotes(field.name) + " belongs to " + (of_node ? "nodes" : "relationships") +
                          "; give the file to " + (of_node ? "--nodes" : "--relationships"));
      if (field.role != field_role::none && field.role != field_role::label && !roles.insert(field.role).second)
        return bad_header(in_quotes(field.name) + " is the second column of its kind; composite ids are not supported");
      if (!field.property.empty() && !properties.insert(field.property).second)
        return bad_header("two fields have the name " + in_quotes(field.property) + "; rename one");
      if (!field.space.empty() && options_.id_type == "integer")
        return bad_header("ids with a space are strings; omit --id-type integer");
    }
    if (header_.kind != entity_kind::relationship) return {};
    std::vector<std::string> names;
    names.reserve(header_.fields.size());
    for (const auto& field : header_.fields) names.push_back(field.name);
    if (!roles.contains(field_role::start) || !roles.contains(field_role::end))
      return bad_header("no start and end are among " + name_list(names) + "; see --start-field and --end-field");
    if (!roles.contains(field_role::type) && header_.type.empty())
      return bad_header("no type is among " + name_list(names) + "; give --relationships TYPE=FILE, or --type-field" +
                        (source_.kind == entity_kind::unknown ? "; if these are nodes, give --nodes FILE" : ""));
    return {};
  }

  const source_argument& source_;
  const graph_import_options& options_;
  graph_header header_;
  bool strict_ = false;  ///< the header is neo4j-admin's, so plain names have no roles
};
}  // namespace

const graph_field* graph_header::find(field_role role) const {
  const auto found = std::ranges::find(fields, role, &graph_field::role);
  return found == fields.end() ? nullptr : &*found;
}

result<graph_header> read_header(const std::vector<std::string>& names, bool annotated, const source_argument& source,
                                 const graph_import_options& options, const declared_types& types) {
  return header_reader(source, options).read(names, annotated, types);
}

bool is_graph_role_name(std::string_view name, const graph_import_options& options) {
  for (const auto* given :
       {&options.id_fields, &options.label_fields, &options.start_fields, &options.end_fields, &options.type_fields})
    if (std::ranges::find(*given, name) != given->end()) return true;
  // A line that was cut at the wrong separator can end with a role's suffix, too.
  if (const annotation parts(name); parts.role != field_role::none)
    return parts.name.find_first_of(",;|\t") == std::string_view::npos;
  const auto lower = lower_ascii(name);
  return std::ranges::find(other_role_names, lower) != std::end(other_role_names) ||
         std::ranges::any_of(end_names, [&](const auto& ends) { return ends.first == lower || ends.second == lower; });
}

}  // namespace waggle::ctl
