// Runs Cypher on a graph in memory, for the Python tests of this folder. Each line of input is a request in JSON and
// gets one line of output. Values in results are strings in the notation of literals.
#include <algorithm>
#include <atomic>
#include <cctype>
#include <chrono>
#include <iostream>
#include <memory>
#include <string>

#include "base/json.hpp"
#include "base/text_out.hpp"
#include "base/work_limit.hpp"
#include "graph_query/statement.hpp"
#include "graph_query/store/entities.hpp"
#include "graph_query/store/memory_graph.hpp"
#include "graph_query/values/comparison.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

value from_json(const json_value& json) {
  if (std::int64_t i = 0; json.get_int64(i)) return value::integer(i);
  if (json.is_number()) return value::floating(json.as_double());
  if (json.is_bool()) return value::boolean(json.as_bool());
  if (json.is_string()) return value::string(std::string(json.as_string()));
  if (json.is_array()) {
    value_list items;
    for (const auto item : json.as_array()) items.push_back(from_json(json_value(item)));
    return value::list(std::move(items));
  }
  if (!json.is_object()) return {};
  value_map entries;
  for (const auto member : json.as_object()) entries.emplace_back(member.key, from_json(json_value(member.value)));
  return value::map(std::move(entries));
}

std::vector<procedure_field> fields_from(const value& pairs) {
  std::vector<procedure_field> fields;
  for (const auto& pair : pairs.as_list()) {
    const auto& name = pair.as_list()[1].as_string();
    type_set type = name == "NUMBER" ? types::number : types::any;
    for (const auto t : {value_type::integer, value_type::floating, value_type::string, value_type::boolean})
      if (name_of(t) == name) type = only(t);
    fields.push_back({pair.as_list()[0].as_string(), type});
  }
  return fields;
}

/// It returns the outputs of the table's rows whose inputs are its arguments.
procedure table_procedure(const json_value& request) {
  const auto lookup = [table = from_json(request["rows"])](const procedure_call& in) {
    return std::ranges::all_of(table.as_list(), [&](const value& row) {
      const std::span cells(row.as_list());
      return !std::ranges::equal(cells.first(in.arguments.size()), in.arguments, by_equivalence()) ||
             in.yield(cells.subspan(in.arguments.size()));
    });
  };
  return {std::string(request["procedure"].as_string()), fields_from(from_json(request["inputs"])),
          fields_from(from_json(request["outputs"])), lookup};
}

/// Simple enough for a test to predict their terms.
class test_analyzers final : public text_analyzers {
 public:
  std::vector<std::string> names() const override { return {"words", "english", "whitespace"}; }
  std::string default_name() const override { return "words"; }

  /// `words` splits at ASCII punctuation and writes in lower case. `english` also drops "the" and a final "s".
  void terms(std::string_view analyzer, std::string_view text, role,
             function_ref<void(std::string_view)> visit) const override {
    const bool is_plain = analyzer == "whitespace";
    std::string term;
    for (const char c : (is_plain ? std::string(text) : to_lower(text)) + " ") {
      if (c != ' ' && (is_plain || !std::ispunct(static_cast<unsigned char>(c))) && c != '\n') {
        term += c;
        continue;
      }
      if (analyzer == "english" && term.ends_with('s')) term.pop_back();
      if (!term.empty() && (analyzer != "english" || term != "the")) visit(term);
      term.clear();
    }
  }
};

const test_analyzers analyzers;

/// Proposes the ids of the request, whatever the query.
candidate_source fixed_candidates(const json_value& ids) {
  if (ids.missing()) return {};
  return [given = from_json(ids)](const index_definition&, std::span<const float>, std::size_t k,
                                  std::vector<entity_id>& candidates) {
    for (const auto& id : given.as_list())
      if (candidates.size() < k) candidates.push_back(id.as_integer());
    return true;
  };
}

class session {
 public:
  void run(const json_value& request, json_writer& out) {
    const auto text = request["query"].as_string();
    const auto parameters = from_json(request["parameters"]);
    const std::atomic<bool> never_stopped = false;
    const work_limit deadline(
        std::chrono::steady_clock::now() + std::chrono::milliseconds(number(request, "timeout_ms", 300'000)),
        never_stopped);
    const char* phase = "compile time";
    try {
      const auto working = memory_graph::fork(committed_);
      const statement compiled(text, *working, procedures);
      compiled.check_parameters(parameters);
      phase = "runtime";
      execute(compiled, *working, parameters, request, out);
    } catch (const query_error& error) {
      const auto place = position_of(text, error.at);
      out.member("type", error.code.type).member("name", error.code.name).member("message", error.message);
      out.member("phase", phase).member("line", place.line).member("column", place.column);
    } catch (const work_stopped&) {
      out.member("type", "Timeout").member("name", "Timeout").member("message", "").member("phase", phase);
    }
  }

  procedure_catalog procedures{"1.2.3"};

 private:
  static std::uint64_t number(const json_value& request, std::string_view name, std::uint64_t absent) {
    std::uint64_t given = 0;
    return request[name].get_uint64(given) ? given : absent;
  }

  void execute(const statement& compiled, graph& working, const value& parameters, const json_value& request,
               json_writer& out) {
    const auto now = std::chrono::nanoseconds(std::chrono::system_clock::now().time_since_epoch()).count();
    run_options options{{}, now, now, {}, fixed_candidates(request["candidates"])};
    options.limits = {number(request, "memory_bytes", options.limits.memory_bytes),
                      number(request, "steps", options.limits.steps)};
    if (request["in_transaction"].missing())
      options.batches.commit = [&](const graph_changes& batch) {
        commit(working, batch);
        return true;
      };
    std::string rows;
    json_writer cells(rows);
    cells.begin_array();
    auto wanted = number(request, "rows_max", UINT64_MAX);
    const auto result = compiled.run(working, parameters, options, [&](std::span<const value> row) {
      cells.begin_array();
      for (const auto& cell : row) cells.value(literal_text(working, cell));
      cells.end_array();
      return --wanted > 0;
    });
    cells.end_array();
    commit(working, result.changes);
    out.member("columns", compiled.columns()).member_raw("rows", rows);
    out.member("writes", compiled.access().writes).member("deletes", compiled.access().deletes);
    out.member("steps", result.steps).member("peak_bytes", result.peak_bytes);
    out.member("profile", literal_text(working, result.profile));
    const auto& n = result.counters;
    out.key("counters").begin_object();
    out.member("nodes_created", n.nodes_created).member("nodes_deleted", n.nodes_deleted);
    out.member("relationships_created", n.relationships_created)
        .member("relationships_deleted", n.relationships_deleted);
    out.member("properties_set", n.properties_set)
        .member("labels_added", n.labels_added)
        .member("labels_removed", n.labels_removed);
    out.member("indexes_added", n.indexes_added).member("indexes_removed", n.indexes_removed);
    out.member("constraints_added", n.constraints_added).member("constraints_removed", n.constraints_removed);
    out.end_object();
  }

  /// Copies only what the statement reported, as a replica would. So every test also checks that report.
  void commit(const graph& working, const graph_changes& changes) {
    if (changes.empty()) return;
    auto next = memory_graph::fork(committed_);
    for (auto t = next->token_count(); t < working.token_count(); ++t) next->intern(working.token_name(t));
    const auto copy = [&](entity_kind kind, entity_id id, const auto* record) {
      if (record) {
        next->put(id, *record);
      } else {
        next->erase(kind, id);
      }
    };
    for (const auto id : changes.nodes) copy(entity_kind::node, id, working.node(id));
    for (const auto id : changes.relationships) copy(entity_kind::relationship, id, working.relationship(id));
    if (changes.indexes) {
      for (const auto* index : committed_->indexes())
        if (!working.find_index(index->name)) next->drop_index(index->name);
      for (const auto* index : working.indexes())
        if (!next->find_index(index->name)) next->add_index(*index);
    }
    committed_ = std::move(next);
  }

  std::shared_ptr<const memory_graph> committed_ = std::make_shared<memory_graph>(&analyzers);
};

}  // namespace
}  // namespace waggle::graph_query

int main() {
  using namespace waggle;
  graph_query::session current;
  json_parser parser;
  for (std::string line; std::getline(std::cin, line);) {
    const auto request = parser.parse(line);
    if (!request) return 1;
    std::string answer;
    json_writer out(answer);
    out.begin_object();
    if ((*request)["query"].present()) {
      current.run(*request, out);
    } else if ((*request)["procedure"].present()) {
      current.procedures.add(graph_query::table_procedure(*request));
    } else {
      current = {};
    }
    out.end_object();
    std::cout << answer << '\n' << std::flush;
  }
}
