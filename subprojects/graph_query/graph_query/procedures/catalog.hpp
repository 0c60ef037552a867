#pragma once
// The procedures that CALL can name. A catalog is filled once and then shared by all threads and tenants; it outlives
// the statements that are compiled against it.
#include <cstddef>
#include <functional>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "base/function_ref.hpp"
#include "graph_query/store/writer.hpp"

namespace waggle::graph_query {

struct procedure_field {
  std::string name;
  type_set type = types::any;
};

/// Proposes the entities of a vector index that are nearest to a query. They may be stale or repeated. If it returns
/// false, or too few, the index is scanned.
using candidate_source = std::function<bool(const index_definition&, std::span<const float> query, std::size_t k,
                                            std::vector<entity_id>& candidates)>;

class procedure_catalog;

struct procedure_call {
  /// One per input: null, or of its type. One that was left out is null.
  std::span<const value> arguments;
  const graph& data;
  /// Null unless the procedure `writes`.
  graph_writer* writer;
  /// Takes one value per output, and returns false if it wants no more rows.
  function_ref<bool(std::span<const value>)> yield;
  /// For what the statement has changed so far, and for virtual entities.
  graph_writer& changes;
  /// It may be empty.
  const candidate_source& nearest;
  const procedure_catalog& catalog;

  /// Fails for null.
  const value& required(std::size_t i) const;
  /// Empty for null.
  const value_map& map_or_empty(std::size_t i) const;
  value name_of(token t) const { return value::string(data.token_name(t)); }
};

struct procedure {
  std::string name;
  std::vector<procedure_field> inputs;
  /// Without any, a call passes each row on unchanged.
  std::vector<procedure_field> outputs;
  /// Returns false if `yield` did.
  std::function<bool(const procedure_call&)> call;
  /// How many of the last inputs may be left out.
  std::size_t optional = 0;
  bool writes = false;
  /// It writes, and deletes entities, which needs another permission.
  bool deletes = false;
  bool searches_vectors = false;
  /// It writes, and creates an index.
  bool changes_schema = false;
};

class procedure_catalog {
 public:
  /// It starts with the built-in procedures. `version` is Waggle's, for dbms.components.
  explicit procedure_catalog(std::string version = "0");

  void add(procedure p);
  /// In any letter case; null if there is none.
  const procedure* find(std::string_view name) const;
  /// By their names in lower case.
  const std::map<std::string, procedure>& all() const { return by_name_; }

 private:
  std::map<std::string, procedure> by_name_;
};

}  // namespace waggle::graph_query
