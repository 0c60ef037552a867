#pragma once
// What the command line said about a graph command, and the function that runs each. The options are pure values.
#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "tools/wagglectl/commands.hpp"

namespace waggle::ctl {

struct cypher_options {
  std::optional<std::string> statement;
  std::string file;                     ///< "-" for standard input
  std::vector<std::string> parameters;  ///< NAME=VALUE
  std::string parameter_object;         ///< JSON, "@file" or empty
  bool read_only = false;
  bool raw_csv = false;
};

struct graph_import_options {
  std::vector<std::string> files;  ///< their headers or records say what they hold
  std::vector<std::string> nodes, relationships;
  std::string format = "auto";
  std::string encoding;  ///< "" = detected
  reader_options reader;
  std::vector<std::string> id_fields, label_fields, start_fields, end_fields, type_fields;
  std::vector<std::string> column_types;  ///< NAME=TYPE
  std::string id_type = "string";
  std::string array_delimiter = ";";
  std::string on_conflict = "error";
  bool create_nodes = false;
  std::uint32_t batch_records = 5000;
  std::uint32_t retries = 10;
  bool resume = false;
  bool restart = false;
  bool allow_rejects = false;
  std::string rejects_file;
};

outcome<exit_code> run_cypher(command_context& context, const cypher_options& options);
outcome<exit_code> run_graph_import(command_context& context, const graph_import_options& options,
                                    const retry_policy& policy);
outcome<exit_code> run_graph_stats(command_context& context);

}  // namespace waggle::ctl
