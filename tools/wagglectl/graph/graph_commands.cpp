#include "tools/wagglectl/graph/graph_commands.hpp"

#include <CLI/CLI.hpp>

#include "base/ids.hpp"
#include "tools/wagglectl/import_arguments.hpp"

namespace waggle::ctl {

graph_commands::graph_commands(CLI::App& app) {
  add_cypher(app);
  auto* graph = app.add_subcommand("graph", "Import into the property graph and show its size");
  graph->require_subcommand(1)->fallthrough();
  add_import(*graph);
  stats_ = graph->add_subcommand("stats", "Show the graph's counts, limits, labels and relationship types");
  for (auto* command : {cypher_, import_, stats_})
    command->add_option("--tenant", tenant_, "Act for this tenant, as an operator")->type_name("UUID");
}

void graph_commands::add_cypher(CLI::App& app) {
  auto& options = cypher_options_;
  cypher_ = app.add_subcommand("cypher", "Run Cypher statements, or open a shell for them");
  auto* statement = cypher_->add_option_function<std::string>(
      "statement", [&options](const std::string& text) { options.statement = text; },
      "Statements to run (default: standard input, or a shell on a terminal)");
  cypher_->add_option("--file", options.file, "Run the statements of this file")
      ->type_name("FILE")
      ->excludes(statement);
  cypher_->add_option("--param", options.parameters, "Set a parameter to a JSON value, or else to this text")
      ->type_name("NAME=VALUE")
      ->allow_extra_args(false);
  cypher_->add_option("--params", options.parameter_object,
                      "Parameters: a JSON object, @FILE, or - for standard input");
  cypher_->add_flag("--read-only", options.read_only, "Refuse statements that write");
  cypher_->add_flag("--raw-csv", options.raw_csv, "With --output csv, put no ' before strings that look like formulas");
}

void graph_commands::add_import(CLI::App& graph) {
  auto& options = import_options_;
  auto* c = import_ = graph.add_subcommand("import", "Load nodes and relationships from CSV and JSON Lines");
  c->add_option("file", options.files, "Files whose headers or records say what they hold, or - for standard input")
      ->type_name("FILE");
  c->add_option("--nodes", options.nodes, "Files of nodes; LABEL=FILE adds a label, and LABEL(SPACE)=FILE an id space")
      ->type_name("FILE");
  c->add_option("--relationships", options.relationships,
                "Files of relationships; TYPE=FILE gives their type, and TYPE(FROM,TO)=FILE the id spaces")
      ->type_name("FILE");
  c->add_option("--format", options.format, "Input format (default auto)")
      ->check(CLI::IsMember({"auto", "jsonl", "json", "csv", "tsv", "postgres"}));
  c->add_option("--encoding", options.encoding, "Encoding of the files, as iconv names it (default: detected)");
  const auto add_list = [c](const char* name, std::vector<std::string>& values, const char* help) {
    c->add_option(name, values, help)->delimiter(',')->allow_extra_args(false);
  };
  add_list("--id-field", options.id_fields, "Field with a node's id; of several names, the first that a file has");
  add_list("--label-field", options.label_fields, "Field with a node's labels");
  add_list("--start-field", options.start_fields, "Field with the id of a relationship's start node");
  add_list("--end-field", options.end_fields, "Field with the id of a relationship's end node");
  add_list("--type-field", options.type_fields, "Field with a relationship's type");
  c->add_option("--id-type", options.id_type, "Type of the external ids (default string)")
      ->check(CLI::IsMember({"string", "integer"}));
  add_dialect_options(*c, options.reader);
  add_list("--column-type", options.column_types,
           "Comma-separated NAME=TYPE, with a type such as string, int, float, boolean, date, int[], json or ignore");
  c->add_option("--array-delimiter", options.array_delimiter,
                "Separator of labels and list items in a cell (default ;)");
  c->add_option("--on-conflict", options.on_conflict,
                "For a node whose id the graph has: fail, keep the graph's node, or replace it (default error)")
      ->check(CLI::IsMember({"error", "match", "replace"}));
  c->add_flag("--create-nodes", options.create_nodes, "Create the nodes that only relationships name");
  c->add_option("--batch", options.batch_records, "Nodes or relationships per request (default 5000)")
      ->check(CLI::Range(1, 100000));
  c->add_option("--retries", options.retries, "Maximum retries per request (default 10)")->check(CLI::Range(0, 1000));
  auto* resume = c->add_flag("--resume", options.resume, "Continue an interrupted import of these files");
  c->add_flag("--restart", options.restart, "Forget an interrupted import of these files and begin again")
      ->excludes(resume);
  c->add_option("--rejects", options.rejects_file, "Write the places of rejected records and the reasons to this file")
      ->type_name("FILE");
  c->add_flag("--allow-rejects", options.allow_rejects, "Import the other records if some are rejected");
}

bool graph_commands::parsed() const { return cypher_->parsed() || import_->parsed() || stats_->parsed(); }

bool graph_commands::writes_csv() const { return cypher_->parsed(); }

outcome<exit_code> graph_commands::run(command_context& context, retry_policy policy) const {
  context.client.tenant = tenant_;
  if (cypher_->parsed()) return run_cypher(context, cypher_options_);
  if (stats_->parsed()) return run_graph_stats(context);
  policy.retries_max = import_options_.retries;
  return run_graph_import(context, import_options_, policy);
}

}  // namespace waggle::ctl
