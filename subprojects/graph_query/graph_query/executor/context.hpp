#pragma once
// The state of one run of a statement. One thread.
#include <functional>
#include <memory>
#include <string>
#include <vector>

#include "graph_query/functions/functions.hpp"
#include "graph_query/statement.hpp"
#include "graph_query/store/writer.hpp"
#include "graph_query/syntax/expression.hpp"
#include "graph_query/values/regex.hpp"

namespace waggle::graph_query {

struct context {
  const graph& data;
  environment env;
  graph_writer writer;
  const batch_committer& commit_batch;
  const candidate_source& nearest;
  /// The current row. Operators change their own slots in place and pass control on.
  value_list row;
  value_list parameters;
  /// By a symbol's index; `no_token` until it is found.
  std::vector<token> tokens;
  std::vector<std::unique_ptr<regex>> regex_cache;

  /// `no_token` if the graph does not know the name yet.
  token token_of(const symbol& name) {
    auto& known = tokens[name.index];
    if (known == no_token) known = data.find_token(name.text);
    return known;
  }
};

}  // namespace waggle::graph_query
