#include "tools/wagglectl/graph/result_text.hpp"

#include <fmt/core.h>

#include <algorithm>
#include <ostream>
#include <utility>
#include <vector>

#include "graph_query/values/printing.hpp"
#include "graph_query/values/unicode.hpp"
#include "tools/wagglectl/console.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
using graph_query::quoted_name;

bool is_control(char32_t c) {
  return c < 0x20 || (c >= 0x7f && c < 0xa0) || (c >= 0x2028 && c <= 0x202e) || (c >= 0x2066 && c <= 0x2069);
}

std::vector<json_value> items_of(json_value list) {
  std::vector<json_value> items;
  if (list.is_array())
    for (const auto item : list.as_array()) items.emplace_back(item);
  return items;
}

// JSON has no types for these, so they are told from maps by their members.
bool is_entity(json_value v, char kind, std::size_t members) {
  return v["id"].is_integer() && v["properties"].is_object() && v.size() == members &&
         text_of(v["element_id"]) == kind + v["id"].to_text();
}
bool is_node(json_value v) { return is_entity(v, 'n', 4) && v["labels"].is_array(); }
bool is_relationship(json_value v) { return is_entity(v, 'r', 6) && v["type"].is_string(); }
bool is_path(json_value v) {
  const auto nodes = items_of(v["nodes"]);
  const auto relationships = items_of(v["relationships"]);
  return v.size() == 2 && v["relationships"].is_array() && nodes.size() == relationships.size() + 1 &&
         std::ranges::all_of(nodes, is_node) && std::ranges::all_of(relationships, is_relationship);
}

std::string notation_of(json_value value);

std::string map_notation(json_value map) {
  std::string out = "{";
  for (const auto member : map.as_object())
    out.append(out.size() > 1 ? ", " : "")
        .append(quoted_name(member.key) + ": " + notation_of(json_value(member.value)));
  return out + "}";
}

std::string with_properties(std::string names, json_value entity) {
  if (entity["properties"].size() > 0)
    names.append(names.empty() ? "" : " ").append(map_notation(entity["properties"]));
  return names;
}

std::string path_notation(json_value path) {
  const auto nodes = items_of(path["nodes"]);
  std::string out = notation_of(nodes.front());
  std::size_t at = 0;
  for (const auto relationship : items_of(path["relationships"])) {
    const bool forward = number_of(relationship["start"]) == number_of(nodes[at]["id"]);
    out.append(forward ? "-" : "<-").append(notation_of(relationship)).append(forward ? "->" : "-");
    out += notation_of(nodes[++at]);
  }
  return out;
}

std::string notation_of(json_value value) {
  std::string out;
  if (value.is_array()) {
    for (const auto item : items_of(value)) out.append(out.empty() ? "" : ", ").append(notation_of(item));
    return "[" + out + "]";
  }
  if (!value.is_object()) return value.to_text();
  if (is_node(value)) {
    for (const auto label : items_of(value["labels"])) out += ":" + quoted_name(text_of(label));
    return "(" + with_properties(out, value) + ")";
  }
  if (is_relationship(value)) return "[" + with_properties(":" + quoted_name(text_of(value["type"])), value) + "]";
  return is_path(value) ? path_notation(value) : map_notation(value);
}

/// Whether a spreadsheet would evaluate the text of a cell. A negative number is no formula.
bool is_formula(const std::string& text) {
  const auto first = text.find_first_not_of(' ');
  return first != std::string::npos && std::string_view("=+-@\t\r").find(text[first]) != std::string_view::npos &&
         !json_parser().parse(text);
}

std::string csv_cell(json_value value, bool to_terminal, bool guards_formulas) {
  if (value.is_null()) return "";
  std::string text = value.is_string() ? std::string(value.as_string()) : value.to_text();
  if (guards_formulas && value.is_string() && is_formula(text)) text.insert(0, 1, '\'');
  if (to_terminal) text = escape_controls(text);
  // Quotes also mark a string that could be taken for a number or a boolean.
  const bool looks_typed = value.is_string() && (text.empty() || json_parser().parse(text));
  if (!looks_typed && text.find_first_of(",\"\r\n") == std::string::npos) return text;
  std::string quoted = "\"";
  for (const char c : text) quoted.append(c == '"' ? 2 : 1, c);
  return quoted + '"';
}

/// In the order in which rows pass.
void add_operators(std::vector<std::vector<std::string>>& rows, json_value step, std::size_t indent) {
  const auto children = items_of(step["children"]);
  for (std::size_t i = 0; i < children.size(); ++i) add_operators(rows, children[i], i == 0 ? indent : indent + 2);
  rows.push_back({std::string(indent, ' ') + escape_controls(text_of(step["operator"])),
                  escape_controls(text_of(step["details"])), step["rows"].to_text(), step["accesses"].to_text()});
}
}  // namespace

std::string escape_controls(std::string_view text) {
  constexpr std::string_view named = "\n\r\t";
  std::string out;
  while (!text.empty()) {
    auto rest = text;
    const auto c = graph_query::take_code_point(rest);
    const std::size_t bytes = c ? text.size() - rest.size() : 1;
    if (!c) {
      out += "\ufffd";
    } else if (const auto at = named.find(text.front()); at != std::string_view::npos) {
      out.append({'\\', "nrt"[at]});
    } else if (is_control(*c)) {
      out += fmt::format("\\u{:04x}", static_cast<std::uint32_t>(*c));
    } else {
      out += text.substr(0, bytes);
    }
    text.remove_prefix(bytes);
  }
  return out;
}

std::string cypher_text(json_value value) { return escape_controls(notation_of(value)); }

void print_result_table(std::ostream& out, json_value response) {
  std::vector<std::string> header;
  for (const auto name : items_of(response["columns"])) header.push_back(escape_controls(text_of(name)));
  std::vector<std::vector<std::string>> rows;
  for (const auto row : items_of(response["rows"])) {
    auto& cells = rows.emplace_back();
    for (const auto value : items_of(row)) cells.push_back(cypher_text(value));
    cells.resize(header.size());
  }
  if (!header.empty()) print_table(out, header, rows);
  if (!response["profile"].is_object()) return;
  rows.clear();
  add_operators(rows, response["profile"], 0);
  if (!header.empty()) out << '\n';
  print_table(out, {"operator", "details", "rows", "accesses"}, rows);
}

void print_result_csv(std::ostream& out, json_value response, bool to_terminal, bool guards_formulas) {
  if (response["columns"].size() == 0) return;
  const auto print = [&](json_value row) {
    const char* separator = "";
    for (const auto value : items_of(row))
      out << std::exchange(separator, ",") << csv_cell(value, to_terminal, guards_formulas);
    out << '\n';
  };
  print(response["columns"]);
  for (const auto row : items_of(response["rows"])) print(row);
}

std::string counted(std::uint64_t count, std::string_view noun) {
  return fmt::format("{} {}{}", count, noun, count == 1 ? "" : "s");
}

std::string result_summary(json_value response) {
  struct counter {
    std::string_view one, several, verb;
  };
  constexpr counter counters[] = {{"node", "nodes", "created"},
                                  {"node", "nodes", "deleted"},
                                  {"relationship", "relationships", "created"},
                                  {"relationship", "relationships", "deleted"},
                                  {"property", "properties", "set"},
                                  {"label", "labels", "added"},
                                  {"label", "labels", "removed"},
                                  {"index", "indexes", "added"},
                                  {"index", "indexes", "removed"},
                                  {"constraint", "constraints", "added"},
                                  {"constraint", "constraints", "removed"}};
  std::string changes;
  for (const auto& [one, several, verb] : counters)
    if (const auto n = number_of(response["stats"][fmt::format("{}_{}", several, verb)]); n > 0)
      changes += fmt::format("{} {} {}, ", n, n == 1 ? one : several, verb);
  if (changes.empty() && text_of(response["type"]) != "r") changes = "no changes, ";
  const auto rows = response["columns"].size() > 0 ? counted(response["rows"].size(), "row") + ", " : "";
  return fmt::format("{}{}{:.0f} ms", rows, changes, response["execution_time_ms"].as_double());
}

std::string marked_line(std::string_view statement, std::uint64_t line, std::uint64_t column) {
  constexpr std::size_t before_max = 60;
  constexpr std::size_t after_max = 40;
  for (; line > 1 && statement.find('\n') != std::string_view::npos; --line)
    statement.remove_prefix(statement.find('\n') + 1);
  std::string text(statement.substr(0, statement.find('\n')));
  if (text.ends_with('\r')) text.pop_back();
  std::ranges::replace(text, '\t', ' ');
  const std::size_t index = column > 0 ? column - 1 : 0;
  const auto begin = graph_query::byte_offset(text, index > before_max ? index - before_max : 0);
  const auto at = graph_query::byte_offset(text, index);
  const auto end = graph_query::byte_offset(text, index + after_max);
  const auto before = (begin > 0 ? "…" : "") + escape_controls(text.substr(begin, at - begin));
  return "  " + before + escape_controls(text.substr(at, end - at)) + (end < text.size() ? "…" : "") + "\n  " +
         std::string(display_width(before), ' ') + "^\n";
}

}  // namespace waggle::ctl
