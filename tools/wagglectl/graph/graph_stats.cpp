// `wagglectl graph stats`: the graph's size and limits, and the counts of its labels and relationship types.
#include <ostream>

#include "base/text_out.hpp"
#include "tools/wagglectl/graph/graph_options.hpp"
#include "tools/wagglectl/graph/result_text.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {
void print_name_counts(std::ostream& out, const std::vector<std::string>& header, json_value entries) {
  if (!entries.is_array() || entries.size() == 0) return;
  std::vector<std::vector<std::string>> rows;
  for (const auto element : entries.as_array()) {
    const json_value entry(element);
    rows.push_back({escape_controls(text_of(entry["name"])), shown(entry["count"])});
  }
  print_table(out << '\n', header, rows);
}

void print_graph_size(std::ostream& out, json_value stats) {
  const auto with_limit = [stats](const char* name, std::string (*format)(std::uint64_t)) {
    const auto limit = stats["limits"][name];
    return format(number_of(stats[name])) + (limit.missing() ? "" : " of " + format(number_of(limit)));
  };
  const auto count = [](std::uint64_t n) { return std::to_string(n); };
  print_pairs(out, {{"nodes", with_limit("node_count", count)},
                    {"relationships", with_limit("relationship_count", count)},
                    {"indexes", shown(stats["index_count"])},
                    {"storage", with_limit("storage_bytes", format_bytes)}});
}
}  // namespace

outcome<exit_code> run_graph_stats(command_context& context) {
  auto api = context.api();
  std::string text;
  json_writer w(text);
  w.begin_object();
  for (const char* path : {"/graph/stats", "/schema/labels", "/schema/rel_types"}) {
    const auto response = api.get(path);
    if (!response) return response.error();
    if (!response->is_object()) return command_failure(exit_code::failed, "The node's response is not a JSON object");
    for (const auto member : response->as_object()) w.member_raw(member.key, json_value(member.value).to_text());
  }
  w.end_object();
  auto& out = context.io.out;
  if (context.json()) {
    out << escape_controls(text) << '\n';
    return exit_code::ok;
  }
  json_parser parser;
  const auto stats = parser.parse(text);
  if (!stats) return command_failure(exit_code::failed, stats.error().message);
  print_graph_size(out, *stats);
  print_name_counts(out, {"LABEL", "NODES"}, (*stats)["labels"]);
  print_name_counts(out, {"TYPE", "RELATIONSHIPS"}, (*stats)["types"]);
  return exit_code::ok;
}

}  // namespace waggle::ctl
