#include "tools/wagglectl/usage_listing.hpp"

#include <map>
#include <ostream>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text_out.hpp"
#include "storage/apply/usage_history.hpp"
#include "tools/wagglectl/graph/result_text.hpp"
#include "tools/wagglectl/json_access.hpp"
#include "tools/wagglectl/json_fields.hpp"

namespace waggle::ctl {
namespace {

using names_by_tenant = std::map<std::string, std::string>;

/// Of `tenant`, or of all if that is empty. A credential that may not read tenants gets its usage without names.
names_by_tenant read_tenant_names(node_api& api, const std::string& tenant) {
  names_by_tenant names;
  const auto add = [&names](json_value one) { names[shown(one["tenant_id"])] = shown(one["name"]); };
  if (!tenant.empty()) {
    if (const auto one = api.get("/cluster/tenants/" + encode_segment(tenant))) add(*one);
    return names;
  }
  for (std::string cursor;;) {
    const auto page = api.get("/cluster/tenants?limit=1000" + cursor);
    if (!page || !(*page)["tenants"].is_array()) return names;
    for (const auto item : (*page)["tenants"].as_array()) add(json_value(item));
    const auto next = text_of((*page)["next_cursor"]);
    if (next.empty()) return names;
    cursor = "&cursor=" + std::string(next);
  }
}

/// Collects the items of all pages, tenants with their days or reports, so that a failure prints no partial bill.
class usage_printer {
 public:
  usage_printer(command_context& context, bool reports) : context_(context), reports_(reports) {}

  void add_page(json_value page) {
    if (const auto lost = page["unavailable"]; lost.is_array())
      for (const auto tenant : lost.as_array()) note_unavailable(json_value(tenant));
    const auto items = page[reports_ ? "reports" : "tenants"];
    if (!items.is_array()) return add_item(page);
    for (const auto item : items.as_array()) add_item(json_value(item));
  }

  exit_code finish(const names_by_tenant& names) {
    for (auto& row : rows_) {
      const auto named = names.find(row.front());
      row.push_back(named == names.end() ? "-" : named->second);
    }
    auto& out = context_.io.out;
    if (context_.json()) {
      out << (reports_ ? R"({"reports":[)" : R"({"tenants":[)") << json_ << "]}\n";
    } else if (is_csv()) {
      std::string text;
      json_writer(text)
          .begin_object()
          .member("columns", csv_columns())
          .member_raw("rows", "[" + json_ + "]")
          .end_object();
      json_parser parser;
      const auto result = parser.parse(text);
      if (!result) return exit_code::failed;
      print_result_csv(out, *result, context_.io.out_is_terminal, true);
    } else if (reports_) {
      print_table(out, {"TENANT", "PERIOD END", "SENT", "OUTCOME", "VECTORS", "STORAGE", "ERROR", "NAME"}, rows_);
    } else {
      print_table(out, {"TENANT", "DAY", "REQUESTS", "SEARCHES", "INSERTED", "DELETED", "VECTORS", "STORAGE", "NAME"},
                  rows_);
    }
    return complete_ ? exit_code::ok : exit_code::failed;
  }

 private:
  bool is_csv() const { return context_.global.output == output_form::csv; }

  std::vector<std::string_view> csv_columns() const {
    if (reports_) return {"tenant_id", "period_end", "sent_at", "protocol", "outcome", "error", "body", "calls"};
    std::vector<std::string_view> columns{"tenant_id", "day"};
    usage_history::each_counter([&columns](std::string_view name) { columns.push_back(name); });
    columns.insert(columns.end(), {"collection_count", "vector_count", "storage_bytes", "node_count",
                                   "relationship_count", "graph_storage_bytes"});
    return columns;
  }

  void note_unavailable(json_value tenant) {
    context_.io.err << "error: the usage of tenant " << shown(tenant) << " cannot be read\n";
    complete_ = false;
  }

  void append_json(const std::string& text) { json_.append(json_.empty() ? "" : ",").append(text); }

  void add_item(json_value item) {
    const auto tenant = item["tenant_id"], days = item["days"];
    if (!reports_ && !days.is_array()) note_unavailable(tenant);
    if (context_.json())
      append_json(item.to_text());
    else if (reports_)
      add_row(tenant, item);
    else if (days.is_array())
      for (const auto day : days.as_array()) add_row(tenant, json_value(day));
  }

  void add_row(json_value tenant, json_value row) {
    const auto size = [](json_value of) { return format_bytes(number_of(of["storage_bytes"])); };
    if (is_csv()) {
      std::string cells;
      json_writer w(cells);
      w.begin_array();
      for (const auto name : csv_columns()) {
        const auto cell = name == "tenant_id" ? tenant : row[name];
        w.raw(cell.present() ? cell.to_text() : "null");
      }
      w.end_array();
      append_json(cells);
    } else if (reports_) {
      rows_.push_back({shown(tenant), shown(row["period_end"]), shown(row["sent_at"]), shown(row["outcome"]),
                       shown(row["body"]["vector_count"]), size(row["body"]), shown(row["error"])});
    } else {
      rows_.push_back({shown(tenant), shown(row["day"]), shown(row["api_requests"]), shown(row["search_count"]),
                       shown(row["vectors_inserted"]), shown(row["vectors_deleted"]), shown(row["vector_count"]),
                       size(row)});
    }
  }

  command_context& context_;
  const bool reports_;
  bool complete_ = true;
  std::string json_;  ///< the items, or for CSV the rows, with commas between them
  std::vector<std::vector<std::string>> rows_;
};

std::string with_query(std::string path, const std::vector<std::pair<std::string_view, std::string>>& parameters) {
  char separator = '?';
  for (const auto& [name, value] : parameters)
    if (!value.empty()) path.append(1, std::exchange(separator, '&')).append(name).append("=" + encode_segment(value));
  return path;
}

}  // namespace

outcome<exit_code> run_usage_listing(command_context& context, const usage_selection& selection) {
  const std::string what = selection.reports ? "/usage/reports" : "/usage/days";
  auto api = context.api();
  usage_printer printer(context, selection.reports);
  std::string prefix = "/hub", cursor;
  while (true) {
    http_request request;
    request.target =
        with_query(prefix + what,
                   {{"user_id", selection.tenant}, {"from", selection.from}, {"to", selection.to}, {"cursor", cursor}});
    const auto response = api.raw(request);
    if (!response) return response.error();
    // The caller is an operator, and has named no tenant.
    if (prefix == "/hub" && error_code_of(*response) == "TENANT_REQUIRED") {
      prefix = "/cluster";
      continue;
    }
    if (response->status != 200) return failure_of(*response);
    json_parser parser;
    const auto page = parser.parse(response->body);
    if (!page) return command_failure(exit_code::failed, "The node's answer is not JSON");
    printer.add_page(*page);
    cursor = text_of((*page)["next_cursor"]);
    if (cursor.empty()) break;
  }
  const bool shows_names =
      context.global.output == output_form::table && (prefix == "/cluster" || !selection.tenant.empty());
  return printer.finish(shows_names ? read_tenant_names(api, selection.tenant) : names_by_tenant());
}

}  // namespace waggle::ctl
