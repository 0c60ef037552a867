#include "net/graph/result_formats.hpp"

#include <array>

#include "net/bolt/packstream.hpp"
#include "net/bolt/wire.hpp"
#include "net/graph/agent_tools.hpp"
#include "net/graph/json_values.hpp"

namespace waggle::graph_front {
namespace {

using counters = graph_query::update_counters;

constexpr std::array<std::pair<std::string_view, std::int64_t counters::*>, 11> counter_names{{
    {"nodes_created", &counters::nodes_created},
    {"nodes_deleted", &counters::nodes_deleted},
    {"relationships_created", &counters::relationships_created},
    {"relationships_deleted", &counters::relationships_deleted},
    {"properties_set", &counters::properties_set},
    {"labels_added", &counters::labels_added},
    {"labels_removed", &counters::labels_removed},
    {"indexes_added", &counters::indexes_added},
    {"indexes_removed", &counters::indexes_removed},
    {"constraints_added", &counters::constraints_added},
    {"constraints_removed", &counters::constraints_removed},
}};

std::string_view statement_type(const ops::statement_summary& summary) {
  if (summary.access.schema) return "s";
  if (!ops::changes_graph(summary.access)) return "r";
  return summary.columns.empty() ? "w" : "rw";
}

void append_json_row(std::string& rows, const graph_query::graph& g, std::span<const graph_query::value> row) {
  if (!rows.empty()) rows += ',';
  const auto before = rows.size();
  json_writer w(rows);
  w.begin_array();
  for (const auto& v : row) {
    write_value(w, g, v);
    graph_query::budget::require(rows.size() - before);
  }
  w.end_array();
}

std::string json_body(const ops::statement_summary& summary, std::string_view rows) {
  std::string out;
  out.reserve(rows.size() + 512);
  json_writer w(out);
  w.begin_object().member("columns", summary.columns).key("rows").begin_array().raw(rows).end_array();
  w.member("row_count", summary.row_count).member("execution_time_ms", summary.execution_ms);
  w.member("type", statement_type(summary)).key("stats").begin_object();
  for (const auto& [name, counter] : counter_names) w.member(name, summary.counters.*counter);
  w.end_object();
  if (!summary.transaction_id.empty()) w.member("transaction_id", summary.transaction_id);
  if (!summary.profile.is_null()) write_value(w.key("profile"), summary.data, summary.profile);
  w.end_object();
  return out;
}

/// A line for each row, so that the list can be cut without parsing it.
void append_tool_row(std::string& rows, const graph_query::graph& g, std::span<const graph_query::value> row) {
  if (rows.size() > tool_result_bytes_max) return;
  append_json_row(rows, g, row);
  rows += '\n';
}

std::string tool_body(const ops::statement_summary& summary, std::string_view rows) {
  std::string out;
  json_writer w(out);
  w.begin_object().member("columns", summary.columns).member("row_count", summary.row_count);
  w.key("stats").begin_object();
  for (const auto& [name, counter] : counter_names) w.member(name, summary.counters.*counter);
  w.end_object();
  if (!summary.profile.is_null()) write_value(w.key("profile"), summary.data, summary.profile);
  w.key("rows").begin_array();
  auto shown = decltype(summary.row_count){0};
  for (; !rows.empty(); ++shown) {
    const auto row = rows.substr(0, rows.find('\n'));
    if (out.size() + row.size() > tool_result_bytes_max) break;
    out += row;
    rows.remove_prefix(row.size() + 1);
  }
  w.end_array();
  if (shown < summary.row_count) w.member("truncated", true);
  w.end_object();
  return out;
}

/// In the form that Neo4j's drivers read.
void pack_profile(bolt::wire_writer& w, const graph_query::value& step) {
  const auto member = [&step](std::string_view name) -> const graph_query::value& {
    return *graph_query::find(step.as_map(), name);
  };
  const auto rows = member("rows").as_integer();
  const auto accesses = member("accesses").as_integer();
  w.map(6).string("operatorType").string(member("operator").as_string()).string("identifiers").list(0);
  w.string("rows").integer(rows).string("dbHits").integer(accesses);
  w.string("args").map(4).string("Details").string(member("details").as_string());
  w.string("EstimatedRows")
      .floating(member("estimated_rows").as_number())
      .string("Rows")
      .integer(rows)
      .string("DbHits")
      .integer(accesses);
  w.string("children").list(member("children").as_list().size());
  for (const auto& child : member("children").as_list()) pack_profile(w, child);
}

std::string packstream_body(const ops::statement_summary& summary, std::string_view rows) {
  std::string out;
  out.reserve(rows.size() + 256);
  bolt::wire_writer w(out);
  w.map(5 + (summary.transaction_id.empty() ? 0 : 1) + (summary.profile.is_null() ? 0 : 1));
  w.string("columns").list(summary.columns.size());
  for (const auto& column : summary.columns) w.string(column);
  w.string("row_count").integer(static_cast<std::int64_t>(summary.row_count));
  w.string("execution_time_ms").floating(summary.execution_ms).string("type").string(statement_type(summary));
  const bool counts = ops::changes_graph(summary.access);
  w.string("stats").map(counts ? counter_names.size() : 0);
  if (counts)
    for (const auto& [name, counter] : counter_names) w.string(name).integer(summary.counters.*counter);
  if (!summary.transaction_id.empty()) w.string("transaction_id").string(summary.transaction_id);
  if (!summary.profile.is_null()) pack_profile(w.string("profile"), summary.profile);
  out += rows;
  return out;
}

}  // namespace

constinit const ops::result_format json_results{append_json_row, json_body};
constinit const ops::result_format tool_results{append_tool_row, tool_body};
constinit const ops::result_format packstream_results{bolt::pack_list, packstream_body};

}  // namespace waggle::graph_front
