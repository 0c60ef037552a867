// What clients ask about a server: its version, its databases, and what they can call.
#include <algorithm>
#include <array>
#include <utility>

#include "graph_query/functions/aggregate_signatures.hpp"
#include "graph_query/functions/functions.hpp"
#include "graph_query/procedures/built_in.hpp"
#include "graph_query/values/type_spec.hpp"
#include "graph_query/values/unicode.hpp"

namespace waggle::graph_query {
namespace {

std::string type_text(type_set set) { return type_spec{set, true}.text(); }

std::string fields_text(const std::vector<procedure_field>& fields) {
  std::string text;
  for (const auto& field : fields) text += (text.empty() ? "" : ", ") + field.name + " :: " + type_text(field.type);
  return "(" + text + ")";
}

bool list_procedures(const procedure_call& in) {
  return std::ranges::all_of(in.catalog.all(), [&](const auto& entry) {
    const procedure& p = entry.second;
    const auto* mode = p.changes_schema ? "SCHEMA" : p.writes ? "WRITE" : "READ";
    const auto signature = p.name + fields_text(p.inputs) + (p.outputs.empty() ? "" : " :: " + fields_text(p.outputs));
    return in.yield(std::array{value::string(p.name), value::string(mode), value::string(signature)});
  });
}

bool list_functions_by_name(const procedure_call& in) {
  using namespace types;
  // The parser and the binder know these themselves.
  std::vector<function> all{{"all", {list}, boolean},    {"any", {list}, boolean},   {"none", {list}, boolean},
                            {"single", {list}, boolean}, {"exists", {any}, boolean}, {"coalesce", {any}, any},
                            {"reduce", {list}, any}};
  for (const auto& a : aggregate_signatures)
    all.push_back({a.name, {a.argument, a.argument_count > 1 ? types::number : 0}, a.result, nullptr});
  for (const auto table : function_tables()) all.insert(all.end(), table.begin(), table.end());
  std::ranges::sort(all, {}, &function::name);
  return std::ranges::all_of(all, [&](const function& f) {
    const bool is_built_in = !f.name.starts_with("apoc.");
    const bool is_operator = f.name.find(' ') != std::string_view::npos;
    if (is_operator || (!in.arguments[0].is_null() && in.arguments[0].as_boolean() != is_built_in)) return true;
    std::string inputs;
    for (const auto type : std::span(f.parameters).first(f.parameter_count()))
      inputs += (inputs.empty() ? "" : ", ") + type_text(type);
    return in.yield(std::array{
        value::string(std::string(f.name)),
        value::string(fmt::format("{}({}) :: {}", f.name, inputs, type_text(f.result))), value::boolean(is_built_in),
        value::boolean(std::ranges::count(aggregate_signatures, f.name, &aggregate_signature::name) != 0)});
  });
}

bool list_databases(const procedure_call& in) {
  const auto& wanted = in.arguments[0];
  if (!wanted.is_null() && !equal_ignoring_case(wanted.as_string(), "neo4j") &&
      !equal_ignoring_case(wanted.as_string(), "waggle"))
    return true;
  const auto online = value::string("online");
  const auto yes = value::boolean(true);
  return in.yield(std::array{value::string("neo4j"), value::string("standard"), value::list({value::string("waggle")}),
                             value::string("read-write"), yes, online, online, yes, yes});
}

}  // namespace

void add_server_procedures(procedure_catalog& catalog, std::string version) {
  using namespace types;
  catalog.add({"db.ping", {}, {{"success", boolean}}, [](const procedure_call& in) {
                 return in.yield(std::array{value::boolean(true)});
               }});
  catalog.add({"db.info", {}, {{"name", string}}, [](const procedure_call& in) {
                 return in.yield(std::array{value::string("neo4j")});
               }});
  catalog.add({"dbms.procedures", {}, {{"name", string}, {"mode", string}, {"signature", string}}, list_procedures});
  catalog.add({"dbms.functions",
               {{"isBuiltIn", boolean}},
               {{"name", string}, {"signature", string}, {"isBuiltIn", boolean}, {"aggregating", boolean}},
               list_functions_by_name,
               1});
  catalog.add({"dbms.databases",
               {{"name", string}},
               {{"name", string},
                {"type", string},
                {"aliases", list},
                {"access", string},
                {"writer", boolean},
                {"requestedStatus", string},
                {"currentStatus", string},
                {"default", boolean},
                {"home", boolean}},
               list_databases,
               1});
  auto list_components = [version = std::move(version)](const procedure_call& in) {
    const auto yield = [&](const char* name, const std::string& number) {
      return in.yield(
          std::array{value::string(name), value::list({value::string(number)}), value::string("community")});
    };
    // Clients choose their syntax by the first row, so it names the release of Neo4j whose dialect this is.
    return yield("Neo4j Kernel", "5.26.0") && yield("Waggle", version);
  };
  catalog.add(
      {"dbms.components", {}, {{"name", string}, {"versions", list}, {"edition", string}}, std::move(list_components)});
}

}  // namespace waggle::graph_query
